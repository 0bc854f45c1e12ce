/**
 * The topology of a Kafka Streams application (KIP-1071), as its members send it. A subtopology is
 * a part whose processors are connected without a topic between them.
 */
import type { streamsGroupTopology } from '../../protocol/records/streams-group.ts'
import type { ValueOf } from '../../protocol/schema.ts'

export type Topology = ValueOf<typeof streamsGroupTopology.value>
export type Subtopology = Topology['subtopologies'][number]
export type TopicInfo = Subtopology['repartitionSourceTopics'][number]

const namesOf = (topics: readonly { name: string }[]): string[] => topics.map(({ name }) => name)

/** The topics that the tasks of a subtopology read. */
export const inputsOf = (subtopology: Subtopology): string[] => [
  ...subtopology.sourceTopics,
  ...namesOf(subtopology.repartitionSourceTopics),
]

/** All topics that must exist before the application can run. */
export function requiredTopics({ subtopologies }: Topology): Set<string> {
  return new Set(
    subtopologies.flatMap((each) => [...inputsOf(each), ...namesOf(each.stateChangelogTopics)]),
  )
}

type TopicLists = {
  readonly [K in 'sourceTopics' | 'repartitionSinkTopics']: readonly string[]
} & {
  readonly [K in 'repartitionSourceTopics' | 'stateChangelogTopics']: readonly { name: string }[]
}

/** All topics that a topology names, as a member has sent it or as it is described. */
export function namedTopics(topology: { subtopologies: readonly TopicLists[] }): Set<string> {
  return new Set(
    topology.subtopologies.flatMap((each) => [
      ...each.sourceTopics,
      ...each.repartitionSinkTopics,
      ...namesOf(each.repartitionSourceTopics),
      ...namesOf(each.stateChangelogTopics),
    ]),
  )
}

export const subtopologyReading = (
  { subtopologies }: Topology,
  topic: string,
): Subtopology | undefined => subtopologies.find((each) => inputsOf(each).includes(topic))

/** The order of the subtopologies does not count. */
export function sameTopology(a: Topology, b: Topology): boolean {
  return a.epoch === b.epoch && canonical(a) === canonical(b)
}

const canonical = ({ subtopologies }: Topology): string =>
  JSON.stringify([...subtopologies].sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1)))
