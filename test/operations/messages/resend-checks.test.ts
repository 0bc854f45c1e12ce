/** Records that a copy must leave out or refuse, on a real broker in virtual time. */
import { expect, test } from 'vitest'
import type { ResendRequest } from '../../../src/inspect/messages/types.ts'
import { resendMessages } from '../../../src/operations/messages/resend.ts'
import { sendBack } from '../../../src/operations/redrive/send-back.ts'
import { Simulation, type TestCluster, withAuthorizer } from '../simulated-clusters.ts'

const at = (...offsets: number[]) =>
  offsets.map((offset) => ({ partition: 0, offset: BigInt(offset) }))
const headers = { 'x-original-topic': 'target' }
const compact = { 'cleanup.policy': 'compact' }

function simulatedTest(title: string, play: (kafka: TestCluster) => Promise<void>): void {
  test(title, () =>
    Simulation.run(async (simulation) => play(await simulation.start('kafka', withAuthorizer))),
  )
}

const resend = ({ cluster }: TestCluster, request: Partial<ResendRequest>) =>
  resendMessages(cluster, { topic: 'source', records: [], to: { topic: 'target' }, ...request })

/** The markers have the offsets 2 and 4. Returns the function that ends the open transaction. */
async function writeTransactions(kafka: TestCluster) {
  await kafka.create('target')
  await kafka.write('source', [{ value: 'plain', headers }])
  await (await kafka.begin('source', { value: 'aborted' }))('abort')
  await (await kafka.begin('source', { value: 'committed' }))('commit')
  const end = await kafka.begin('source', { value: 'open' })
  await kafka.write('source', [{ value: 'behind', headers }])
  return end
}

for (const outcome of ['commit', 'abort'] as const) {
  simulatedTest(
    `a copy leaves out uncommitted records, and the rest follows the ${outcome}`,
    async (kafka) => {
      const end = await writeTransactions(kafka)
      const records = at(0, 1, 3, 5, 6, 99)
      const expected = {
        sent: [{ topic: 'target', count: 3 }],
        missing: 1,
        problems: [
          'Skipped 1 record from an aborted transaction.',
          'Skipped 1 record in or behind a transaction that may still be open.',
        ],
        left: { records: at(5) },
      }
      expect(await resend(kafka, { records, isDryRun: true })).toMatchObject(expected)
      const first = await resend(kafka, { records })
      expect(first).toMatchObject(expected)
      await end(outcome)
      expect(await resend(kafka, first.left!)).toMatchObject({ left: null })
      const last = outcome === 'commit' ? ['open'] : []
      expect(await kafka.readValues('target')).toEqual(['plain', 'committed', 'behind', ...last])
    },
  )
}

simulatedTest('sending back tells uncommitted dead letters from deleted ones', async (kafka) => {
  const end = await writeTransactions(kafka)
  const first = await sendBack(kafka.cluster, { topic: 'source', records: at(0, 1, 5, 6, 99) })
  expect(first).toMatchObject({ sent: [{ count: 1 }], missing: 1, left: { records: at(5, 6) } })
  expect(first.problems).toContain('Skipped 1 record from an aborted transaction.')
  expect(first.problems.join()).toContain('2 records in or behind a transaction')
  await end('abort')
  const second = await sendBack(kafka.cluster, { topic: 'source', records: first.left!.records })
  expect(second).toMatchObject({ sent: [{ count: 1 }], missing: 0, left: null })
  expect(await kafka.readValues('target')).toEqual(['plain', 'behind'])
})

async function writeKeyless(kafka: TestCluster, configs: Record<string, string>) {
  await kafka.create('target', configs)
  // The large value ends the first fetch, so the record without a key comes in a later one.
  await kafka.write('source', [{ key: 'a', value: 'x'.repeat(100_000) }])
  await kafka.write('source', [{ key: '', value: 'empty key' }, 'no key'])
}

for (const policy of ['compact', 'delete,compact']) {
  simulatedTest(
    `a topic with the policy ${policy} gets nothing if a record has no key`,
    async (kafka) => {
      await writeKeyless(kafka, { 'cleanup.policy': policy })
      const problem = 'Record 0:2 of source has no key, which the compacted topic target requires.'
      await expect(resend(kafka, { records: at(0, 1, 2) })).rejects.toThrow(problem)
      const preview = await resend(kafka, { records: at(0, 1, 2), isDryRun: true })
      expect(preview).toMatchObject({ sent: [], problems: [problem] })
      expect(await kafka.readValues('target')).toEqual([])
    },
  )
}

simulatedTest(
  'an aborted record without a key keeps no other from a compacted topic',
  async (kafka) => {
    await kafka.create('target', compact)
    await kafka.write('source', [{ key: 'a', value: 'keyed' }])
    await (await kafka.begin('source', { value: 'aborted' }))('abort')
    expect(await resend(kafka, { records: at(0, 1) })).toMatchObject({ error: null, left: null })
    expect(await kafka.readValues('target')).toEqual(['keyed'])
  },
)

simulatedTest('an ordinary topic gets records without a key', async (kafka) => {
  await writeKeyless(kafka, {})
  expect(await resend(kafka, { records: at(0, 1, 2) })).toMatchObject({ sent: [{ count: 3 }] })
})

simulatedTest('a compacted topic gets records with keys, even an empty one', async (kafka) => {
  await writeKeyless(kafka, compact)
  expect(await resend(kafka, { records: at(0, 1) })).toMatchObject({ sent: [{ count: 2 }] })
})

simulatedTest(
  "a user who may not read the target's configs can still send to it",
  async (kafka) => {
    await writeKeyless(kafka, compact)
    await kafka.deny('DESCRIBE_CONFIGS TOPIC target')
    expect(await resend(kafka, { records: at(0, 1) })).toMatchObject({ sent: [{ count: 2 }] })
  },
)
