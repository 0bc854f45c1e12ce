/** What the active controller logs when brokers are fenced, unfenced or stop. */
import { expect, test } from 'vitest'
import { logBrokerChanges } from '../../src/broker/quorum/log-broker-changes.ts'
import { type MetadataRecord, record } from '../../src/metadata/records.ts'
import { silentLogger } from '../support/silent-logger.ts'

function logged(...records: MetadataRecord[]) {
  const lines: [string, object][] = []
  const info = (fields: object, message: string) => void lines.push([message, fields])
  logBrokerChanges([{ kind: 'persist', records }], { ...silentLogger, info })
  return lines
}

const broker = (change: { fenced?: number; inControlledShutdown?: number }) =>
  record('brokerRegistrationChange', 1, { brokerId: 2, brokerEpoch: 7n, ...change })
const partition = (partitionId: number, change: { isr?: number[]; leader?: number }) =>
  record('partitionChange', 0, { partitionId, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', ...change })

test.each([
  { change: { fenced: 1 }, what: 'a broker is fenced' },
  { change: { fenced: -1 }, what: 'a broker is unfenced' },
  { change: { inControlledShutdown: 1 }, what: 'a broker is shutting down' },
])('the controller logs: $what', ({ change, what }) => {
  const counts = { newLeaders: 0, leaderless: 0, inSyncSets: 0 }
  expect(logged(broker(change))).toEqual([[what, { brokerId: 2, ...counts }]])
})

test('the message has the number of changed partitions', () => {
  const lines = logged(
    broker({ fenced: 1 }),
    partition(0, { isr: [1, 3] }),
    partition(1, { isr: [1], leader: 1 }),
    partition(2, { leader: -1 }),
  )
  const counts = { newLeaders: 1, leaderless: 1, inSyncSets: 2 }
  expect(lines).toEqual([['a broker is fenced', { brokerId: 2, ...counts }]])
})

test('other changes are not logged', () => {
  expect(logged(partition(0, { isr: [1, 3] }), broker({}))).toEqual([])
})
