/** Finds the partitions in which keys have values. */
import type { KeyIndex } from '../../base/key-index.ts'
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

/** `key` is a number in the index. `isCurrent` is false if a tombstone follows its last value. */
type OnValue = (key: number, partition: number, isCurrent: boolean) => void

/**
 * Reads each partition once. At its end, calls back for each key that has a value in it. Aborted
 * records don't count, and those of open transactions do.
 */
export async function findKeyValues(
  cluster: Cluster,
  { topic, topicId, partitions, keys }: TopicIdentity & { partitions: number[]; keys: KeyIndex },
  onValue: OnValue,
): Promise<void> {
  const [starts, ends] = await Promise.all([
    readOffsets(cluster, { topic, partitions }, 'earliest', 'read_uncommitted'),
    readOffsets(cluster, { topic, partitions }, 'latest', 'read_uncommitted'),
  ])
  // A read_committed fetch would end at the first open transaction.
  const reader = new TopicReader(cluster, topic, { topicId, isCommittedOnly: false })
  let left = [...starts]
    .map(([partition, offset]) => ({ partition, offset, history: new KeyHistory(keys) }))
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
      if (at.offset < end) continue
      for (const [key, { hasValue, hadValue }] of history.finish())
        if (hadValue) onValue(key, partition, hasValue)
    }
    left = left.filter(({ partition, offset }) => offset < ends.get(partition)!)
  }
}

/** What some records say about a key. */
interface KeyState {
  /** Orders the last of them among the partition's other records. */
  readonly position: number
  /** Whether the last one has a value. */
  readonly hasValue: boolean
  /** Whether any of them has one. */
  readonly hadValue: boolean
}

type KeyStates = Map<number, KeyState>

function mergeState(states: KeyStates, key: number, added: KeyState): void {
  const known = states.get(key) ?? added
  const { position, hasValue } = known.position > added.position ? known : added
  states.set(key, { position, hasValue, hadValue: known.hadValue || added.hadValue })
}

/** The records of the keys in one partition. */
class KeyHistory {
  readonly #index: KeyIndex
  readonly #cursor = new RecordCursor()
  readonly #settled: KeyStates = new Map()
  /** The open transactions, by producer ID. */
  readonly #open = new Map<bigint, KeyStates>()
  #position = 0

  constructor(index: KeyIndex) {
    this.#index = index
  }

  /** The first batch may begin before `from`. */
  add(batches: Uint8Array, from: bigint): void {
    const { keys } = this.#index
    for (const at of layout.batches(batches)) {
      const isTransactional =
        layout.magicOf(batches, at) >= 2 && layout.isTransactional(batches, at)
      const producerId = isTransactional ? layout.producerIdOf(batches, at) : null
      const cursor = this.#cursor.open(batches, at)
      if (isTransactional && layout.isControl(batches, at)) {
        if (cursor.next())
          this.#endTransaction(producerId!, controlTypeOf(recordKey(cursor)!) === 'ABORT')
        continue
      }
      const { buffer, byteOffset } = cursor.bytes
      const bytes = Buffer.from(buffer, byteOffset, cursor.end)
      if (keys.length === 1 && !bytes.includes(keys[0]!, cursor.position)) continue
      while (cursor.next()) {
        const { keyStart, keyEnd, valueStart } = cursor
        const key = keyStart < 0 ? -1 : this.#index.find(bytes, keyStart, keyEnd)
        if (key < 0 || cursor.offset() < from) continue
        const hasValue = valueStart >= 0
        const state = { position: this.#position++, hasValue, hadValue: hasValue }
        mergeState(this.#findStates(producerId), key, state)
      }
    }
  }

  /** Takes the open transactions for committed ones. */
  finish(): ReadonlyMap<number, KeyState> {
    for (const producerId of this.#open.keys()) this.#endTransaction(producerId, false)
    return this.#settled
  }

  #findStates(producerId: bigint | null): KeyStates {
    if (producerId === null) return this.#settled
    if (!this.#open.has(producerId)) this.#open.set(producerId, new Map())
    return this.#open.get(producerId)!
  }

  #endTransaction(producerId: bigint, isAborted: boolean): void {
    const states = this.#open.get(producerId)
    this.#open.delete(producerId)
    if (states === undefined || isAborted) return
    for (const [key, state] of states) mergeState(this.#settled, key, state)
  }
}
