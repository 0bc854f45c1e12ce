import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import { listAssignments } from '../../../src/groups/assigned.ts'
import { joining, streamsHarness, streamsHeartbeat } from './streams-client.ts'
import { topology } from './topologies.ts'

beforeAll(() => loadGroupType('streams'))

test('a member of a streams group reads the source and repartition topics of its tasks', () => {
  const harness = streamsHarness()
  for (const name of ['lines', 'words', 'counts']) harness.topic(name, 1)
  const words = topology({
    0: { reads: ['lines'], writes: ['words'] },
    1: { rereads: ['words'], changelogs: ['counts'] },
  })
  streamsHeartbeat(harness, { ...joining, topology: words })
  expect(listAssignments(harness.group, 'c', harness.world.topics)).toEqual([
    {
      groupId: 'g',
      memberId: 'm',
      topics: ['lines', 'words'].map((topic) => ({ topic, partitions: [0] })),
    },
  ])
  expect(listAssignments(harness.group, 'another', harness.world.topics)).toEqual([])
})
