import type { RecordPosition } from '../../client/admin/record-times.ts'
import { PartitionMap } from '../../client/partition-map.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'

/** The distinct offsets to look at, so that groups at the same offset share one fetch. */
export class DistinctPositions {
  readonly all: RecordPosition[] = []
  readonly #byPartition = new PartitionMap<Map<bigint, RecordPosition>>()

  /** Returns the same object for the same partition and offset. */
  add(at: TopicPartition, offset: bigint): RecordPosition {
    let offsets = this.#byPartition.get(at)
    if (offsets === undefined) {
      offsets = new Map()
      this.#byPartition.set(at, offsets)
    }
    let position = offsets.get(offset)
    if (position === undefined) {
      position = { topic: at.topic, partition: at.partition, offset }
      offsets.set(offset, position)
      this.all.push(position)
    }
    return position
  }
}
