/**
 * Sends tombstones to the partitions that have their keys' values. Clients hash keys in different
 * ways, and adding partitions moves keys, so only the records tell where that is.
 */
import { deferred } from '../../base/deferred.ts'
import { durationText } from '../../base/duration.ts'
import { joinSome } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { KeyIndex } from '../../base/key-index.ts'
import { readCleanupPolicy } from '../../client/admin/configs.ts'
import { Cluster } from '../../client/cluster.ts'
import type { TopicIdentity } from '../../client/deleted-topic.ts'
import { findKeyPartition } from '../../client/producer/key-partition.ts'
import { readOffsets, readRange } from '../../client/read-committed.ts'
import { within } from '../../client/within.ts'
import { findKeyValues } from '../../inspect/messages/key-values.ts'
import { ignoreKafkaError, KafkaError } from '../../protocol/errors.ts'

export const lookupMsMax = 5000
/** The console producer's 1.5 seconds are too short for a large fetch from a busy broker. */
const requestTimeoutMs = 30_000

/** Called when a lookup reaches its limit. It then reads on, at most until the result resolves. */
export type ReadOn = () => Promise<void>

interface Topic extends TopicIdentity {
  readonly partitionCount: number
}

/** Where a key has a value. */
export interface KeyValues {
  /** In ascending order. A Streams changelog may have one key in several. */
  readonly partitions: readonly number[]
  /** Why there may be others. Null if the partitioner's partition is among them. */
  readonly failure: KafkaError | null
}

export interface TombstoneRoute {
  /** Null leaves the choice to the partitioner. */
  readonly partition: number | null
  /** Call this after the write. It waits for the rest of the lookup. */
  report(writtenTo: number): Promise<{ readonly problem: string | null }>
}

/** For a single tombstone. Null if `KeyLookup.start` has no lookup for it. */
export async function routeTombstone(
  client: Cluster,
  { key, ...topic }: Topic & { readonly key: Uint8Array },
): Promise<TombstoneRoute | null> {
  const keys = new KeyIndex()
  keys.add(key)
  const lookup = await KeyLookup.start(client, topic, keys)
  if (lookup === null) return null
  return {
    partition: lookup.findRoute(0),
    async report(writtenTo) {
      await lookup.ended
      const { partitions, failure } = lookup.findValues(0)
      const kept = { partitions: partitions.filter((other) => other !== writtenTo), failure }
      const problem = describeMiss(topic.topic, writtenTo, kept)
      return { problem: problem === null || lookup.isCompacted ? problem : ifCompacted(problem) }
    },
  }
}

/** A clause that says where a single tombstone's key keeps a value, or that this is unknown. */
export function describeMiss(topic: string, writtenTo: number, kept: KeyValues): string | null {
  const { partitions, failure } = kept
  const faults = [
    partitions.length > 0 && `its key keeps a value in ${namePartitions(partitions)}`,
    failure !== null &&
      `its key may have a value in another partition, because ${describeFailure(failure)}`,
  ].filter(Boolean)
  const place = `the tombstone went to partition ${writtenTo} of ${topic}`
  return faults.length === 0 ? null : `${place}, but ${faults.join(', and ')}`
}

/** A tombstone only deletes its key in a compacted topic. */
export const ifCompacted = (problem: string): string =>
  `${problem} (this only matters if the topic is compacted)`

export const namePartitions = (partitions: readonly number[]): string =>
  `partition${partitions.length > 1 ? 's' : ''} ${joinSome(partitions.map(String))}`

export const describeFailure = ({ message }: KafkaError): string =>
  `the lookup didn't finish: ${message.replace(/\.$/, '')}`

/** What has been found of a key so far. */
interface Places {
  /** The partitioner's partition. */
  readonly usual: number | null
  readonly current: number[]
  /** The partitions with a deleted value that compaction hasn't removed yet. */
  readonly older: number[]
}

const hasUsualValue = ({ usual, current }: Places): boolean =>
  usual !== null && current.includes(usual)

const isDenial = (error: KafkaError | null): boolean =>
  error?.error === 'TOPIC_AUTHORIZATION_FAILED'

/** Returns the error if the lookup has run out of time. */
async function runLookup(
  { settings }: Cluster,
  read: (cluster: Cluster) => Promise<void>,
  readOn: ReadOn | undefined,
): Promise<KafkaError | null> {
  const limits = readOn && {
    requestTimeoutMs: Math.max(settings.requestTimeoutMs, requestTimeoutMs),
  }
  // The write mustn't wait behind a late fetch, and closing this client ends the lookup.
  const cluster = new Cluster({ ...settings, ...limits, isReadOnly: true, warn: () => {} })
  try {
    const reading = read(cluster).then(() => true)
    const { ended } = await within(settings.host.clock, lookupMsMax, reading)
    if (ended || (readOn && (await Promise.race([reading, readOn()])))) return null
    return new KafkaError('REQUEST_TIMED_OUT', `it took over ${durationText(lookupMsMax)}`)
  } finally {
    cluster.close()
  }
}

/**
 * Whether the topic has values, and all their keys begin with a zero byte, as those with a schema
 * do. A deleted value counts until compaction removes it. False for a user who may not read it.
 *
 * `KeyLookup` can't tell: it runs before the write, which may add plain keys, and it skips topics
 * with one partition, and batches without the key.
 */
export async function hasOnlyEncodedKeys(
  client: Cluster,
  { topic, topicId, partitionCount }: Topic,
  readOn: ReadOn,
): Promise<boolean | KafkaError> {
  let [hasValue, hasPlainKey] = [false, false]
  const read = async (cluster: Cluster) => {
    const all = { topic, partitions: listPartitions(partitionCount) }
    const starts = await readOffsets(cluster, all, 'earliest')
    for (const [partition, end] of await readOffsets(cluster, all, 'latest')) {
      const range = { topic, topicId, partition, start: starts.get(partition)!, end }
      await readRange(cluster, range, ({ cursor }) => {
        const { bytes, keyStart, keyEnd, valueStart } = cursor
        if (keyStart < 0 || valueStart < 0) return true
        hasValue = true
        hasPlainKey = keyStart === keyEnd || bytes[keyStart] !== 0
        return !hasPlainKey
      })
      if (hasPlainKey) return
    }
  }
  try {
    return (await runLookup(client, read, readOn)) ?? (hasValue && !hasPlainKey)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return isDenial(error) ? false : error
  }
}

const listPartitions = (length: number): number[] => Array.from({ length }, (_, at) => at)

/** Reads each partition once for all keys, the partitioner's partitions first. */
export class KeyLookup {
  readonly ended: Promise<void>
  /** Null if it's unknown. A user may be allowed to read a topic, but not its configs. */
  isCompacted: boolean | null = null
  /** By the numbers of the keys. */
  readonly #places: readonly Places[]
  /** Resolves if every key has a value in the partitioner's partition. */
  readonly #foundUsual = deferred<void>()
  #failure: KafkaError | null = null

  /**
   * Resolves once the routes are known. Null if the topic has one partition or isn't compacted, and
   * for a user who may not read it.
   */
  static async start(
    client: Cluster,
    topic: Topic,
    keys: KeyIndex,
    readOn?: ReadOn,
  ): Promise<KeyLookup | null> {
    if (topic.partitionCount < 2) return null
    const lookup = new KeyLookup(client, topic, keys, readOn)
    await Promise.race([lookup.#foundUsual.promise, lookup.ended])
    return lookup.isCompacted !== false && !isDenial(lookup.#failure) ? lookup : null
  }

  private constructor(client: Cluster, topic: Topic, index: KeyIndex, readOn?: ReadOn) {
    const { settings } = client
    this.#places = index.keys.map((key) => ({
      usual: findKeyPartition(settings.partitioning, topic.partitionCount, key),
      current: [],
      older: [],
    }))
    const readTopic = (cluster: Cluster) =>
      this.#readTopic(cluster, topic, (partitions) => {
        // A broker that is down mustn't hide the values that the others have.
        const byLeader = groupBy(partitions, (at) => client.leaderOf(topic.topic, at)?.id)
        const reads = [...byLeader.values()].map((some) =>
          this.#readPartitions(cluster, { ...topic, partitions: some, keys: index }),
        )
        return Promise.all(reads)
      })
    // The other partitions aren't worth a longer wait once the routes are known.
    const readOnForRoutes = async () => {
      if (!this.#places.every(hasUsualValue))
        await Promise.race([readOn!(), this.#foundUsual.promise])
    }
    this.ended = runLookup(client, readTopic, readOn && readOnForRoutes).then((failure) => {
      this.#failure ??= failure
    })
  }

  /** The partition for a key's records. Null leaves the choice to the partitioner. */
  findRoute(key: number, { getsValue } = { getsValue: false }): number | null {
    const places = this.#places[key]!
    if (hasUsualValue(places)) return places.usual
    // Compaction may need a second tombstone. An earlier one may have missed, so only values count.
    const found = places.current.length > 0 || getsValue ? places.current : places.older
    return this.#failure === null && found.length === 1 ? found[0]! : null
  }

  /** Call this once the lookup has ended. */
  findValues(key: number): KeyValues {
    const places = this.#places[key]!
    const partitions = places.current.toSorted((a, b) => a - b)
    return { partitions, failure: hasUsualValue(places) ? null : this.#failure }
  }

  async #readTopic(
    cluster: Cluster,
    { topic, partitionCount }: Topic,
    read: (partitions: number[]) => Promise<unknown>,
  ): Promise<void> {
    this.isCompacted = (await readPolicy(cluster, topic))?.includes('compact') ?? null
    if (this.isCompacted === false) return
    const usual = new Set(this.#places.flatMap((places) => places.usual ?? []))
    await read([...usual])
    if (this.#places.every(hasUsualValue)) this.#foundUsual.resolve()
    const all = listPartitions(partitionCount)
    if (this.#failure === null) await read(all.filter((other) => !usual.has(other)))
  }

  async #readPartitions(
    cluster: Cluster,
    wanted: Parameters<typeof findKeyValues>[1],
  ): Promise<void> {
    try {
      await findKeyValues(cluster, wanted, (key, partition, isCurrent) => {
        // The index may have got more keys since the start.
        this.#places[key]?.[isCurrent ? 'current' : 'older'].push(partition)
      })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#failure ??= error
    }
  }
}

async function readPolicy(cluster: Cluster, name: string): Promise<string | undefined> {
  return (await readCleanupPolicy(cluster, name).catch(ignoreKafkaError)) || undefined
}
