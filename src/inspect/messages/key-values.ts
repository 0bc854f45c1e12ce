/** Finds the partitions in which a key currently has a value. */
import type { Cluster } from '../../client/cluster.ts'
import type { TopicIdentity } from '../../client/deleted-topic.ts'
import { readOffsets } from '../../client/read-committed.ts'
import { TopicReader } from '../../client/topic-reader.ts'
import { controlTypeOf } from '../../protocol/batch/control.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { recordKey } from '../../protocol/batch/reader.ts'
import { findNearestOffset } from './ranges.ts'
import { nextOffset } from './windows.ts'

const bytesMax = { partition: 4 * 1024 * 1024, request: 16 * 1024 * 1024 }

/**
 * Calls back for each partition whose last record with the key isn't a tombstone, once it has been
 * read to its end. Aborted records don't count, and those of open transactions do.
 */
export async function findKeyValues(
  cluster: Cluster,
  { topic, topicId, partitions, key }: TopicIdentity & { partitions: number[]; key: Uint8Array },
  onValue: (partition: number) => void,
): Promise<void> {
  const [starts, ends] = await Promise.all([
    readOffsets(cluster, { topic, partitions }, 'earliest', 'read_uncommitted'),
    readOffsets(cluster, { topic, partitions }, 'latest', 'read_uncommitted'),
  ])
  // A read_committed fetch would end at the first open transaction.
  const reader = new TopicReader(cluster, topic, { topicId, isCommittedOnly: false })
  let left = [...starts]
    .map(([partition, offset]) => ({ partition, offset, history: new KeyHistory(key) }))
    .filter(({ partition, offset }) => offset < ends.get(partition)!)
  while (left.length > 0) {
    const share = Math.ceil(Math.min(bytesMax.partition, bytesMax.request / left.length))
    const answers = await reader.fetch(left.map((at) => ({ ...at, bytesMax: share })))
    for (const at of left) {
      const { partition, offset, history } = at
      const [answer, end] = [answers.get(partition), ends.get(partition)!]
      if (answer === 'moved') {
        const nearest = await findNearestOffset(cluster, { topic, partition, offset })
        at.offset = nearest > offset ? nearest : end
      } else if (answer !== undefined && answer.bytes.length > 0) {
        history.add(answer.bytes, offset)
        at.offset = nextOffset(answer.bytes)
      } else if (answer?.isFirst) at.offset = end
      if (at.offset >= end && history.hasValue) onValue(partition)
    }
    left = left.filter(({ partition, offset }) => offset < ends.get(partition)!)
  }
}

/** The records of a key in one partition that may still turn out to be its last. */
class KeyHistory {
  readonly #key: Buffer
  readonly #cursor = new RecordCursor()
  /** `producerId` is null unless the record's transaction is open. */
  #records: { producerId: bigint | null; readonly hasValue: boolean }[] = []

  constructor(key: Uint8Array) {
    this.#key = Buffer.from(key)
  }

  get hasValue(): boolean {
    return this.#records.at(-1)?.hasValue ?? false
  }

  /** The first batch may begin before `from`. */
  add(batches: Uint8Array, from: bigint): void {
    for (const at of layout.batches(batches)) {
      const isTransactional =
        layout.magicOf(batches, at) >= 2 && layout.isTransactional(batches, at)
      const producerId = isTransactional ? layout.producerIdOf(batches, at) : null
      const cursor = this.#cursor.open(batches, at)
      if (isTransactional && layout.isControl(batches, at)) {
        if (cursor.next()) this.#endTransaction(producerId!, recordKey(cursor)!)
        continue
      }
      const { buffer, byteOffset } = cursor.bytes
      const bytes = Buffer.from(buffer, byteOffset, cursor.end)
      if (!bytes.includes(this.#key, cursor.position)) continue
      while (cursor.next()) {
        const { keyStart, keyEnd, valueStart } = cursor
        const isKey = keyStart >= 0 && this.#key.compare(bytes, keyStart, keyEnd) === 0
        if (!isKey || cursor.offset() < from) continue
        const earlier = this.#records.filter((record) => record.producerId !== producerId)
        this.#records = [...earlier, { producerId, hasValue: valueStart >= 0 }]
      }
    }
  }

  #endTransaction(producerId: bigint, marker: Uint8Array): void {
    const index = this.#records.findIndex((record) => record.producerId === producerId)
    if (index < 0) return
    if (controlTypeOf(marker) === 'ABORT') this.#records.splice(index, 1)
    else {
      this.#records[index]!.producerId = null
      this.#records.splice(0, index)
    }
  }
}
