import { describe, expect, test } from 'vitest'
import type {
  Assignments,
  GroupMember,
  GroupTopics,
} from '../../../src/client/assignors/assignor.ts'
import { assignors } from '../../../src/client/consumer/membership.ts'
import { vectorJson } from '../../support/vectors.ts'

type Scene = {
  assignor: string
  scene: string
  why: string
  topics: Record<string, number>
  racks?: Record<string, string[][]>
  members: {
    id: string
    instanceId?: string
    rack?: string
    topics: string[]
    generation?: number
    owned?: Record<string, number[]>
    userDataBase64?: string
  }[]
  assignment: Record<string, Record<string, number[]>>
}

const scenes = vectorJson<{ client: Scene[] }>('assignors.json').client

describe('the leader of a classic group assigns the same partitions as Apache Kafka', () => {
  test.each(scenes)('$assignor, $scene: $why', (scene) => {
    const assignor = assignors.get(scene.assignor)!
    const topics: GroupTopics = {
      partitionCounts: new Map(Object.entries(scene.topics)),
      ...(scene.racks === undefined ? {} : { racks: new Map(Object.entries(scene.racks)) }),
    }
    const members = scene.members.map((each) => memberOf(each, scene.assignor))
    const expected = Object.entries(scene.assignment).map(([id, each]) => [id, sorted(each)])
    expect(plain(assignor.assign(topics, members))).toEqual(Object.fromEntries(expected))
  })
})

const inRack = (id: string, rack: string, owned: number[]) => ({
  id,
  rack,
  topics: ['t'],
  generation: 1,
  owned: { t: owned },
})

test.each([
  {
    why: 'has a replica in the rack of another member, and is assigned after its owner has revoked it',
    racks: [['a'], ['b']],
    members: [inRack('one', 'b', [0]), inRack('two', 'a', [1])],
    assignment: { one: {}, two: {} },
  },
  {
    why: 'has no replica in the rack of a member, and stays with its owner',
    racks: [['c'], ['b']],
    members: [inRack('one', 'a', [0]), inRack('two', 'b', [1])],
    assignment: { one: { t: [0] }, two: { t: [1] } },
  },
])(
  'with racks, cooperative-sticky takes a partition that $why',
  ({ racks, members, assignment }) => {
    const topics = { partitionCounts: new Map([['t', 2]]), racks: new Map([['t', racks]]) }
    const group = members.map((each) => memberOf(each, 'cooperative-sticky'))
    expect(plain(assignors.get('cooperative-sticky')!.assign(topics, group))).toEqual(assignment)
  },
)

test.each([
  { why: 'the topics have replicas in different racks', other: [['b'], ['a']] },
  { why: 'one topic has replicas in all racks', other: Array(2).fill(['a', 'b']) },
])('range gives a member the same partition numbers of all topics if $why', ({ other }) => {
  const racks = new Map([
    ['orders', [['b'], ['a']]],
    ['payments', other],
    ['refunds', [['a'], ['b']]],
  ])
  const topics = { partitionCounts: new Map([...racks.keys()].map((name) => [name, 2])), racks }
  const member = (id: string) => ({ id, rack: id, topics: [...racks.keys()] })
  const members = ['a', 'b'].map((id) => memberOf(member(id), 'range'))
  for (const given of Object.values(plain(assignors.get('range')!.assign(topics, members)))) {
    expect(given.payments).toEqual(given.orders)
    expect(given.refunds).toEqual(given.orders)
  }
})

function memberOf(member: Scene['members'][number], assignor: string): GroupMember {
  const { id, instanceId, rack, topics, generation, owned, userDataBase64 } = member
  // An eager member joins without partitions. Only its user data names those that it had.
  const isEager = assignor === 'sticky'
  return {
    memberId: id,
    groupInstanceId: instanceId ?? null,
    topics,
    owned: isEager
      ? []
      : Object.entries(owned ?? {}).flatMap(([topic, partitions]) =>
          partitions.map((partition) => ({ topic, partition })),
        ),
    generation: isEager ? -1 : (generation ?? -1),
    userData: userDataBase64 === undefined ? null : Buffer.from(userDataBase64, 'base64'),
    rack: rack ?? null,
  }
}

function plain(assignments: Assignments) {
  return Object.fromEntries(
    [...assignments].map(([memberId, partitions]) => {
      const byTopic: Record<string, number[]> = {}
      for (const { topic, partition } of partitions) {
        byTopic[topic] ??= []
        byTopic[topic].push(partition)
      }
      return [memberId, sorted(byTopic)]
    }),
  )
}

/** The order of a topic's partitions in an assignment has no meaning. */
function sorted(topics: Record<string, number[]>): Record<string, number[]> {
  return Object.fromEntries(
    Object.entries(topics).map(([topic, list]) => [topic, [...list].sort((a, b) => a - b)]),
  )
}
