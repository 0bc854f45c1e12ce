/**
 * Every command under every condition: it gives the known answer, or says what is missing and
 * fails. CI runs a sample. `npm run test:all` runs the whole table, and JACKDAW_BROKER=apache its
 * outages against Apache Kafka.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { commands } from '../../../src/cli/program/commands.ts'
import { toolNames } from '../../../src/cli/tools.ts'
import { SeededRandom } from '../../sim/random.ts'
import type { ProxyOptions } from '../../support/broker-proxy.ts'
import { runsAll } from '../../support/level.ts'
import { until } from '../../support/until.ts'
import { exemptions, type Row, rows } from './rows.ts'
import { openRunner, type Runner, sampleRows } from './runner.ts'

const { JACKDAW_BROKER: broker, JACKDAW_SEED: seed = '1' } = process.env
const isApache = broker === 'apache'
const random = new SeededRandom(Number(seed))
let runner: Runner

const sample = () => sampleRows(rows, runsAll ? 1 : 0.06, random)

beforeAll(async () => {
  runner = await openRunner({ isApache })
})
afterAll(() => runner?.close())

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

/** Runs a row, and applies the one rule. Returns its requests. */
async function judge(row: Row, condition: Condition, scratch?: string): Promise<string[]> {
  const { named, isOutage, isOffline } = condition
  const { command, finish, findAbsent, awaitEffect, traffic } = await runner.start(
    row,
    condition.proxy,
    scratch,
  )
  let isWaiting = false
  const stopIfExplained = () => {
    if (!row.keepsTrying || !isOutage || !named!.test(String(command.stderr()))) return
    if (findAbsent(row.rest ?? [], String(command.stdout())).length > 0) return
    isWaiting = true
    command.child.kill('SIGKILL')
  }
  for (const pipe of [command.child.stdout, command.child.stderr]) pipe!.on('data', stopIfExplained)
  const { code, stdout, output, story } = await finish()
  const answer = (isOffline && row.offlineAnswer) || row.answer
  const isComplete = code === (row.code ?? 0) && findAbsent(answer, output).length === 0
  if (isWaiting) return traffic.requests
  if (code === 0 || named === null || (isOutage && row.isUnaffected)) {
    expect(isComplete, `lacks ${findAbsent(answer, output)} with ${story}`).toBe(true)
  }
  if (!isComplete) {
    expect(output, story).toMatch(named!)
    if (isOutage) expect(findAbsent(row.rest ?? [], stdout), story).toEqual([])
  } else await awaitEffect(story)
  return traffic.requests.filter((api) => api !== 'ApiVersions')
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
    const hidden = runsAll && !isApache ? used : used.splice(chance * used.length, 1)
    for (const hiddenApi of hidden) await judge(row, { named: /support/i, proxy: { hiddenApi } })
  })
})

describe.skipIf(isApache)('if a connection is cut', () => {
  test.concurrent.each(sample())('%s', async (_, row, chance) => {
    const cutAt = Math.floor(chance * ((await judge(row, healthy)).length + 1))
    await judge(row, { named: /connection|unknown|may have/i, proxy: { cutAt } })
  })
})

describe('if a broker dies during the command', () => {
  test.concurrent.each(sample())('%s', async (_, row, chance) => {
    const used = [...new Set(await judge(row, healthy))]
    const from = used[Math.floor(chance * used.length)] ?? 'Metadata'
    const named = new RegExp(`${outage.named.source}|connection|may have`)
    const proxy = { broken: { index: 1, how: 'dead', from } } as const
    // A write that was under way may fail, even if it needs nothing else from that broker.
    await judge(row, { ...(row.keepsTrying ? outage : { named }), proxy })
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
      expect(await runner.runDirectly(line)).toMatchObject({ code: 0 })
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
    for (const [, row] of chosen) scratches.set(row, await runner.createScratch(row))
    await runner.site.stopBroker()
    const describe = () => runner.runDirectly('topics --describe --topic orders')
    await until(async () => expect((await describe()).stdout).toMatch(/Leader: none/))
  })

  test.concurrent.each(chosen)('%s', async (_, row) => {
    await judge(row, { ...outage, isOffline: true }, scratches.get(row))
  })
})
