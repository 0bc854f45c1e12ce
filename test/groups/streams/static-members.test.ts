/** What version 1 of the heartbeat adds: static members, task offsets and required client tags. */
import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import { statusCodes } from '../../../src/groups/streams/status.ts'
import {
  durable,
  type Given,
  joining,
  settle,
  stateIn,
  streamsHarness,
  streamsHeartbeat,
  Thread,
} from './streams-client.ts'

beforeAll(() => loadGroupType('streams'))

const isStatic: Given = { apiVersion: 1, instanceId: 'one', processId: 'p' }

function groupWithAbsentMember() {
  const harness = streamsHarness()
  const [first, other] = [new Thread(harness, 'a', isStatic), new Thread(harness, 'b')]
  settle(harness, [first, other])
  const { epoch } = harness.group.streams!
  expect(first.beat({ ...isStatic, memberEpoch: -2 }).memberEpoch).toBe(-2)
  return { harness, first, other, epoch }
}

test('a static member that restarts gets its tasks back without a rebalance', () => {
  const { harness, first, epoch } = groupWithAbsentMember()
  const second = new Thread(harness, 'a2', {
    ...isStatic,
    client: { clientId: 'new', clientHost: '/::1' },
  })
  second.beat()
  expect([second.active, second.epoch, stateIn(harness)]).toEqual([first.active, epoch, 'Stable'])
  expect([...harness.group.streams!.members.keys()]).toEqual(['b', 'a2'])
  expect(() => first.beat({ ...isStatic, memberEpoch: epoch })).toThrow('FENCED_INSTANCE_ID')
  expect(durable(harness.replayed())).toEqual(durable(harness.group))
})

test('a static member that returns as another process causes a rebalance', () => {
  const { harness, epoch } = groupWithAbsentMember()
  new Thread(harness, 'a2', { ...isStatic, processId: 'q' }).beat()
  expect(harness.group.streams!.epoch).toBe(epoch + 1)
})

test('an instance ID that is in use is refused', () => {
  const harness = streamsHarness()
  new Thread(harness, 'a', isStatic).beat()
  const { error } = streamsHeartbeat(harness, { ...joining, ...isStatic, memberId: 'a2' })
  expect(error).toBe('UNRELEASED_INSTANCE_ID')
})

test('after a restart, each task goes to the member with the most of its state', () => {
  const harness = streamsHarness({ initialRebalanceDelayMs: 1000 })
  const offsetsByMember = { a: [0n, 5n, 9n], b: [9n, 0n, 5n], c: [5n, 9n, 0n] }
  const threads = Object.entries(offsetsByMember).map(([id, offsets]) => {
    const taskOffsets = offsets.map((offset, partition) => ({
      subtopologyId: '0',
      partition,
      offset,
    }))
    return new Thread(harness, id, { apiVersion: 1, taskOffsets })
  })
  for (const thread of threads) thread.beat()
  harness.advance(1000)
  settle(harness, threads)
  expect(threads.map(({ tasks }) => [...tasks.active.get('0')!])).toEqual([[2], [0], [1]])
})

test.each([
  [1, [], true],
  [1, [{ key: 'zone', value: 'a' }], false],
  [0, [], false],
])(
  'a member of version %d with the tags %j is told of a missing one: %s',
  (apiVersion, tags, isTold) => {
    const { statuses } = new Thread(streamsHarness({ rackAwareTags: ['zone'] }), 'a', {
      apiVersion,
      tags,
    }).beat()
    expect(statuses.some(({ code }) => code === statusCodes.missingClientTags)).toBe(isTold)
  },
)
