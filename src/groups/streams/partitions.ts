/** The partitions that tasks read, for the history of a group and for interactive queries. */

import { groupBy } from '../../base/group-by.ts'
import type { PartitionSet } from '../consumer/assign/assignor.ts'
import type { OwnedPartitions } from '../consumer/state.ts'
import type { Topics } from '../world.ts'
import type { EndpointPartitions } from './events.ts'
import type { StreamsGroup } from './state.ts'
import { inputsOf } from './topology.ts'

type TaskSet = PartitionSet | OwnedPartitions

/** Returns a function that lists the partitions of some tasks, sorted. */
export function partitionsOfTasks({ topology }: StreamsGroup, topics: Topics) {
  const inputs = new Map(
    topology?.subtopologies.map((each) => [each.subtopologyId, inputsOf(each)]),
  )
  return (sets: readonly TaskSet[]): { topic: string; partitions: number[] }[] => {
    const found = new Map<string, Set<number>>()
    for (const [subtopologyId, partitions] of sets.flatMap((each) => [...each])) {
      for (const topic of inputs.get(subtopologyId) ?? []) {
        // A subtopology has as many tasks as its largest topic has partitions.
        const count = topics.byName(topic)?.partitionCount ?? 0
        for (const partition of partitions.keys()) {
          if (partition < count) found.set(topic, (found.get(topic) ?? new Set()).add(partition))
        }
      }
    }
    return [...found.keys()].sort().map((topic) => ({
      topic,
      partitions: [...found.get(topic)!].sort((a, b) => a - b),
    }))
  }
}

/** The threads of a process share an endpoint. It is listed once, with the tasks of all. */
export function partitionsByEndpoint(group: StreamsGroup, topics: Topics): EndpointPartitions[] {
  const listening = [...group.members.values()].filter(({ endpoint }) => endpoint !== null)
  const byEndpoint = groupBy(listening, ({ endpoint }) => `${endpoint!.port} ${endpoint!.host}`)
  const partitionsOf = partitionsOfTasks(group, topics)
  return [...byEndpoint.values()].map((members) => ({
    userEndpoint: members[0]!.endpoint!,
    activePartitions: partitionsOf(members.map(({ assigned }) => assigned.active)),
    standbyPartitions: partitionsOf(
      members.flatMap(({ assigned }) => [assigned.standby, assigned.warmup]),
    ),
  }))
}
