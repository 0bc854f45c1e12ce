/**
 * The offsets whose records a revert has removed. They only serve to report lag and to keep
 * consumers' positions valid, so the file isn't flushed, and one that can't be read counts as
 * empty.
 */
import type { Disk } from '../../host/disk.ts'
import type { MetadataImage } from '../../metadata/image.ts'

export type RevertedRange = {
  readonly topicId: string
  readonly partition: number
  readonly from: bigint
  readonly to: bigint
  /** The time of the checkpoint that the revert went back to. */
  readonly takenAt: bigint
}

export class RevertedRanges {
  readonly #disk: Disk
  readonly #path: string
  #ranges: readonly RevertedRange[] | null = null

  constructor(disk: Disk, path: string) {
    this.#disk = disk
    this.#path = path
  }

  list(): readonly RevertedRange[] {
    this.#ranges ??= this.#read()
    return this.#ranges
  }

  /** A new range of a partition includes those of earlier reverts to the same checkpoint. */
  add(ranges: readonly RevertedRange[], { topicsById }: MetadataImage): void {
    const keyOf = ({ topicId, partition, takenAt }: RevertedRange) =>
      `${topicId} ${partition} ${takenAt}`
    const known = this.list().filter(({ topicId }) => topicsById.has(topicId))
    this.#write([...new Map([...known, ...ranges].map((range) => [keyOf(range), range])).values()])
  }

  /** After a rollback to this checkpoint, the later offsets are used again. */
  forget(takenAt: bigint): void {
    const kept = this.list().filter((range) => range.takenAt !== takenAt)
    if (kept.length < this.list().length) this.#write(kept)
  }

  #write(ranges: readonly RevertedRange[]): void {
    this.#ranges = ranges
    const lines = ranges.map(
      ({ topicId, partition, from, to, takenAt }) =>
        `${topicId} ${partition} ${from} ${to} ${takenAt}\n`,
    )
    this.#disk.writeFile(this.#path, Buffer.from(lines.join('')))
  }

  #read(): RevertedRange[] {
    if (this.#disk.stat(this.#path) === null) return []
    const text = Buffer.from(this.#disk.readFile(this.#path)).toString()
    return [...text.matchAll(/^(\S+) (\d+) (\d+) (\d+) (\d+)\n/gm)].map(
      ([, topicId, partition, from, to, takenAt]) => ({
        topicId: topicId!,
        partition: Number(partition),
        from: BigInt(from!),
        to: BigInt(to!),
        takenAt: BigInt(takenAt!),
      }),
    )
  }
}
