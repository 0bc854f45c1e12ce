/** Runs the rows against a site, each behind a proxy of its own. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { SeededRandom } from '../../sim/random.ts'
import { type ProxyOptions, startBrokerProxy } from '../../support/broker-proxy.ts'
import { startJackdaw } from '../../support/jackdaw-cluster.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'
import type { Row } from './rows.ts'
import { openSite } from './site.ts'

/** Each with its title and a random number. */
export const sampleRows = (rows: readonly Row[], share: number, random: SeededRandom) =>
  rows
    .filter(() => share === 1 || random.chance(share))
    .map((row) => [`${row.command} ${row.line}`, row, random.number()] as const)

export type Runner = Awaited<ReturnType<typeof openRunner>>

export async function openRunner(options: Parameters<typeof openSite>[0]) {
  const session = newSession()
  const [site, target] = await Promise.all([openSite(options), startJackdaw()])
  const runDirectly = (line: string, name = '') =>
    session.sh(`NEW=${name}; jackdaw ${line.replace(/^\S+/, `$& -b ${site.direct}`)}`)
  const all = "--topic '*' --group '*' --transactional-id '*' --cluster"
  const allowed = await runDirectly(`acls --add --allow-principal User:ANONYMOUS ${all}`)
  expect(allowed).toMatchObject({ code: 0 })

  const createScratch = ({ line }: Row) =>
    /\$NEW|deletion.json|more.yaml/.test(line) ? site.createScratch() : Promise.resolve('none')

  /** Returns the directory in which the line finds its files and profiles. */
  function writeFiles(name: string, addresses: readonly string[]): string {
    const directory = mkdtempSync(join(session.folder, 'run-'))
    const write = (file: string, content: unknown) =>
      writeFileSync(join(directory, file), JSON.stringify(content), { mode: 0o600 })
    const listPartitions = (topic: string, describe: (partition: number) => object) => ({
      version: 1,
      partitions: [0, 1, 2].map((partition) => ({ topic, partition, ...describe(partition) })),
    })
    const declare = (topic: string, retentionMs: number) => ({
      topics: { [topic]: { partitions: 3, configs: { 'retention.ms': retentionMs } } },
    })
    write(
      'deletion.json',
      listPartitions(name, () => ({ offset: 2 })),
    )
    write(
      'layout.json',
      listPartitions('orders', (partition) => ({ replicas: site.listReplicas(partition) })),
    )
    write('same.yaml', declare('orders', -1))
    write('more.yaml', declare(name, 123456789))
    // This key belongs to partition 1.
    writeFileSync(join(directory, 'keyed.txt'), 'c\ta\n')
    mkdirSync(join(directory, 'jackdaw'))
    write('jackdaw/clusters.json', {
      // Broker 2 comes first, so that even the first contact has to avoid it.
      remote: { 'bootstrap.servers': [1, 0, 2].map((index) => addresses[index]).join() },
      target: { 'bootstrap.servers': target.bootstrap },
    })
    return directory
  }

  async function start(row: Row, proxyOptions?: ProxyOptions, scratch?: string) {
    const names = { ...site.names, NEW: scratch ?? (await createScratch(row)) }
    const fill = (text: string) =>
      text.replace(/\\?\$(NEAR|FAR|NEW)/g, (_, name: 'NEW') => names[name])
    const proxy = await startBrokerProxy(site.addresses, proxyOptions)
    const directory = writeFiles(names.NEW, proxy.addresses)
    const command = session.start(
      `cd ${directory}; export XDG_CONFIG_HOME=$PWD; ${fill(formatLine(row))}`,
      { timeoutMs: 100_000 },
    )
    return {
      command,
      traffic: proxy.traffic,
      findAbsent: (parts: Row['answer'], text: string) =>
        parts.filter((part) =>
          typeof part === 'string'
            ? !text.includes(fill(part))
            : !new RegExp(fill(part.source), part.flags).test(text),
        ),
      async finish() {
        const { code, timedOut, ...streams } = await command.finished.finally(proxy.close)
        const [stdout, stderr] = [String(streams.stdout), String(streams.stderr)]
        const output = stdout + stderr
        const story = `${JSON.stringify(proxyOptions)}: exit code ${code}\n${stdout.slice(0, 1500)}\n--- stderr\n${stderr.slice(-1500)}`
        expect(timedOut, story).toBe(false)
        expect(output, story).not.toMatch(/Call\(callName|node assignment|--debug to see|TypeError/)
        return { code, stdout, output, story }
      },
      async awaitEffect(story: string) {
        if (row.effect === undefined) return
        const [line, expected] = row.effect
        await until(async () =>
          expect((await runDirectly(line, names.NEW)).stdout, story).toMatch(expected),
        )
      },
    }
  }

  const close = () => Promise.all([site.close(), target.stop()]).finally(session.end)
  return { site, runDirectly, createScratch, start, close }
}

function formatLine({ command, line }: Row): string {
  const option = command === 'acls' ? '--profile remote' : '--cluster remote'
  if (line.includes('jackdaw')) return line.replace(/^jackdaw/, 'exec $&')
  return command === 'cluster'
    ? `exec jackdaw ${command} ${line} ${option}`
    : `exec jackdaw ${command} ${option} ${line}`
}
