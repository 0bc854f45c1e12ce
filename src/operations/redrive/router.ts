/** Decides where each dead letter goes, or why it stays. */

import { UserError } from '../../base/user-error.ts'
import type { Cluster } from '../../client/cluster.ts'
import { findKeyPartition } from '../../client/producer/key-partition.ts'
import { findHeaderText } from '../../inspect/messages/dead-letter-formats.ts'
import { encodeBatch } from '../../protocol/batch/encode.ts'
import { headerSize } from '../../protocol/batch/layout.ts'
import { topicNameLengthMax } from '../../protocol/names.ts'
import { CurrentValues } from './current-values.ts'
import {
  type Content,
  countRedrives,
  type Letter,
  measureContent,
  restoreRecord,
} from './letters.ts'
import { findLack } from './originals.ts'
import { findTarget, type Target } from './targets.ts'

export type Routing = {
  /** The target of all records. */
  readonly sendTo?: string | undefined
  /** The header that names each record's target. */
  readonly topicHeader?: string | undefined
  /** A record that has been sent back this often is skipped. */
  readonly maxAttempts: number
  readonly isDryRun: boolean
}

export type Shipment = {
  readonly letter: Letter
  readonly target: Target
  readonly partition: number
  readonly record: Content
  /** An upper bound for the size of a batch with only this record, without compression. */
  readonly bytes: number
}

export type Refusal = {
  readonly kind:
    | 'no-origin'
    | 'bad-target'
    | 'original-gone'
    | 'no-key'
    | 'newer-value'
    | 'too-large'
    | 'undecoded'
  readonly message: string
}

export type Route = Shipment | Refusal | 'exhausted'

/** More names than this mean that the header holds something else. */
const targetsMax = 1000
const streamsInternalTopic =
  /-(repartition|changelog|subscription-(registration|response)-.*topic)$/

export function findTargetName(letter: Letter, { sendTo, topicHeader }: Routing): string | null {
  if (sendTo !== undefined) return sendTo
  const name =
    topicHeader === undefined
      ? letter.failure?.origin?.topic
      : findHeaderText(letter.headers, topicHeader)
  // What is cut here is still too long to be valid.
  return name?.slice(0, topicNameLengthMax + 1) ?? null
}

export class Router {
  readonly #cluster: Cluster
  readonly #routing: Routing
  readonly #collectKeys: (target: string) => Promise<ReadonlySet<string>>
  readonly #targets = new Map<string, Target | string>()
  readonly #values = new Map<string, CurrentValues>()

  /** `collectKeys` returns the keys of all letters that the run may send to a compacted topic. */
  constructor(
    cluster: Cluster,
    routing: Routing,
    collectKeys: (target: string) => Promise<ReadonlySet<string>>,
  ) {
    this.#cluster = cluster
    this.#routing = routing
    this.#collectKeys = collectKeys
  }

  /** Compacted targets are read up to their current end, so send the records right afterwards. */
  async route(letters: readonly Letter[]): Promise<Route[]> {
    const names = letters.map((letter) => findTargetName(letter, this.#routing))
    for (const name of new Set(names)) if (name !== null) await this.#prepare(name)
    return letters.map((letter, index) => this.#decide(letter, names[index]!))
  }

  async #prepare(name: string): Promise<void> {
    if (!this.#targets.has(name)) {
      if (this.#targets.size === targetsMax) {
        throw new UserError(`the dead letters name more than ${targetsMax} different topics`)
      }
      const target = await findTarget(this.#cluster, name)
      this.#targets.set(name, target)
      if (typeof target !== 'string' && target.isCompacted) {
        const keys = await this.#collectKeys(name)
        this.#values.set(name, new CurrentValues(this.#cluster, target, keys))
      }
    }
    await this.#values.get(name)?.catchUp()
  }

  #decide(letter: Letter, name: string | null): Route {
    const { sendTo, topicHeader, maxAttempts, isDryRun } = this.#routing
    const refuse = (kind: Refusal['kind'], message: string) => ({ kind, message })
    if (countRedrives(letter) >= maxAttempts) return 'exhausted'
    if (name === null) return refuse('no-origin', 'no header names the original topic')
    const target = this.#targets.get(name)!
    if (typeof target === 'string') return refuse('bad-target', target)
    if (name === letter.topic)
      return refuse('bad-target', `${name} is the dead-letter topic itself`)
    const isFromStreams = letter.failure?.format.framework === 'Kafka Streams'
    if (sendTo === undefined && isFromStreams && streamsInternalTopic.test(name)) {
      return refuse('bad-target', `${name} is an internal topic of Kafka Streams`)
    }
    // Somebody else may run a dry run, so it only warns.
    if (target.isWriteDenied && !isDryRun) return refuse('bad-target', `you need WRITE on ${name}`)
    const lack = findLack(letter)
    if (lack === 'record') {
      const { topic } = letter.failure!.origin!
      return refuse(
        'original-gone',
        `the value wasn't copied, and ${topic} no longer has the original`,
      )
    }
    if (lack === 'bytes') {
      return refuse(
        'original-gone',
        "Spring's JsonSerializer seems to have written the key or value as Base64, and the original is gone",
      )
    }
    if (target.isCompacted && letter.key === null) {
      return refuse('no-key', `${name} is compacted and requires a key`)
    }
    const values = this.#values.get(name)
    if (values?.isDeleted(letter, sendTo === undefined || letter.failure?.origin?.topic === name)) {
      return refuse('newer-value', `${name} is compacted, and the key has been deleted from it`)
    }
    if (values?.hasNewer(letter)) {
      return refuse('newer-value', `${name} is compacted and has a newer value for the key`)
    }
    const record = restoreRecord(letter, topicHeader)
    const bytes = headerSize + measureContent(record)
    if (bytes > target.batchBytesMax && !fitsCompressed(record, target)) {
      return refuse('too-large', `the record exceeds max.message.bytes of ${name}`)
    }
    const partition =
      findOriginalPartition(letter, target) ??
      (letter.key &&
        findKeyPartition(this.#cluster.settings.partitioning, target.partitionCount, letter.key)) ??
      letter.partition % target.partitionCount
    return { letter, target, partition, record, bytes }
  }
}

/** The original may only have fitted because its producer compressed it. */
const fitsCompressed = (record: Content, { batchBytesMax }: Target): boolean =>
  encodeBatch({ compression: 'gzip' }, [record]).length <= batchBytesMax

export function findOriginalPartition(
  { failure }: Letter,
  { topic, partitionCount }: Target,
): number | null {
  const partition = failure?.origin?.topic === topic ? failure.origin.partition : null
  return partition !== null && partition < partitionCount ? partition : null
}
