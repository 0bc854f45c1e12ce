/**
 * Every command under every condition: it gives the known answer, or says what is missing and
 * fails. CI runs a sample. JACKDAW_FAULTS=all runs the whole table, and JACKDAW_FAULTS=apache its
 * outages against Apache Kafka.
 */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { commands } from '../../../src/cli/program/commands.ts'
import { toolNames } from '../../../src/cli/tools.ts'
import { SeededRandom } from '../../sim/random.ts'
import { type ProxyOptions, startBrokerProxy } from '../../support/broker-proxy.ts'
import { startJackdaw } from '../../support/jackdaw-cluster.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'
import { exemptions, type Row, rows } from './rows.ts'
import { openSite, type Site } from './site.ts'

const { JACKDAW_FAULTS: scope = 'sample', JACKDAW_SEED: seed = '1' } = process.env
const isApache = scope === 'apache'
const random = new SeededRandom(Number(seed))
const session = newSession()
let site: Site
let target: Awaited<ReturnType<typeof startJackdaw>>

const sample = () =>
  rows
    .filter(() => scope !== 'sample' || random.chance(0.06))
    .map((row) => [`${row.command} ${row.line}`, row, random.number()] as const)

const runDirectly = (line: string, name = '') =>
  session.sh(`NEW=${name}; jackdaw ${line.replace(/^\S+/, `$& -b ${site.direct}`)}`)

beforeAll(async () => {
  ;[site, target] = await Promise.all([openSite({ isApache }), startJackdaw()])
  const all = "--topic '*' --group '*' --transactional-id '*' --cluster"
  const allowed = await runDirectly(`acls --add --allow-principal User:ANONYMOUS ${all}`)
  expect(allowed).toMatchObject({ code: 0 })
})
afterAll(() => Promise.all([site?.close(), target?.stop()]).finally(session.end))

test('every declared command has a row or an exemption', () => {
  const covered = new Set([...rows.map(({ command }) => command), ...Object.keys(exemptions)])
  expect(covered).toEqual(new Set([...commands.map(({ name }) => name), ...toolNames]))
})

interface Condition {
  readonly proxy?: ProxyOptions
  /** How the output has to name the problem. Null if there is none. */
  readonly named: RegExp | null
  readonly isOutage?: true
  readonly isOffline?: true
}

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
    listPartitions('orders', (partition) => ({ replicas: [partition + 1] })),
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

function formatLine({ command, line }: Row): string {
  const option = command === 'acls' ? '--profile remote' : '--cluster remote'
  if (line.startsWith('jackdaw')) return `exec ${line}`
  return command === 'cluster'
    ? `exec jackdaw ${command} ${line} ${option}`
    : `exec jackdaw ${command} ${option} ${line}`
}

/** Runs a row, and applies the one rule. Returns its requests. */
async function judge(row: Row, condition: Condition, scratch?: string): Promise<string[]> {
  const { named, isOutage, isOffline } = condition
  const names = { ...site.names, NEW: scratch ?? (await createScratch(row)) }
  const fill = (text: string) =>
    text.replace(/\\?\$(NEAR|FAR|NEW)/g, (_, name: 'NEW') => names[name])
  const findAbsent = (parts: Row['answer'], text: string) =>
    parts.filter((part) =>
      typeof part === 'string'
        ? !text.includes(fill(part))
        : !new RegExp(fill(part.source), part.flags).test(text),
    )
  const proxy = await startBrokerProxy(site.addresses, condition.proxy)
  const directory = writeFiles(names.NEW, proxy.addresses)
  const command = session.start(
    `cd ${directory}; export XDG_CONFIG_HOME=$PWD; ${fill(formatLine(row))}`,
    { timeoutMs: 100_000 },
  )
  let isWaiting = false
  const stopIfExplained = () => {
    if (!row.keepsTrying || !isOutage || !named!.test(String(command.stderr()))) return
    if (findAbsent(row.rest ?? [], String(command.stdout())).length > 0) return
    isWaiting = true
    command.child.kill('SIGKILL')
  }
  for (const pipe of [command.child.stdout, command.child.stderr]) pipe!.on('data', stopIfExplained)
  const { code, timedOut, ...streams } = await command.finished.finally(proxy.close)
  const [stdout, stderr] = [String(streams.stdout), String(streams.stderr)]
  const output = stdout + stderr
  const story = `${JSON.stringify(condition.proxy)}: exit code ${code}\n${stdout.slice(0, 1500)}\n--- stderr\n${stderr.slice(0, 1500)}`
  expect(timedOut, story).toBe(false)
  expect(output, story).not.toMatch(/Call\(callName|node assignment|--debug to see|TypeError/)
  const answer = (isOffline && row.offlineAnswer) || row.answer
  const isComplete = code === (row.code ?? 0) && findAbsent(answer, output).length === 0
  if (isWaiting) return proxy.traffic.requests
  if (code === 0 || named === null || (isOutage && row.isUnaffected)) {
    expect(isComplete, `lacks ${findAbsent(answer, output)} with ${story}`).toBe(true)
  }
  if (!isComplete) {
    expect(output, story).toMatch(named!)
    if (isOutage) expect(findAbsent(row.rest ?? [], stdout), story).toEqual([])
  } else if (row.effect !== undefined) {
    const [line, expected] = row.effect
    await until(async () =>
      expect((await runDirectly(line, names.NEW)).stdout, story).toMatch(expected),
    )
  }
  return proxy.traffic.requests.filter((api) => api !== 'ApiVersions')
}

const healthy = { named: null }
const outage = { named: /brokers? (\d+, )*2\b/, isOutage: true } as const

describe.skipIf(isApache)('on a healthy cluster', () => {
  test.concurrent.each(sample())('%s gives the answer', async (_, row) => {
    const requests = await judge(row, healthy)
    // The number of these depends on timing. `test/client/outages.test.ts` counts the lookups.
    const others = requests.filter((api) => api !== 'Metadata' && api !== 'Fetch')
    expect(others.length, requests.join()).toBeLessThanOrEqual(
      row.requestsMax ?? Number.POSITIVE_INFINITY,
    )
  })
})

describe.each(['dead', 'silent', 'stalled'] as const)('with a %s broker', (how) => {
  test.concurrent.each(sample())('%s', async (_, row) => {
    await judge(row, { ...outage, proxy: { broken: { index: 1, how } } })
  })
})

describe.skipIf(isApache)('without one of its APIs', () => {
  test.concurrent.each(sample())('%s', async (_, row, chance) => {
    const used = [...new Set(await judge(row, healthy))].filter((api) => api !== 'Metadata')
    const hidden = scope === 'all' ? used : used.splice(chance * used.length, 1)
    for (const hiddenApi of hidden) await judge(row, { named: /support/i, proxy: { hiddenApi } })
  })
})

describe.skipIf(isApache)('if a connection is cut', () => {
  test.concurrent.each(sample())('%s', async (_, row, chance) => {
    const cutAt = Math.floor(chance * ((await judge(row, healthy)).length + 1))
    await judge(row, { named: /connection|unknown|may have/i, proxy: { cutAt } })
  })
})

describe.skipIf(isApache)('with permission to describe, and no other', () => {
  const denials = [
    ["--topic '*'", 'Read Write Create Delete Alter DescribeConfigs AlterConfigs'],
    ["--group '*'", 'Read Delete'],
    ['--cluster', 'Describe Create Alter DescribeConfigs AlterConfigs'],
  ]
  async function changeAcls(action: string): Promise<void> {
    for (const [resource, operations] of denials) {
      const list = operations!.replace(/\w+/g, '--operation $&')
      const line = `acls ${action} --deny-principal User:ANONYMOUS ${resource} ${list}`
      expect(await runDirectly(line)).toMatchObject({ code: 0 })
    }
  }
  beforeAll(() => changeAcls('--add'))
  afterAll(() => changeAcls('--remove --force'))

  test.concurrent.each(sample())('%s', async (_, row) => {
    await judge(row, { named: /authoriz|denied|permission|n't allowed/i })
  })
})

describe('with an offline partition', () => {
  const chosen = sample()
  const scratches = new Map<Row, string>()
  beforeAll(async () => {
    for (const [, row] of chosen) scratches.set(row, await createScratch(row))
    await site.stopBroker()
    const describe = () => runDirectly('topics --describe --topic orders')
    await until(async () => expect((await describe()).stdout).toMatch(/Leader: none/))
  })

  test.concurrent.each(chosen)('%s', async (_, row) => {
    await judge(row, { ...outage, isOffline: true }, scratches.get(row))
  })
})
