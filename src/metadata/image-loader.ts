/**
 * Applies committed batches to a metadata image. Records of an open metadata transaction are
 * applied at its end (KIP-868).
 */
import { assert } from '../base/assert.ts'
import { applyRecord } from './apply.ts'
import { emptyDelta, type MetadataDelta } from './delta.ts'
import { emptyImage, type MetadataImage } from './image.ts'
import type { MetadataRecord } from './records.ts'

export interface CommittedBatch {
  readonly baseOffset: bigint
  readonly lastOffset: bigint
  readonly epoch: number
  readonly timestamp: bigint
  readonly sizeBytes: number
  readonly records: readonly MetadataRecord[]
}

export class ImageLoader {
  readonly image: MetadataImage = emptyImage()
  /** The timestamp of the last applied record. The header of a snapshot contains it. */
  lastTimestamp = 0n
  #transaction: MetadataRecord[] | null = null

  get inTransaction(): boolean {
    return this.#transaction !== null
  }

  apply(batch: CommittedBatch, delta: MetadataDelta = emptyDelta()): MetadataDelta {
    assert(batch.baseOffset === this.image.offset, 'committed batches come in order')
    for (const record of batch.records) this.#applyRecord(record, delta)
    this.image.offset = batch.lastOffset + 1n
    this.image.epoch = batch.epoch
    this.lastTimestamp = batch.timestamp
    return delta
  }

  /** Replaces the whole image by a snapshot. */
  reset(
    snapshot: { records: readonly MetadataRecord[]; lastContained: bigint },
    id: { endOffset: bigint; epoch: number },
  ): MetadataDelta {
    const { image } = this
    const loaded = emptyImage()
    const delta = emptyDelta()
    for (const record of snapshot.records) applyRecord(loaded, record, delta)
    replaceContents(image, loaded)
    image.offset = id.endOffset
    image.epoch = id.epoch
    this.lastTimestamp = snapshot.lastContained
    this.#transaction = null
    return { ...emptyDelta(), snapshot: true }
  }

  #applyRecord(record: MetadataRecord, delta: MetadataDelta): void {
    switch (record.kind) {
      case 'beginTransaction':
        this.#transaction = []
        return
      case 'abortTransaction':
        this.#transaction = null
        return
      case 'endTransaction':
        for (const each of this.#transaction ?? []) applyRecord(this.image, each, delta)
        this.#transaction = null
        return
      default:
        if (this.#transaction === null) applyRecord(this.image, record, delta)
        else this.#transaction.push(record)
    }
  }
}

/** Changes the image in place, because all parts of the broker share the object. */
function replaceContents(image: MetadataImage, loaded: MetadataImage): void {
  const own: { [name: string]: unknown } = image as never
  for (const [name, value] of Object.entries(loaded)) {
    const existing = own[name]
    if (value instanceof Map && existing instanceof Map) {
      existing.clear()
      for (const [key, each] of value) existing.set(key, each)
    } else own[name] = value
  }
}
