/**
 * Tells which records belong to aborted transactions, for views that also show uncommitted records.
 * Only a `read_committed` fetch lists aborted transactions, so this reads the batches again.
 */
import type { Cluster } from '../../client/cluster.ts'
import type { IdentifiedPartition } from '../../client/committed.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { TopicReader } from '../../client/topic-reader.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isHidden } from './scan.ts'
import type { MessageView } from './types.ts'

type Range = { readonly first: bigint; readonly last: bigint }

/** The aborted offsets from `first` to `last`. Only a window that couldn't be read expires. */
type Window = Range & { readonly aborted: readonly Range[]; readonly expiresAt: number }

const windowBytes = 256 * 1024
/** A search for the newest records goes backwards, so a window starts at a multiple of this. */
const windowStep = 64n
/** How long to assume that a transaction is still open before asking again. */
const openMs = 500

type Outcome = 'committed' | 'aborted' | 'unknown'

/** For a record that was written in a transaction. */
export function markOutcome(view: MessageView, outcome: Outcome): MessageView {
  if (outcome === 'committed') return view
  return outcome === 'aborted' ? { ...view, isAborted: true } : { ...view, isUnstable: true }
}

export class AbortedRecords {
  readonly #cluster: Cluster
  readonly #windows = new Map<string, Window>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  async includes(at: IdentifiedPartition, offset: bigint): Promise<boolean> {
    return (await this.findOutcome(at, offset)) === 'aborted'
  }

  /** `unknown` while the record's transaction or an earlier one is open, or if the fetch fails. */
  async findOutcome(
    { topic, topicId, partition }: IdentifiedPartition,
    offset: bigint,
  ): Promise<Outcome> {
    const at = { topic, partition, topicId: topicId ?? this.#cluster.cache.idOf(topic) }
    const key = `${at.topicId} ${keyOf(at)}`
    const { clock } = this.#cluster.settings.host
    const has = ({ first, last }: Range) => first <= offset && offset <= last
    let window = this.#windows.get(key)
    if (window === undefined || !has(window) || window.expiresAt < clock.monotonic()) {
      window = await this.#read(at, offset - (offset % windowStep))
      if (window === undefined || !has(window)) window = await this.#read(at, offset)
      window ??= {
        first: offset,
        last: 2n ** 63n,
        aborted: [],
        expiresAt: clock.monotonic() + openMs,
      }
      this.#windows.set(key, window)
    }
    if (Number.isFinite(window.expiresAt)) return 'unknown'
    return window.aborted.some(has) ? 'aborted' : 'committed'
  }

  async #read(
    { topic, topicId = null, partition }: IdentifiedPartition,
    first: bigint,
  ): Promise<Window | undefined> {
    if (topicId !== null && !this.#cluster.cache.lists(topic, topicId)) return undefined
    const reader = new TopicReader(this.#cluster, topic, { topicId, isCommittedOnly: true })
    try {
      const answer = (
        await reader.fetch([{ partition, offset: first, bytesMax: windowBytes }])
      ).get(partition)
      if (answer === undefined || answer === 'moved') return undefined
      const { bytes } = answer
      const cursor = new RecordCursor()
      const aborted: Range[] = []
      let last: bigint | null = null
      for (const start of layout.batches(bytes)) {
        if (layout.magicOf(bytes, start) < 2) continue
        last = layout.lastOffsetOf(bytes, start)
        if (isHidden(bytes, start, { lastOffset: last, aborted: answer.aborted, cursor })) {
          aborted.push({ first: layout.baseOffsetOf(bytes, start), last })
        }
      }
      return last === null
        ? undefined
        : { first, last, aborted, expiresAt: Number.POSITIVE_INFINITY }
    } catch (error) {
      if (error instanceof KafkaError) return undefined
      throw error
    }
  }
}
