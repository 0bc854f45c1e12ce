/** `jackdaw start --attached --existing`, and `startKafka` with JACKDAW_EXISTING_CLUSTER. */
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { AttachedCommands } from '../../../src/library/attached-commands.ts'
import { ExistingKafka } from '../../../src/library/existing-kafka.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka, KafkaOptions } from '../../../src/library/types.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { run } from '../../support/processes.ts'

let kafka: Kafka
let existing: ExistingKafka
beforeAll(async () => {
  kafka = await startKafka({ topics: { orders: 1 } })
  await kafka.produce('orders', 'earlier run')
  existing = await ExistingKafka.connect(kafka.bootstrapServers, null)
})
afterAll(() => kafka.stop())

const readValues = async (from: Kafka | ExistingKafka) =>
  (await from.records('orders', {})).map(({ value }) => value)

test('reads skip the records of earlier runs and tests, and nothing is deleted', async () => {
  expect(await readValues(existing)).toEqual([])
  await existing.produce('orders', [{ value: 'seed' }])
  await existing.keepRecords()
  for (const value of ['first test', 'second test']) {
    await existing.produce('orders', [{ value }])
    expect(await readValues(existing)).toEqual(['seed', value])
    await existing.hideRecords()
  }
  expect(await readValues(kafka)).toEqual(['earlier run', 'seed', 'first test', 'second test'])
})

test('a topic is reused only if it has the requested number of partitions', async () => {
  await existing.createTopics({ orders: 1, payments: 2 })
  await expect(existing.createTopics({ payments: 3 })).rejects.toThrow(/with 3 .* with 2\./)
})

test.each(['checkpoint', 'rollback', 'fail', 'kill', 'stop', 'start', 'pause', 'resume'])(
  '%s is refused',
  async (command) => {
    const answer = await new AttachedCommands(existing).run(
      JSON.stringify({ command, brokers: [1] }),
    )
    expect(answer).toMatchObject({ code: 'EXISTING_CLUSTER' })
  },
)

test.each([
  [['--attached'], 0, /^\{"bootstrapServers":"[^"]+","brokers":\[\{"id":1,"address":/],
  [[], 1, /--existing requires --attached/],
  [['--attached', '--secure'], 1, /can't be used with options that configure a new cluster/],
])('start --existing with %j exits with %i', async (options, code, output) => {
  const args = ['start', '--existing', kafka.bootstrapServers, ...options]
  const finished = await run(jackdawCommand('jackdaw', args)!)
  expect(`${finished.stdout}${finished.stderr}`).toMatch(output)
  expect(finished.code).toBe(code)
})

function startOnExisting(options?: KafkaOptions, registryUrl = '') {
  vi.stubEnv('JACKDAW_EXISTING_CLUSTER', ` ${kafka.bootstrapServers} `)
  vi.stubEnv('SCHEMA_REGISTRY_URL', registryUrl)
  onTestFinished(() => void vi.unstubAllEnvs())
  return startKafka(options)
}

test("startKafka uses the existing cluster, and a suite's resets only hide records", async () => {
  await kafka.produce('invoices', 'earlier run')
  const used = await startOnExisting({ topics: ['invoices'] }, kafka.schemaRegistryUrl)
  const { brokers, schemaRegistryUrl } = kafka
  expect(used).toMatchObject({ isExisting: true, brokers, schemaRegistryUrl })
  const read = async (from: Kafka) => (await from.records('invoices')).map(({ value }) => value)
  await used.produce('invoices', 'seed')
  await used.checkpoint()
  for (const reset of ['revert', 'rollback'] as const) {
    await used.produce('invoices', [{ value: reset }])
    expect(await read(used)).toEqual(['seed', reset])
    await used[reset]()
  }
  expect(await read(used)).toEqual(['seed'])
  await used.stop()
  await expect(used.produce('invoices', 'late')).rejects.toThrow('the cluster was stopped')
  expect(await read(kafka)).toEqual(['earlier run', 'seed', 'revert', 'rollback'])
})

test('the result can be spread without a registry', async () => {
  expect({ ...(await startOnExisting()) }).toMatchObject({ brokers: kafka.brokers })
})

test.each<[string, KafkaOptions, (used: Kafka) => unknown]>([
  ['3 brokers', { brokers: 3 }, () => {}],
  ['broker settings', { config: { 'num.partitions': 2 } }, () => {}],
  ['TLS', { secure: true }, () => {}],
  ['SCHEMA_REGISTRY_URL', {}, (used) => used.schemaRegistryUrl],
  ['fail()', {}, (used) => used.fail({ api: 'Produce', delayMs: 1 })],
  ['kill()', {}, (used) => used.kill()],
  ['stop()', {}, (used) => used.stop(1)],
])(
  'on an existing cluster, startKafka refuses a test that needs %s',
  async (need, options, use) => {
    await expect(startOnExisting(options).then(use)).rejects.toMatchObject({
      code: 'EXISTING_CLUSTER',
      message: expect.stringContaining(need),
    })
  },
)
