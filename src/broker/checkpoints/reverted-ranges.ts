/**
 * The offsets whose records a revert has removed. They only serve to report lag and to keep
 * consumers' positions valid, so the file isn't flushed, and one that can't be read counts as
 * empty. Each range is a line "topicId partition from to takenAt". Its leader epoch follows on a
 * line of its own, which earlier releases skip.
 */
import type { Disk } from '../../host/disk.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { findMissedRollback } from '../recovery/rollback-epochs.ts'

export type RevertedRange = {
  readonly topicId: string
  readonly partition: number
  readonly from: bigint
  readonly to: bigint
  /** The time of the checkpoint that the revert went back to. */
  readonly takenAt: bigint
  /** The partition's epoch during the revert. Earlier releases didn't note it. */
  readonly leaderEpoch?: number | undefined
}

/** Whether the metadata show that a later rollback has freed the range's offsets for new records. */
export function isRolledBack(range: RevertedRange, { topicsById }: MetadataImage): boolean {
  const assignment = topicsById.get(range.topicId)?.partitions[range.partition] ?? {}
  const end = { lastEpoch: range.leaderEpoch ?? -1, endOffset: range.to }
  return findMissedRollback(assignment, end) !== undefined
}

/** A place in the list of ranges, and the same place in the file. */
type Place = { readonly index: number; readonly position: number }

const fileStart: Place = { index: 0, position: 0 }

/** The file ends with the ranges of the latest checkpoint, and a revert only replaces those. */
export class RevertedRanges {
  readonly #disk: Disk
  readonly #path: string
  #ranges: RevertedRange[] | null = null
  /** Where the latest checkpoint's ranges are. Null if the whole file has to be written. */
  #latest: { takenAt: bigint; start: Place; end: Place } | null = null
  /** Deleted topics are dropped whenever the list has doubled, which bounds the cost per range. */
  #purgeAtIndex = 0

  constructor(disk: Disk, path: string) {
    this.#disk = disk
    this.#path = path
  }

  list(): readonly RevertedRange[] {
    return this.#load()
  }

  /**
   * The ranges belong to one checkpoint. A new range of a partition includes those of earlier
   * reverts to it.
   */
  add(added: readonly RevertedRange[], { topicsById }: MetadataImage): void {
    const { takenAt } = added[0]!
    const from = this.#findOutdated(takenAt)
    const known = this.#load()
      .slice(from.index)
      .filter(({ topicId }) => topicsById.has(topicId))
    const earlier = known.filter((range) => range.takenAt !== takenAt)
    const same = [...known.filter((range) => range.takenAt === takenAt), ...added]
    const keyOf = ({ topicId, partition }: RevertedRange) => `${topicId} ${partition}`
    const latest = [...new Map(same.map((range) => [keyOf(range), range])).values()]
    const end = this.#replaceFrom(from, [...earlier, ...latest])
    const start = {
      index: end.index - latest.length,
      position: end.position - formatLines(latest).length,
    }
    this.#latest = { takenAt, start, end }
    if (from.index === 0) this.#purgeAtIndex = 2 * end.index
  }

  /** After a rollback to this checkpoint, the later offsets are used again. */
  forget(takenAt: bigint): void {
    const kept = this.list().filter((range) => range.takenAt !== takenAt)
    if (kept.length < this.list().length) this.#replaceFrom(fileStart, kept)
  }

  /** From where a revert to this checkpoint has to write the file. */
  #findOutdated(takenAt: bigint): Place {
    const latest = this.#latest
    if (latest === null || takenAt < latest.takenAt) return fileStart
    if (takenAt === latest.takenAt) return latest.start
    return latest.end.index > this.#purgeAtIndex ? fileStart : latest.end
  }

  /** Returns the new end. */
  #replaceFrom({ index, position }: Place, ranges: readonly RevertedRange[]): Place {
    const all = this.#load()
    all.length = index
    for (const range of ranges) all.push(range)
    this.#latest = null
    const bytes = formatLines(ranges)
    const file = this.#disk.open(this.#path, 'create')
    try {
      file.truncate(position)
      file.write(bytes, position)
    } finally {
      file.close()
    }
    return { index: all.length, position: position + bytes.length }
  }

  #load(): RevertedRange[] {
    this.#ranges ??= this.#read()
    return this.#ranges
  }

  #read(): RevertedRange[] {
    if (this.#disk.stat(this.#path) === null) return []
    const text = Buffer.from(this.#disk.readFile(this.#path)).toString()
    return [...text.matchAll(/^(\S+) (\d+) (\d+) (\d+) (\d+)\n(?:epoch (\d+)\n)?/gm)].map(
      ([, topicId, partition, from, to, takenAt, leaderEpoch]) => ({
        topicId: topicId!,
        partition: Number(partition),
        from: BigInt(from!),
        to: BigInt(to!),
        takenAt: BigInt(takenAt!),
        leaderEpoch: leaderEpoch === undefined ? undefined : Number(leaderEpoch),
      }),
    )
  }
}

function formatLines(ranges: readonly RevertedRange[]): Buffer {
  const lines = ranges.map(({ topicId, partition, from, to, takenAt, leaderEpoch }) => {
    const epoch = leaderEpoch === undefined ? '' : `epoch ${leaderEpoch}\n`
    return `${topicId} ${partition} ${from} ${to} ${takenAt}\n${epoch}`
  })
  return Buffer.from(lines.join(''))
}
