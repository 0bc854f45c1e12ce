/** A streams group writes the bytes that Apache Kafka 4.3.1 wrote for the same requests. */
import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import { summaryOf } from '../../../src/groups/describe.ts'
import { decodeRecord, encodeRecord } from '../../../src/groups/records.ts'
import { streamsHarness, Thread } from './streams-client.ts'
import { topology } from './topologies.ts'

beforeAll(() => loadGroupType('streams'))

/** Key and value. Member a joins and gets all tasks, then member b joins and gets a standby. */
const kafkas = `
0013000167000161 0000000005746573740b2f3132372e302e302e3100007530000000000370610102680001000100
0017000167 0000000000000302300202740101020372650101000231010102046c6f67000000000000010001020372650000000000000100010000
0011000167 000000000002cfe4573f47aba5b901011902156e756d2e7374616e6462792e7265706c69636173023100
0016000167000161 000000000001000000000101010101010100
0011000167 0000000000033f08c27ca6b9eaad02000400000000011902156e756d2e7374616e6462792e7265706c69636173023100
0015000167000161 000003023003000000000000000100023103000000000000000100010100
0014000167 000000000003010008000001a2ae864ebb
0016000167000161 00000000000300000001010302300300000000000000010100090300000003000000030231030000000000000001010009030000000300000003010101010100
0013000167000162 0000000005746573740b2f3132372e302e302e3100007530000000000370620102680002000100
0011000167 0000000000043f08c27ca6b9eaad02000400000000011902156e756d2e7374616e6462792e7265706c69636173023100
0015000167000161 000003023002000000000002310200000000000202310200000001000100
0015000167000162 000003023002000000010002310200000001000202310200000000000100
0014000167 000000000004010008000001a2ae8653d1
0016000167000162 0000000000040000000003010202310200000000000101010100
`
  .trim()
  .split('\n')

const assignedAt = [0x1a2ae864ebb, 0x1a2ae8653d1] as const

test('two members that join leave the same records as in Kafka', () => {
  const harness = streamsHarness({ initialRebalanceDelayMs: 3000, standbyReplicas: 1 })
  harness.deleteTopic('log')
  harness.topic('t', 2, 'PNff03mJR4ydC3mvDe04OA')
  const [a, b] = ['a', 'b'].map(
    (id, index) =>
      new Thread(harness, id, {
        topology: topology({
          0: { reads: ['t'], writes: ['re'] },
          1: { rereads: ['re'], changelogs: ['log'] },
        }),
        processId: `p${id}`,
        endpoint: { host: 'h', port: index + 1 },
      }),
  ) as [Thread, Thread]
  const client = { clientId: 'test', clientHost: '/127.0.0.1' }
  harness.now = assignedAt[0] - 3000
  a.beat({ client })
  harness.topic('re', 2, 'hqwoJbEuRGKZxwt3W___Ag')
  harness.topic('log', 2, 'Ht5vqxclSKCw31-WIR4sIw')
  a.beat({ client })
  harness.advance(3000)
  a.beat({ client })
  harness.now = assignedAt[1]
  b.beat({ client })
  const hex = (bytes: Uint8Array | null) => Buffer.from(bytes!).toString('hex')
  const ours = harness.records
    .map(encodeRecord)
    .map(({ key, value }) => `${hex(key)} ${hex(value)}`)
  // Kafka writes the first member before the topology.
  expect(ours).toEqual([kafkas[1], kafkas[0], ...kafkas.slice(2)])
})

test('a coordinator loads the group that Kafka has written, and its members go on', () => {
  const harness = streamsHarness({ standbyReplicas: 1 })
  for (const line of kafkas) {
    const [key, value] = line.split(' ').map((each) => Buffer.from(each, 'hex'))
    harness.records.push(decodeRecord(key!, value!)!)
  }
  for (const name of ['t', 're', 'log']) harness.topic(name, 2)
  harness.failover()
  expect(summaryOf(harness.group)).toMatchObject({ type: 'streams', state: 'Reconciling' })
  const b = Object.assign(new Thread(harness, 'b'), { epoch: 4 })
  expect(b.beat().tasks, 'member a still has the active tasks').toEqual({
    activeTasks: [],
    standbyTasks: [{ subtopologyId: '1', partitions: [0] }],
    warmupTasks: [],
  })
})
