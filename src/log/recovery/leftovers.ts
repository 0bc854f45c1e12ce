/**
 * Cleans up the files that an interrupted operation left in a partition's folder. As in Kafka,
 * complete work is finished and incomplete work is removed.
 */
import { ascending, smaller } from '../../base/bigint.ts'
import type { LogContext } from '../context.ts'
import * as names from '../directories/names.ts'

export interface FolderContents {
  /** Base offsets in ascending order. */
  readonly segments: bigint[]
  readonly snapshots: bigint[]
  readonly names: ReadonlySet<string>
}

interface CleanUpOptions {
  /** The names in the folder. */
  readonly present: readonly string[]
  readonly lastOffsetOf: (swapLogName: string) => bigint
}

/**
 * Removes `.deleted` and `.cleaned` files. A `.swap` is complete and replaces the segments that it
 * was made from.
 *
 * The exception is a `.swap` at or after the offset of a `.cleaned`: it belongs to incomplete work
 * and is removed too (KAFKA-6264).
 */
export function cleanUpFolder(
  { disk, logger }: LogContext,
  folder: string,
  { present, lastOffsetOf }: CleanUpOptions,
): FolderContents {
  const removed: string[] = []
  const remove = (name: string) => {
    disk.remove(`${folder}/${name}`)
    removed.push(name)
  }
  const leftovers = present.filter((name) => isOurs.test(name))
  if (leftovers.length > 0) {
    const cleaned = leftovers.filter((name) => name.endsWith(names.cleanedSuffix)).map(baseOf)
    const firstCleaned = cleaned.length === 0 ? null : cleaned.reduce(smaller)
    const isWhole = (name: string) => firstCleaned === null || baseOf(name) < firstCleaned
    const [swaps, halfDone] = split(leftovers.filter(isSwap), isWhole)
    halfDone.forEach(remove)
    // Flush now: if the broker stops here, no `.swap` may remain without the `.cleaned` that marks
    // it as incomplete.
    if (halfDone.length > 0) disk.syncDirectory(folder)
    for (const name of leftovers) if (!isSwap(name)) remove(name)
    if (swaps.length > 0) finishSwap({ disk, logger }, folder, swaps, present, lastOffsetOf)
  }
  const contents = contentsOf(leftovers.length > 0 ? disk.names(folder) : present, remove)
  if (removed.length > 0)
    logger.info({ folder, removed }, 'deleted files left over from an earlier shutdown')
  return contents
}

function finishSwap(
  { disk, logger }: Pick<LogContext, 'disk' | 'logger'>,
  folder: string,
  swaps: readonly string[],
  present: readonly string[],
  lastOffsetOf: (swapLogName: string) => bigint,
): void {
  const logs = swaps.filter((name) => name.endsWith(names.logSuffix + names.swapSuffix))
  const bases = logs.map(baseOf)
  for (const [index, log] of logs.entries()) {
    const last = lastOffsetOf(log)
    // Indexes with the same base offset are those of the old segment, because the new `.log` is
    // renamed before its indexes.
    //
    // Apache's cleaner creates no `.txnindex` if no aborted transaction is left. With the old one,
    // consumers would take committed records for aborted.
    const replaced = present.filter((name) => {
      const base = names.segmentSuffixes
        .map((suffix) => names.offsetOf(name, suffix))
        .find(isNumber)
      return base !== undefined && base >= bases[index]! && base <= last
    })
    for (const name of replaced) disk.remove(`${folder}/${name}`)
  }
  // Flush the removal before the rename, so that a later start never finds both old and new
  // segments.
  disk.syncDirectory(folder)
  const rename = (name: string) => {
    logger.warn({ file: `${folder}/${name}` }, 'finished the swap of a cleaned segment')
    disk.rename(`${folder}/${name}`, `${folder}/${name.slice(0, -names.swapSuffix.length)}`)
  }
  logs.forEach(rename)
  disk.syncDirectory(folder)
  for (const name of swaps) if (!logs.includes(name)) rename(name)
  disk.syncDirectory(folder)
}

function contentsOf(present: readonly string[], remove: (name: string) => void): FolderContents {
  const all = new Set(present)
  const segments = new Set<bigint>()
  const snapshots: bigint[] = []
  for (const name of present) {
    const base = names.offsetOf(name, names.logSuffix)
    if (base !== null) segments.add(base)
    const snapshot = names.offsetOf(name, names.snapshotSuffix)
    if (snapshot !== null) snapshots.push(snapshot)
  }
  for (const name of present) {
    for (const suffix of indexSuffixes) {
      const base = names.offsetOf(name, suffix)
      if (base === null || segments.has(base)) continue
      remove(name)
      all.delete(name)
    }
  }
  return { segments: [...segments].sort(ascending), snapshots, names: all }
}

const indexSuffixes = [
  names.offsetIndexSuffix,
  names.timeIndexSuffix,
  names.transactionIndexSuffix,
] as const

// Only these names are ours. A user's `notes.tmp` stays, and it must not count as a sign of an
// incomplete swap.
const isOurs =
  /^(\d{20}(-\d{10})?\.[a-z]+\.(deleted|cleaned|swap|tmp)|(leader-epoch-checkpoint|partition\.metadata|quorum-state)\.tmp)$/

const isSwap = (name: string) => name.endsWith(names.swapSuffix)

const isNumber = (value: bigint | null): value is bigint => value !== null

function baseOf(name: string): bigint {
  return BigInt(/^\d{20}/.exec(name)?.[0] ?? 0)
}

function split<T>(all: readonly T[], holds: (each: T) => boolean): [those: T[], others: T[]] {
  return [all.filter(holds), all.filter((each) => !holds(each))]
}
