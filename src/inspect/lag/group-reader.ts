/** The first half of a sample: the groups' members and offsets, and the metadata of their topics. */
import { describeAnyGroups, type GroupTypes } from '../../client/admin/any-groups.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { type GroupOffset, groupOffsets } from '../../client/admin/group-offsets.ts'
import { type ShareOffset, shareGroupOffsets } from '../../client/admin/share-groups.ts'
import { knowTopics } from '../../client/know-topics.ts'
import { done, failed, type Result, type Results } from '../../client/result.ts'
import type { Progress } from '../../client/retry.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import type { Denials } from '../denials.ts'
import type { Deliveries } from '../groups/deliveries.ts'
import {
  type Position,
  type ProgressOptions,
  readDeliveryAnswers,
  type ShareProgress,
  shareProgressOf,
} from '../groups/positions.ts'
import type { Answers } from './answers.ts'
import type { LagSource } from './offsets.ts'
import { listSubscribed } from './uncommitted.ts'

export type Committed = Position & {
  readonly leaderEpoch: number | null
  readonly error?: KafkaError
}

export type Group = {
  readonly group: string
  /** `Dead` if the group doesn't exist, and `Unknown` if it couldn't be described. */
  readonly state: string
  readonly type: string | null
  readonly description: GroupDescription | null
  /** Why the group's partitions are unknown. GROUP_ID_NOT_FOUND is `notFound` instead. */
  readonly error: KafkaError | null
  readonly notFound?: KafkaError
  /** Only of a share group. */
  readonly deliveries?: Deliveries | undefined
  readonly committed: readonly Committed[]
}

export type GroupSelection = Pick<ProgressOptions, 'rangesMax' | 'rangesOf'> & {
  /** Leaves out the groups that read none of these topics. */
  readonly topics?: readonly string[] | undefined
  /** Groups that were just listed as `Empty`, so that they have no members to describe. */
  readonly emptyGroups?: ReadonlySet<string> | undefined
  readonly types?: GroupTypes | undefined
}

export type GroupReaderOptions = {
  readonly describe?: typeof describeAnyGroups
  /** Replaces the requests for committed offsets. */
  readonly readCommitted?: typeof readCommitted
  /** Whether the caller keeps the metadata current. Only partitions that it lacks are looked up. */
  readonly hasMetadata?: boolean
  readonly denials: Denials
  readonly answers: Answers
}

export class GroupReader {
  readonly #source: LagSource
  readonly #options: GroupReaderOptions
  /** The types in the last sample. */
  #types: GroupTypes = new Map()
  #descriptions = new Map<string, GroupDescription | null>()
  /** The topics that have been read since the last refresh, and need no new metadata. */
  #freshTopics = new Set<string>()

  constructor(source: LagSource, options: GroupReaderOptions) {
    this.#source = source
    this.#options = options
  }

  /** Makes the next read ask again for what seldom changes. */
  refresh(): void {
    this.#freshTopics = new Set()
    this.#descriptions = new Map()
  }

  expire(topic: string): void {
    this.#freshTopics.delete(topic)
  }

  /** Afterwards, the metadata cache has the groups' topics. */
  async read(ids: readonly string[], options: GroupSelection): Promise<Group[]> {
    const { topics } = options
    const isWanted = (partitions: readonly TopicPartition[]) =>
      topics === undefined || partitions.some(({ topic }) => topics.includes(topic))
    const requested: Results<string, void> = new Map()
    const types = options.types ?? this.#types
    const readOffsets = async (some: readonly string[]) => {
      const offsets = await this.readOffsets(some)
      const lists = [...offsets.values()].flatMap((found) => (found.ok ? [found.value] : []))
      await this.#readMetadata(lists.filter(isWanted).flat(), requested)
      return offsets
    }
    // A share group has no committed offsets, and the request for them fails.
    const committing = ids.filter((id) => types.get(id)?.toLowerCase() !== 'share')
    const [described, offsets] = await Promise.all([
      this.#describe(ids, { ...options, types }),
      readOffsets(committing),
    ])
    this.#types = new Map(
      [...described].map(([id, found]) => [id, found.ok ? found.value.type : null]),
    )
    const shareIds = ids.filter((id) => this.#types.get(id) === 'share')
    const formerShareIds = ids.filter(
      (id) => !offsets.has(id) && described.get(id)!.ok && this.#types.get(id) !== 'share',
    )
    for (const [id, found] of await readOffsets(formerShareIds)) offsets.set(id, found)
    const shares = await this.#readShares(shareIds, options)
    const groups = ids.map((group): Group => {
      const [found, share] = [described.get(group)!, shares.get(group)]
      const none = { group, type: null, description: null, error: null, committed: [] }
      if (!found.ok) {
        return found.error.error === 'GROUP_ID_NOT_FOUND'
          ? { ...none, state: 'Dead', notFound: found.error }
          : { ...none, state: 'Unknown', error: found.error }
      }
      const stored = offsets.get(group)
      // Azure Event Hubs calls a group without members dead, and keeps its offsets.
      const isStopped = found.value.state === 'Dead' && stored?.ok && stored.value.length > 0
      const description = isStopped ? { ...found.value, state: 'Empty' } : found.value
      const { state, type } = description
      if (state === 'Dead') return { ...none, state, description }
      const known = { ...none, state, type, description }
      if (share?.ok) {
        const { positions, deliveries } = share.value
        const committed = positions.map((at) => ({ ...at, leaderEpoch: null }))
        return { ...known, deliveries, committed }
      }
      const committed = share ?? offsets.get(group)!
      return committed.ok
        ? { ...known, committed: committed.value }
        : { ...known, error: committed.error }
    })
    const wanted = groups.filter((group) => group.error !== null || isWanted(listTopics(group)))
    // A subscribed topic may not exist, and a live view would look it up in every round.
    const listNeeded = this.#options.hasMetadata ? listPartitions : listTopics
    await this.#readMetadata(wanted.flatMap(listNeeded), requested)
    if ([...requested.values()].every(({ ok }) => ok)) return wanted
    // With old metadata, a group could lack partitions.
    return wanted.map((group) => {
      const found = listNeeded(group).map(({ topic }) => requested.get(topic))
      const failure = found.find((result) => result?.ok === false)
      return failure === undefined ? group : { ...group, error: failure.error }
    })
  }

  /** `name` tells a sample's readings apart. */
  readOffsets(ids: readonly string[], name = 'offsets'): Promise<Results<string, Committed[]>> {
    const { denials, answers, readCommitted: request = readCommitted } = this.#options
    return denials.ask('offsets', ids, (allowed) =>
      answers.ask<string, Committed[]>(allowed, {
        name,
        send: (due, progress) => request(this.#source, due, progress),
      }),
    )
  }

  async #readShares(
    ids: readonly string[],
    options: ProgressOptions,
  ): Promise<Results<string, ShareProgress>> {
    const { cluster, timeoutMs } = this.#source
    const { answers } = this.#options
    const [stored, delivered] = await Promise.all([
      answers.ask<string, ShareOffset[]>(ids, {
        name: 'share offsets',
        send: (due, progress) =>
          shareGroupOffsets(cluster, due, { timeoutMs, keepsFailed: true, ...progress }),
      }),
      answers.askTogether(ids, {
        name: 'deliveries',
        send: (due) => readDeliveryAnswers(cluster, due, options),
      }),
    ])
    return new Map(
      [...stored].map(([id, offsets]) => {
        // The stored offsets have the lag too, as on Apache Kafka.
        const told = delivered.get(id)!
        const deliveries = told.ok ? told.value : new Map()
        return [id, offsets.ok ? done(shareProgressOf(id, offsets.value, deliveries)) : offsets]
      }),
    )
  }

  async #describe(
    ids: readonly string[],
    { emptyGroups, types = new Map() }: GroupSelection,
  ): Promise<Map<string, Result<GroupDescription>>> {
    const { cluster, timeoutMs } = this.#source
    const { describe = describeAnyGroups, denials, answers } = this.#options
    const results = new Map<string, Result<GroupDescription>>()
    for (const id of ids) {
      const known = this.#descriptions.get(id)
      if (known?.state === 'Empty' && emptyGroups?.has(id)) results.set(id, done(known))
    }
    const others = ids.filter((id) => !results.has(id))
    const described = await denials.ask('describe', others, (allowed) =>
      answers.ask<string, GroupDescription>(allowed, {
        name: 'describe',
        send: (due, progress) => describe(cluster, due, { timeoutMs, types, ...progress }),
      }),
    )
    for (const [id, result] of described) {
      results.set(id, result)
      this.#descriptions.set(id, result.ok ? result.value : null)
    }
    return results
  }

  async #readMetadata(
    of: readonly TopicPartition[],
    requested: Results<string, void>,
  ): Promise<void> {
    const { cache } = this.#source.cluster
    const { denials, answers } = this.#options
    const isKnown = ({ topic, partition }: TopicPartition) =>
      this.#options.hasMetadata
        ? cache.findPartition(topic, partition) !== undefined
        : this.#freshTopics.has(topic)
    const due = of.filter(
      (at) =>
        !isKnown(at) && !requested.has(at.topic) && denials.find('metadata', at.topic) === null,
    )
    const names = [...new Set(due.map(({ topic }) => topic))]
    const results = await answers.askTogether(names, {
      name: 'metadata',
      send: async (some) => {
        await knowTopics(
          this.#source,
          some.map((topic) => ({ topic, partition: 0 })),
        )
        for (const topic of some) this.#freshTopics.add(topic)
      },
    })
    for (const [topic, result] of results) requested.set(topic, result)
  }
}

export async function readCommitted(
  { cluster, timeoutMs }: LagSource,
  ids: readonly string[],
  { onResult, onRetry }: Progress<string, Committed[]> = {},
): Promise<Map<string, Result<Committed[]>>> {
  const results = new Map<string, Result<Committed[]>>()
  await groupOffsets(cluster, new Map(ids.map((id) => [id, null])), {
    timeoutMs,
    onRetry,
    onResult(id, found) {
      results.set(id, found.ok ? done(found.value.map(toCommitted)) : failed(found.error))
      onResult?.(id, results.get(id)!)
    },
  })
  return results
}

const toCommitted = ({ topic, partition, result }: GroupOffset): Committed =>
  result.ok
    ? { topic, partition, offset: result.value.offset, leaderEpoch: result.value.leaderEpoch }
    : { topic, partition, offset: -1n, leaderEpoch: null, error: result.error }

function listPartitions({ committed, description }: Group): TopicPartition[] {
  return [...committed, ...(description?.members ?? []).flatMap(({ assignment }) => assignment)]
}

/** One partition stands for each topic that a member only subscribes to. */
export function listTopics(group: Group): TopicPartition[] {
  const subscribed = listSubscribed(group.description?.members ?? [])
  return [...listPartitions(group), ...subscribed.map((topic) => ({ topic, partition: 0 }))]
}
