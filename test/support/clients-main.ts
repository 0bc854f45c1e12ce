/**
 * `npm run clients`: runs every client of `test/client-libraries` against a broker and prints a
 * table.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { apacheVersion } from './apache-tools.ts'
import {
  type Client,
  type ClientRun,
  clients,
  failures,
  runClient,
  type Step,
  steps,
} from './client-programs.ts'
import type { Command } from './processes.ts'
import { projectRoot } from './project.ts'
import { clustersOf, type Maker, makers } from './tools-and-brokers.ts'

const usage =
  'npm run clients -- --broker jackdaw|apache | --bootstrap HOST:PORT  [--only NAME] [--write]'

/** Runs the command line. Returns the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      broker: { type: 'string', default: 'jackdaw' },
      bootstrap: { type: 'string' },
      only: { type: 'string', multiple: true },
      write: { type: 'boolean', default: false },
    },
  })
  if (!makers.includes(values.broker as Maker)) {
    console.error(usage)
    return 1
  }
  const maker = values.broker as Maker
  const chosen = clients.filter(
    ({ name }) => values.only === undefined || values.only.includes(name),
  )
  if (values.bootstrap !== undefined) return runAll(chosen, values.bootstrap, maker, values.write)
  const cluster = clustersOf(maker)
  if (!cluster.ok) {
    console.error(`cannot run: ${cluster.reason}`)
    return 1
  }
  // Users meet these clients in tests, where a temporary cluster has this setting.
  const config = maker === 'jackdaw' ? { 'jackdaw.early.fetch': 'true' } : {}
  const running = await cluster.value({ cluster: 1, config })
  try {
    return await runAll(chosen, running.bootstrap, maker, values.write)
  } finally {
    await running.close()
  }
}

async function runAll(
  chosen: typeof clients,
  bootstrap: string,
  maker: Maker,
  write: boolean,
): Promise<number> {
  const rows: Row[] = []
  for (const client of chosen) {
    const prepared = client.prepare()
    if (!prepared.ok) {
      console.log(`SKIPPED: ${client.name}: ${prepared.reason}`)
      continue
    }
    const result = await played(client, prepared.value, bootstrap, `${client.name}-${process.pid}`)
    rows.push({ client, result })
  }
  console.log(`\n${table(rows)}`)
  if (write) writePage(rows, maker)
  const failed = rows.filter(({ result }) => failures(result).length > 0).length
  console.log(`\n${rows.length - failed} passed, ${failed} failed`)
  return failed === 0 && rows.length > 0 ? 0 : 1
}

async function played(
  client: Client,
  command: Command,
  bootstrap: string,
  prefix: string,
): Promise<ClientRun> {
  const result = await runClient(client, command, bootstrap, prefix)
  const bad = failures(result)
  console.log(`${bad.length === 0 ? 'pass' : 'FAIL'}  ${client.name} ${client.version}`)
  for (const { step, verdict } of bad) console.log(`      ${step}: ${verdict.reason}`)
  if (bad.length > 0) console.log(result.output.replace(/^/gm, '      | '))
  return result
}

type Row = { client: (typeof clients)[number]; result: ClientRun }

const headings: Record<Step, string> = {
  create: 'create',
  describe: 'describe',
  none: 'plain',
  gzip: 'gzip',
  snappy: 'snappy',
  lz4: 'lz4',
  zstd: 'zstd',
  consume: 'consume',
  group: 'group, commit',
  groups: 'list groups',
  delete: 'delete',
}
/** The results of steps in the table. */
export const marks = { ok: 'yes', fail: '**no**', skip: '–', missing: '**no**' }

function table(rows: readonly Row[]): string {
  const head = ['client', 'version', 'written in', ...steps.map((step) => headings[step])]
  const body = rows.map(({ client, result }) => [
    client.name,
    client.version,
    client.language,
    ...steps.map((step) => marks[result.verdicts[step].outcome]),
  ])
  const widths = head.map((_, column) =>
    Math.max(...[head, ...body].map((row) => row[column]!.length)),
  )
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(' | ')} |`
  return [line(head), line(widths.map((width) => '-'.repeat(width))), ...body.map(line)].join('\n')
}

/** Replaces the table of the page, and the name of the broker that it was made with. */
function writePage(rows: readonly Row[], maker: Maker): void {
  const { version } = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8'))
  const broker = maker === 'jackdaw' ? `Jackdaw ${version}` : `Apache Kafka ${apacheVersion}`
  const command = `npm run clients -- --broker ${maker} --write`
  const page = join(projectRoot, 'docs/reference/compatibility.md')
  const text = readFileSync(page, 'utf8')
    .replace(/^`npm run clients .*$/m, () => `\`${command}\` generated this table with ${broker}.`)
    .replace(/^\| client .*\n(?:\|.*\n)+/m, () => `${table(rows)}\n`)
  writeFileSync(page, text)
}
