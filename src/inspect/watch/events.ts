/**
 * Notices changes in a cluster: new leaders, started and stopped brokers, and replicas that join or
 * leave the ISR.
 */

import { plural } from '../../base/format.ts'
import type { PartitionMetadata, TopicMetadata } from '../../client/metadata-cache.ts'
import type { BrokerState, ClusterEvent } from '../types.ts'
import { isInternalTopic } from './topic-samples.ts'

const eventsMax = 200

const stateTexts = {
  running: 'is running again',
  paused: 'is paused',
  stopped: 'is stopped',
  unreachable: 'is unreachable',
} as const satisfies Record<BrokerState, string>

/** The number of changed partitions for each broker. */
type Counts = Map<number, number>

export class Events {
  #events: readonly ClusterEvent[] = []
  readonly #states = new Map<number, BrokerState>()
  #controllerId: number | null | undefined

  /** The newest event comes first. Returns the same array until there is a new event. */
  get latest(): readonly ClusterEvent[] {
    return this.#events
  }

  #note(at: number, kind: ClusterEvent['kind'], text: string): void {
    this.#events = [{ at, kind, text }, ...this.#events].slice(0, eventsMax)
  }

  brokers(at: number, brokers: readonly { readonly id: number; readonly state: BrokerState }[]) {
    for (const { id, state } of brokers) {
      const before = this.#states.get(id)
      this.#states.set(id, state)
      if (before === undefined || before === state) continue
      // The process exists, but does not answer yet.
      const isStarting = before === 'stopped' && state === 'unreachable'
      this.#note(at, 'broker', `broker ${id} ${isStarting ? 'is starting' : stateTexts[state]}`)
    }
  }

  controller(at: number, id: number | null): void {
    const before = this.#controllerId
    if (id !== null) this.#controllerId = id
    if (id === null || before === undefined || before === null || before === id) return
    this.#note(at, 'controller', `broker ${id} took over as controller from broker ${before}`)
  }

  /** Compares the metadata of all topics with the previous metadata. */
  topics(
    at: number,
    before: ReadonlyMap<string, TopicMetadata>,
    after: ReadonlyMap<string, TopicMetadata>,
  ): void {
    const [own, internal] = [newChanges(), newChanges()]
    for (const [name, metadata] of after) {
      const { topicId, partitions } = metadata
      const { moves, lost, gained } = isInternalTopic(metadata) ? internal : own
      const known = before.get(name)
      if (known === undefined) this.#note(at, 'topic', `topic ${name} was created`)
      if (known === undefined || known.topicId !== topicId) continue
      for (const [index, partition] of partitions.entries()) {
        const old = known.partitions[index]
        if (old === undefined) continue
        compareLeaders(old, partition, moves)
        compareIsr(old, partition, { lost, gained })
      }
    }
    for (const name of before.keys()) {
      if (!after.has(name)) this.#note(at, 'topic', `topic ${name} was deleted`)
    }
    for (const [id, count, what] of named(own.lost, internal.lost)) {
      this.#note(at, 'in-sync', `broker ${id} fell out of sync on ${plural(count, what)}`)
    }
    for (const [id, count, what] of named(own.gained, internal.gained)) {
      this.#note(at, 'in-sync', `broker ${id} is back in sync on ${plural(count, what)}`)
    }
    for (const [from, targets, what] of named(own.moves, internal.moves)) {
      this.#note(at, 'leaders', movesText(from, targets, what))
    }
  }
}

interface Changes {
  /** For each old leader, the number of partitions by new leader. */
  readonly moves: Map<number, Counts>
  readonly lost: Counts
  readonly gained: Counts
}

const newChanges = (): Changes => ({ moves: new Map(), lost: new Map(), gained: new Map() })

/** Internal topics only count where no other topic has changed, as in the rest of the console. */
const named = <Value>(own: ReadonlyMap<number, Value>, internal: ReadonlyMap<number, Value>) => [
  ...[...own].map(([id, value]) => [id, value, 'partition'] as const),
  ...[...internal].flatMap(([id, value]) =>
    own.has(id) ? [] : [[id, value, 'internal partition'] as const],
  ),
]

const nobody = -1

function compareLeaders(
  before: PartitionMetadata,
  { leaderId }: PartitionMetadata,
  moves: Map<number, Counts>,
): void {
  if (before.leaderId === leaderId) return
  const targets = moves.get(before.leaderId) ?? new Map<number, number>()
  moves.set(before.leaderId, targets)
  add(targets, leaderId)
}

function compareIsr(
  before: PartitionMetadata,
  { isr }: PartitionMetadata,
  { lost, gained }: Pick<Changes, 'lost' | 'gained'>,
): void {
  if (before.isr === isr) return
  for (const id of before.isr) if (!isr.includes(id)) add(lost, id)
  for (const id of isr) if (!before.isr.includes(id)) add(gained, id)
}

const add = (counts: Counts, id: number) => void counts.set(id, (counts.get(id) ?? 0) + 1)

function movesText(from: number, targets: Counts, what: string): string {
  const taken = [...targets]
    .filter(([id]) => id !== nobody)
    .sort(([a], [b]) => a - b)
    .map(([id, count]) => `broker ${id} leads ${plural(count, what)}`)
  const lead = from === nobody ? '' : `, taking over from broker ${from}`
  const lost = targets.get(nobody)
  return [
    ...(taken.length === 0 ? [] : [`${taken.join(', ')}${lead}`]),
    ...(lost === undefined ? [] : [`${plural(lost, what)} of broker ${from} went offline`]),
  ].join('; ')
}
