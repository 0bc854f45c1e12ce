/** `jackdaw start --attached --existing`. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { AttachedCommands } from '../../../src/library/attached-commands.ts'
import { ExistingKafka } from '../../../src/library/existing-kafka.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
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
