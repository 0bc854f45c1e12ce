// @module-tag slow-file
/**
 * `jackdaw drill --save` and `--compare` with planted changes in a Python service. The inputs that
 * each change affects are computed here, from the input alone. `npm run test:all` runs all of
 * them on 2,000 records, and compares the unchanged service 20 times.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { SnapshotReport } from '../../../src/drill/snapshot/report.ts'
import { preparePython, servicesDirectory } from '../../drill/prepare.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { runsAll } from '../../support/level.ts'
import { run } from '../../support/processes.ts'

const directory = mkdtempSync(join(tmpdir(), 'drill-snapshots-'))
afterAll(() => rmSync(directory, { recursive: true }))
const at = (name: string) => resolve(directory, name)

const orders = Array.from({ length: runsAll ? 2000 : 200 }, (_, i) => ({
  key: `${i % 11 === 0 ? 'C' : 'c'}ustomer-${i % 37}`,
  id: `ord-${1000 + i}`,
  cents: 100 + ((i * 7919) % 9973),
  account: 2n ** 62n + BigInt(i * 3),
  country: ['DE', 'FR', 'DE', 'CH', 'AT', 'DE', 'FR'][i % 7],
  zip: `${10_000 + ((i * 31) % 500)}`,
  skus: [`sku-${i % 5}`, `sku-${i % 9}`],
  coupon: i % 6 === 0 ? `SAVE${i % 4}` : undefined,
}))
type Order = (typeof orders)[number]

const formatOrder = ({ key, account, ...order }: Order) =>
  `{"key":"${key}","value":{"account":${account},${JSON.stringify(order).slice(1)}}\n`
writeFileSync(at('orders.jsonl'), orders.map(formatOrder).join(''))

/** For each change, the reported kinds and paths, and the orders that they affect. */
const planted: Record<string, Record<string, (order: Order) => boolean>> = {
  // The total is 1.25 times the cents. A half is now rounded down if the whole part is even.
  rounding: { 'changed $.total': ({ cents }) => (cents * 5) % 8 === 2 },
  renamed: {
    'changed $.coupon': ({ coupon }) => coupon !== undefined,
    'changed $.voucher': ({ coupon }) => coupon !== undefined,
  },
  null: { 'changed $.coupon': ({ coupon }) => coupon === undefined },
  key: { 'changed key': ({ key }) => key.startsWith('C') },
  header: { 'changed header.region': ({ country }) => country === 'CH' },
  dropped: { missing: ({ cents }) => cents % 40 === 0 },
  'dead-letter': { 'missing invoices-dlt': ({ cents }) => cents % 40 === 1 },
  extra: { extra: ({ cents }) => cents % 40 === 2 },
  late: { extra: ({ cents }) => cents % 40 === 3 },
  int64: { 'changed $.account': ({ account }) => account % 50n === 0n },
  type: { 'changed $.zip': ({ country }) => country === 'DE' },
  sorted: { 'changed $.skus[*]': ({ skus }) => skus[0]! > skus[1]! },
  varies: { 'varies $.terms': ({ country }) => country === 'CH' },
  'avro-default': { 'changed $.currency': ({ country }) => country === 'FR' },
  'avro-union': { 'changed schema': () => true },
}
const sample = ['int64', 'dead-letter', 'avro-default', 'avro-union']

async function drill(options: string[], service: string[], input = 'orders.jsonl') {
  const args = ['--reads', `orders=${at(input)}`, '--writes', 'invoices', ...options]
  const result = await run(jackdawCommand('jackdaw', ['drill', ...args, '--', ...service])!)
  return { code: result.code, stdout: result.stdout.toString(), stderr: result.stderr.toString() }
}

const python = preparePython('changes/billing.py', 'confluent-kafka-schemas')
const billing = (change: string) => {
  const { command, args } = (python as typeof python & { ok: true }).value('fixed')
  return [command, args[0]!, change]
}

describe.skipIf(!python.ok)('a Python service', () => {
  beforeAll(async () => {
    const saved = await Promise.all(
      ['none', 'avro'].map((name) => drill(['--save', at(`${name}.snap`)], billing(name))),
    )
    expect(saved).toMatchObject([{ code: 0 }, { code: 0 }])
  }, 240_000)

  test.concurrent.for(runsAll ? Object.keys(planted) : sample)(
    'the change "%s" is reported with exactly its inputs',
    async (name, { expect }) => {
      const snapshot = at(name.startsWith('avro') ? 'avro.snap' : 'none.snap')
      const { code, stdout } = await drill(['--compare', snapshot, '--json'], billing(name))
      const report: SnapshotReport = JSON.parse(stdout)
      const found = report.topics[0]!.changes.map((change) => [
        [change.kind, change.path, change.movedTo].filter(Boolean).join(' '),
        change.records.map(({ origin }) => Number(/\d+$/.exec(origin!)![0])),
      ])
      const expected = Object.entries(planted[name]!).map(([change, isAffected]) => [
        change,
        orders.flatMap((order, i) => (isAffected(order) ? [i + 1] : [])),
      ])
      expect(Object.fromEntries(found)).toEqual(Object.fromEntries(expected))
      const others = report.topics.slice(1).map(({ topic }) => topic)
      expect(others).toEqual(name === 'dead-letter' ? ['invoices-dlt'] : [])
      expect(code).toBe(1)
    },
  )

  test.concurrent.for(Array.from({ length: runsAll ? 20 : 1 }, (_, i) => i + 1))(
    'the unchanged service shows no difference, run %i',
    async (_, { expect }) => {
      const count = orders.length.toLocaleString('en')
      expect(await drill(['--compare', at('none.snap')], billing('none'))).toMatchObject({
        stdout: `invoices: ${count} of ${count} records are unchanged (ignoring $.created_at, $.id, $.sequence and header.trace, which vary between runs)\n`,
        code: 0,
      })
    },
  )

  test.concurrent('--ignore hides one change, and the reports show the other', {
    tags: 'slow',
  }, async ({ expect }) => {
    const reports = ['--junit', at('changes.xml'), '--html', at('changes.html')]
    const options = ['--compare', at('none.snap'), '--ignore', '$.voucher', ...reports]
    const { code, stdout } = await drill(options, billing('renamed'))
    expect(stdout.split('\n').slice(1)).toEqual([
      expect.stringMatching(
        /^CHANGED +\d+ +\$\.coupon +orders \d:0 \(ord-1000\): "SAVE0" -> absent/,
      ),
      '',
    ])
    expect(readFileSync(at('changes.xml'), 'utf8')).toMatch(/<failure[^>]+>[^<]+ord-1006/)
    expect(readFileSync(at('changes.html'), 'utf8')).toContain('ord-1006')
    expect(code).toBe(1)
  })

  test.concurrent('another partitioner is a change', { tags: 'slow' }, async ({ expect }) => {
    const { code, stdout } = await drill(['--compare', at('none.snap')], billing('partitioner'))
    expect(stdout).toMatch(/\nCHANGED +[\d,]+ +partition +orders .*: \d -> \d\n$/)
    expect(code).toBe(1)
  })

  test.concurrent.for([
    ['none', 'partitioner', 0, '24 of 24 records are unchanged'],
    ['avro', 'avro-default', 1, '$.currency'],
  ] as const)(
    'the snapshot %s of 0.1.0 compares only its fields with "%s"',
    { tags: 'slow' },
    async ([name, change, code, text], { expect }) => {
      const released = (file: string) => join(servicesDirectory, '..', 'released', file)
      const options = ['--compare', released(`${name}.snap`)]
      const result = await drill(options, billing(change), released('orders.jsonl'))
      expect(result).toMatchObject({ code, stdout: expect.stringContaining(text) })
      expect(result.stdout).toContain('To compare those too, save it again')
    },
  )

  test.runIf(runsAll)('a total across partitions is compared if the input has one', async () => {
    const snapshot = at('revenue.snap')
    const { stdout } = await drill(['--save', snapshot], billing('revenue'))
    expect(stdout).toMatch(/\$\.revenue.* varies/)
    writeFileSync(at('one-partition.yaml'), 'topics:\n  orders: 1\n')
    const drillOne = (option: string, change: string) =>
      drill(['--apply', at('one-partition.yaml'), option, snapshot], billing(change))
    expect(await drillOne('--save', 'revenue')).toMatchObject({ code: 0 })
    expect(await drillOne('--compare', 'revenue')).toMatchObject({ code: 0 })
    const count = orders.filter(({ country }) => country === 'CH').length
    expect(await drillOne('--compare', 'revenue-fee')).toMatchObject({
      stdout: expect.stringMatching(new RegExp(`\nCHANGED +${count} +\\$\\.revenue `)),
      code: 1,
    })
  })

  test('a snapshot of other input is refused', async () => {
    writeFileSync(at('fewer.jsonl'), orders.slice(1).map(formatOrder).join(''))
    expect(await drill(['--compare', at('none.snap')], ['true'], 'fewer.jsonl')).toMatchObject({
      stderr: expect.stringContaining('use the same input'),
      code: 2,
    })
  })
})

describe('one example record', () => {
  const relay = join(servicesDirectory, 'relay.cjs')
  beforeAll(() => writeFileSync(at('one.json'), formatOrder(orders[0]!)))

  test.concurrent('is expanded for a drill', async ({ expect }) => {
    const service = [process.execPath, relay, 'invoices']
    const { code, stdout } = await drill(['--only', 'tombstone'], service, 'one.json')
    expect(stdout).toContain('200 records with new values in $.id, and 20 repeating keys')
    expect(stdout).toMatch(/^ok +baseline +200 of 200 records$/m)
    expect(stdout).not.toContain("isn't checked")
    expect(code).toBe(0)
  })

  test.concurrent('stays one in a snapshot, and a template has the address', async ({ expect }) => {
    writeFileSync(at('relay.json.in'), '{"brokers": {address.json}, "instance": {instance}}')
    const script = `
      const { brokers, instance } = require(process.argv[1])
      process.env.KAFKA_BOOTSTRAP_SERVERS = instance === 1 && brokers.join()
      require(${JSON.stringify(relay)})`
    const template = ['--template', `${at('relay.json.in')}=${at('relay.json')}`]
    const service = [process.execPath, '-e', script, at('relay.json'), 'invoices']
    const { code } = await drill(['--save', at('one.snap'), ...template], service, 'one.json')
    const [, ...records] = readFileSync(at('one.snap'), 'utf8').trimEnd().split('\n')
    expect(records).toEqual([expect.stringContaining(`"account":${orders[0]!.account},`)])
    expect([code, existsSync(at('relay.json'))]).toEqual([0, false])
  })
})

test("records with another registry's schema IDs are refused", async () => {
  writeFileSync(at('framed.jsonl'), '{"value":{"base64":"AAAAADkCBA=="}}')
  const options = [
    '--save',
    at('framed.snap'),
    '--apply',
    join(servicesDirectory, 'avro', 'topics.yaml'),
  ]
  expect(await drill(options, ['true'], 'framed.jsonl')).toMatchObject({
    stderr: expect.stringContaining('a schema ID of another registry'),
    code: 2,
  })
})

test.each([
  [['--save', 'a', '--compare', 'b'], "can't be used together"],
  [['--compare', 'a', '--only', 'kill'], "--only doesn't apply to --compare"],
  [['--ignore', '$.a'], '--ignore requires --save or --compare'],
  [['--vary', '$.id'], '--vary applies to fewer than 10'],
  [['--save', at('orders.jsonl')], "exists and isn't a snapshot"],
  [['--compare', at('orders.jsonl')], "isn't a snapshot"],
  [['--template', at('orders.jsonl')], 'has no placeholder'],
])('%j is refused', async (options, message) => {
  expect(await drill(options, ['true'])).toMatchObject({
    stderr: expect.stringContaining(message),
    code: 2,
  })
})
