/** Views of clusters that do not exist, for tests of what draws them. */

import type {
  BrokerView,
  GroupPartitionView,
  GroupView,
  PartitionView,
  TopicView,
} from '../../src/inspect/types.ts'
import type { Watched } from '../../src/ui/server/updates.ts'

const steps = 60

export interface Sample {
  readonly brokers?: number
  readonly topics: readonly { readonly name: string; readonly partitions: number }[]
  /** Each group reads the topic at its place in the list. */
  readonly groups?: readonly string[]
}

/** A smooth curve between 0 and 1 that differs for each seed. */
const curve = (seed: number): number[] =>
  Array.from(
    { length: steps },
    (_, at) => 0.5 + 0.4 * Math.sin(at / 9 + seed) * Math.cos(at / 4 - seed),
  )

export function sampleViews({ brokers = 3, topics, groups = [] }: Sample): Watched {
  const replicasOf = (partition: number) =>
    [0, 1, 2].slice(0, brokers).map((shift) => ((partition + shift) % brokers) + 1)
  const partitionsOf = (count: number) =>
    Array.from({ length: count }, (_, partition): PartitionView => {
      const replicas = replicasOf(partition)
      return {
        partition,
        leader: replicas[0]!,
        leaderEpoch: 1,
        replicas,
        isr: replicas,
        start: 0n,
        end: BigInt(100_000 + partition * 977),
        bytes: BigInt(12_000_000 + partition * 97_000),
        recordsPerSecond: 120,
        lagOfReplicas: [],
      }
    })
  const topicViews = topics.map(({ name, partitions }, index): TopicView => {
    const rates = curve(index).map((value) => value * 900)
    return {
      name,
      topicId: `id-of-${name}`,
      isInternal: name.startsWith('__'),
      partitions,
      replicationFactor: Math.min(3, brokers),
      records: partitionsOf(partitions).reduce((sum, { end }) => sum + end!, 0n),
      bytes: BigInt(partitions) * 36_000_000n,
      recordsPerSecond: rates.at(-1)!,
      rates,
      underReplicated: 0,
      offline: 0,
      groups: groups[index] === undefined ? [] : [groups[index]],
    }
  })
  const groupViews = groups.map((id, index): GroupView => {
    const lags = curve(index + 2).map((value, at) => Math.round(value * 4000 + at * 60))
    return {
      id,
      type: 'consumer',
      state: index % 3 === 2 ? 'Empty' : 'Stable',
      members: index % 3 === 2 ? 0 : 2,
      topics: [topics[index]!.name],
      lag: BigInt(lags.at(-1)!),
      timeLagMs: lags.at(-1)! * 12,
      trend: index % 2 === 0 ? 'growing' : 'draining',
      drainedInMs: index % 2 === 0 ? null : 94_000,
      lags,
    }
  })
  const brokerViews = Array.from({ length: brokers }, (_, index): BrokerView => {
    const all = topics.flatMap(({ partitions }) => partitionsOf(partitions))
    return {
      id: index + 1,
      host: '127.0.0.1',
      port: 9092 + index,
      rack: null,
      state: 'running',
      isController: index === 0,
      leads: all.filter(({ leader }) => leader === index + 1).length,
      replicas: all.filter(({ replicas }) => replicas.includes(index + 1)).length,
      behind: 0,
      bytes: 1_250_000_000n,
      canSignal: true,
    }
  })
  return {
    view: {
      at: Date.now(),
      isSilent: false,
      clusterId: 'MkU3OEVBNTcwNTJENDM2Qg',
      name: 'local',
      controllerId: 1,
      isLocal: true,
      brokers: brokerViews,
      topics: topicViews,
      groups: groupViews,
      findings: [],
      problems: [],
      events: [],
      stepMs: 5000,
    },
    topic(name) {
      const topic = topics.find((each) => each.name === name)
      return topic === undefined ? null : { name, partitions: partitionsOf(topic.partitions) }
    },
    listGroupsOf: (topic) => groupViews.filter(({ topics }) => topics.includes(topic)),
    group(id) {
      const index = groups.indexOf(id)
      if (index < 0) return null
      const { members, lag } = groupViews[index]!
      const memberOf = (partition: number) =>
        members === 0 ? null : `member-${partition % members}`
      const read = partitionsOf(topics[index]!.partitions).map(
        ({ partition, start, end }): GroupPartitionView => ({
          topic: topics[index]!.name,
          partition,
          committed: end! - (partition === 0 ? lag! : 0n),
          start,
          end,
          lag: partition === 0 ? lag : 0n,
          timeLagMs: partition === 0 ? 84_000 : 0,
          written: 120,
          read: 80,
          trend: 'growing',
          drainedInMs: null,
          memberId: memberOf(partition),
          clientId: memberOf(partition),
        }),
      )
      return {
        id,
        assignor: 'uniform',
        coordinator: 2,
        churn: null,
        members: Array.from({ length: members }, (_, member) => ({
          id: `member-${member}`,
          instanceId: null,
          clientId: `billing-worker-${member}`,
          host: '/127.0.0.1',
          assigned: read.filter(({ memberId }) => memberId === `member-${member}`),
        })),
        partitions: read,
      }
    },
  }
}
