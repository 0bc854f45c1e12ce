/**
 * Sends a single tombstone to the partition that has its key's value. Clients hash keys in
 * different ways, and adding partitions moves keys, so only the records tell where that is.
 */
import { durationText } from '../../base/duration.ts'
import { joinSome } from '../../base/format.ts'
import { describeConfigs } from '../../client/admin/configs.ts'
import { Cluster } from '../../client/cluster.ts'
import type { TopicIdentity } from '../../client/deleted-topic.ts'
import { findKeyPartition } from '../../client/producer/key-partition.ts'
import { within } from '../../client/within.ts'
import { findKeyValues } from '../../inspect/messages/key-values.ts'
import { KafkaError } from '../../protocol/errors.ts'

const lookupMsMax = 5000

export interface Tombstone extends TopicIdentity {
  readonly partitionCount: number
  readonly key: Uint8Array
}

export interface TombstoneRoute {
  /** Null leaves the choice to the partitioner. */
  readonly partition: number | null
  /** Call this after the write. It waits for the rest of the lookup. */
  report(writtenTo: number): Promise<TombstoneReport>
}

export interface TombstoneReport {
  /** A clause that says where the key keeps a value, or that this is unknown. */
  readonly problem: string | null
  /** The partitions that keep a value. A Streams changelog may have one key in several. */
  readonly keptIn: readonly number[]
  /** Whether the whole topic was read, and had no value for the key. */
  readonly isAbsent: boolean
}

/** Null if the topic has one partition or isn't compacted, and for a user who may only write. */
export async function routeTombstone(
  client: Cluster,
  tombstone: Tombstone,
): Promise<TombstoneRoute | null> {
  const { topic, partitionCount, key } = tombstone
  if (partitionCount < 2) return null
  const usual = findKeyPartition(client.settings.partitioning, partitionCount, key)
  const lookup = new Lookup(client, tombstone, usual)
  await Promise.race([lookup.foundUsual, lookup.failure])
  const { found } = lookup
  const isUsual = usual !== null && found.includes(usual)
  const failure = isUsual ? null : await lookup.failure
  const isWriteOnly = lookup.isCompacted === null && failure?.error === 'TOPIC_AUTHORIZATION_FAILED'
  if (lookup.isCompacted === false || isWriteOnly) return null
  return {
    partition: isUsual ? usual : failure === null && found.length === 1 ? found[0]! : null,
    async report(writtenTo) {
      await lookup.failure
      const keptIn = found.filter((partition) => partition !== writtenTo).sort((a, b) => a - b)
      const kept = `partition${keptIn.length > 1 ? 's' : ''} ${joinSome(keptIn.map(String))}`
      const faults = [
        keptIn.length > 0 && `its key keeps a value in ${kept}`,
        failure !== null &&
          `its key may have a value in another partition, because the lookup didn't finish: ${failure.message.replace(/\.$/, '')}`,
      ].filter(Boolean)
      const place = `the tombstone went to partition ${writtenTo} of ${topic}`
      const problem = faults.length === 0 ? null : `${place}, but ${faults.join(', and ')}`
      return { problem, keptIn, isAbsent: failure === null && found.length === 0 }
    },
  }
}

/** Reads the partitioner's partition first, and then the others. */
class Lookup {
  /** Null while that's unknown. A user may be allowed to read a topic, but not its configs. */
  isCompacted: boolean | null = null
  /** The partitions with a value, so far. */
  readonly found: number[] = []
  /** Resolves if the partitioner's partition has a value. */
  readonly foundUsual: Promise<void>
  /** Resolves at the end of the lookup, with null if it's complete. */
  readonly failure: Promise<KafkaError | null>
  #onUsual = () => {}

  constructor({ settings }: Cluster, tombstone: Tombstone, usual: number | null) {
    this.foundUsual = new Promise((resolve) => {
      this.#onUsual = resolve
    })
    // The write mustn't wait behind a late fetch, and closing this client ends the lookup.
    const cluster = new Cluster({ ...settings, isReadOnly: true, warn: () => {} })
    const late = new KafkaError('REQUEST_TIMED_OUT', `it took over ${durationText(lookupMsMax)}`)
    this.failure = within(settings.host.clock, lookupMsMax, this.#read(cluster, tombstone, usual))
      .then(
        ({ ended }) => (ended ? null : late),
        (error) => {
          if (error instanceof KafkaError) return error
          throw error
        },
      )
      .finally(() => cluster.close())
  }

  async #read(cluster: Cluster, tombstone: Tombstone, usual: number | null): Promise<void> {
    const resource = { type: 'topic', name: tombstone.topic } as const
    const configs = await describeConfigs(cluster, [resource], { names: ['cleanup.policy'] })
    const result = configs.get(resource)
    const policy = result?.ok && result.value.find(({ name }) => name === 'cleanup.policy')?.value
    if (policy) this.isCompacted = policy.includes('compact')
    if (this.isCompacted === false) return
    const read = (partitions: number[]) =>
      findKeyValues(cluster, { ...tombstone, partitions }, (at) => this.found.push(at))
    if (usual !== null) await read([usual])
    if (this.found.length > 0) this.#onUsual()
    const all = Array.from({ length: tombstone.partitionCount }, (_, partition) => partition)
    await read(all.filter((partition) => partition !== usual))
  }
}
