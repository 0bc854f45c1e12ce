/** Warns if the input puts keys into other partitions than a producer would choose for them. */
import { crc32 } from '../../../base/checksum.ts'
import { plural } from '../../../base/format.ts'
import { partitionForKey } from '../../../base/murmur2.ts'
import { listOffsets } from '../../../client/admin/offsets.ts'
import { type Slices, spanWidth } from '../../../protocol/batch/spans.ts'
import type { FirstWait } from './first-wait.ts'

const shownKeyBytes = 40

type Target = {
  readonly topic: string
  /** Whether the topic is known to have no records yet. */
  readonly isEmpty: boolean
  readonly warn: (message: string, hint: string) => void
}

/** Prints the warning once. */
export class KeyLayoutWarning {
  readonly #target: Target
  #isWarned = false

  constructor(target: Target) {
    this.#target = target
  }

  note({ source, spans, count }: Slices, partitions: Int32Array, partitionCount: number): void {
    const { topic, isEmpty, warn } = this.#target
    for (let i = 0; i < count && !this.#isWarned && partitionCount > 1; i++) {
      const start = spans[i * spanWidth]!
      if (start < 0 || partitions[i]! < 0) continue
      const end = spans[i * spanWidth + 1]!
      const usual = partitionForKey(source, partitionCount, start, end)
      if (usual === partitions[i]) continue
      const key = source.subarray(start, end)
      // librdkafka hashes keys with CRC-32, and an empty topic may as well get that layout.
      if (isEmpty && crc32(key) % partitionCount === partitions[i]) continue
      this.#isWarned = true
      const shown = JSON.stringify(Buffer.from(key.subarray(0, shownKeyBytes)).toString())
      warn(
        `the input puts the key ${shown} into partition ${partitions[i]}, but it belongs in partition ${usual} of ${topic}, which has ${plural(partitionCount, 'partition')}`,
        'A key in two partitions breaks ordering and compaction. Add --partition -1 to repartition the records by key.',
      )
    }
  }
}

/** True for a missing topic, and false if the user may not find out. */
export async function isEmptyTopic(wait: FirstWait): Promise<boolean> {
  const { cluster, topic } = wait
  const { partitions = [] } = (await wait.findTopic()) ?? {}
  if (partitions.some(({ leaderId }) => leaderId < 0)) return false
  const asked = partitions.map((_, partition) => ({ topic, partition, spec: 'latest' as const }))
  const ends = await wait.tryCall((limit) => listOffsets(cluster, asked, limit))
  return ends !== null && [...ends.values()].every((end) => end.ok && end.value.offset === 0n)
}
