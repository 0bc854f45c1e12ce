/**
 * What a clean stop knew of its logs, so that the next start need not read their files.
 *
 * The file is ours, and Apache Kafka ignores it. It only counts with the mark of the same stop, and
 * only for a log whose files have not changed since. After a crash there is no mark.
 */

import type { Disk, Stat } from '../../host/disk.ts'
import { formatEpochs } from '../leader-epochs.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { Segment } from '../segments/segment.ts'
import { formatChecked, readChecked } from './checked-json.ts'
import * as names from './names.ts'
import { closedLogsFile, leaderEpochFile, partitionMetadataFile } from './names.ts'

const version = 2

/** Offsets are texts, because JSON has no 64-bit integers. */
export interface ClosedLog {
  /** Those of `filesOf`. */
  readonly files: readonly FileState[]
  readonly topicId: string
  /** Absent in files of earlier releases. */
  readonly logStartOffset?: string
  readonly logEndOffset: string
  /** Base offsets in 20 digits, as in the names of the files. */
  readonly segments: readonly string[]
  /** The segments that have a `.txnindex`. */
  readonly segmentsWithAborted: readonly string[]
  /** The offsets of the producer snapshots. */
  readonly snapshots: readonly string[]
  /** The content of `leader-epoch-checkpoint`. */
  readonly leaderEpochs: string
  readonly hasProducers: boolean
}

/**
 * No program can set the time of a change. So a file that was copied or restored since differs,
 * even if it was copied as a whole.
 */
type FileState = readonly [changedMs: number, size: number]

interface Content {
  readonly version: number
  readonly brokerEpoch: string
  /** By the name of the log, which is also that of its folder. */
  readonly logs: Readonly<Record<string, ClosedLog>>
}

export class ClosedLogs {
  readonly #disk: Disk
  readonly #directory: string
  readonly #logs: Content['logs']

  /** Null unless a clean shutdown in this epoch wrote the file. */
  static read(disk: Disk, directory: string, brokerEpoch: bigint): ClosedLogs | null {
    const path = `${directory}/${closedLogsFile}`
    // A broker that stops before it is registered has no epoch to tell the stop by.
    if (brokerEpoch < 0n) return null
    const content = readChecked<Content>(disk, path)
    if (content?.version !== version || content.brokerEpoch !== String(brokerEpoch)) return null
    return new ClosedLogs(disk, directory, content.logs)
  }

  private constructor(disk: Disk, directory: string, logs: Content['logs']) {
    this.#disk = disk
    this.#directory = directory
    this.#logs = logs
  }

  /** The log in this folder as the stop left it, whatever has happened to it since. */
  find(folder: string): ClosedLog | null {
    return this.#logs[folder] ?? null
  }

  /** The log in this folder. Null if it is unknown, or if one of its files has changed. */
  unchanged(folder: string): ClosedLog | null {
    const log = this.#logs[folder]
    if (log === undefined) return null
    const path = `${this.#directory}/${folder}`
    const isUnchanged = (file: string, index: number) => {
      const [changedMs, size] = log.files[index] ?? []
      const stat = this.#disk.stat(file)
      return stat !== null && stat.changedMs === changedMs && stat.size === size
    }
    return filesOf(path, log).every(isUnchanged) ? log : null
  }
}

/**
 * The folder and the files that must be as the stop left them. Those of a log without records are
 * not flushed. A power cut may take them, and the first flush of a record writes them again.
 */
function filesOf(
  folder: string,
  { logEndOffset, segments, segmentsWithAborted }: Omit<ClosedLog, 'files'>,
): string[] {
  const logs = segments.map((each) => `${folder}/${each}${names.logSuffix}`)
  if (logEndOffset === '0') return [folder, ...logs]
  return [
    folder,
    `${folder}/${partitionMetadataFile}`,
    `${folder}/${leaderEpochFile}`,
    ...logs,
    ...segments.map((each) => `${folder}/${each}${names.offsetIndexSuffix}`),
    ...segments.map((each) => `${folder}/${each}${names.timeIndexSuffix}`),
    ...segmentsWithAborted.map((each) => `${folder}/${each}${names.transactionIndexSuffix}`),
  ]
}

/** The size that each segment's `.log` file had, by base offset. */
export function listSegmentSizes(log: ClosedLog): Map<bigint, number> {
  const files = filesOf('', log)
  const first = files.findIndex((path) => path.endsWith(names.logSuffix))
  return new Map(log.segments.map((name, index) => [BigInt(name), log.files[first + index]![1]]))
}

/** Call this after the logs are flushed and closed, and before the mark of the stop is written. */
export function writeClosedLogs(
  disk: Disk,
  directory: string,
  brokerEpoch: bigint,
  closed: Iterable<PartitionLog>,
): void {
  const logs: Record<string, ClosedLog> = {}
  for (const log of closed) {
    const known = closedLog(log)
    const stats = filesOf(log.directory, known).map((path) => disk.stat(path))
    const files = stats.flatMap((stat) => (stat === null ? [] : [fileState(stat)]))
    // The next start reads a log that lacks a file.
    if (files.length === stats.length) logs[log.name] = { ...known, files }
  }
  const content: Content = { version, brokerEpoch: String(brokerEpoch), logs }
  disk.replaceFile(`${directory}/${closedLogsFile}`, formatChecked(content))
}

const fileState = ({ changedMs, size }: Stat): FileState => [changedMs, size]

function closedLog({
  topicId,
  logStartOffset,
  logEndOffset,
  store,
  epochs,
  producers,
}: PartitionLog): Omit<ClosedLog, 'files'> {
  const segments = [...store.segments]
  const withAborted = segments.filter(({ transactionIndex }) => transactionIndex.count > 0)
  return {
    topicId,
    logStartOffset: String(logStartOffset),
    logEndOffset: String(logEndOffset),
    segments: segments.map(nameOf),
    segmentsWithAborted: withAborted.map(nameOf),
    snapshots: store.snapshots.offsets.map(String),
    leaderEpochs: formatEpochs(epochs.all().filter((each) => each.startOffset < logEndOffset)),
    hasProducers: producers.size > 0,
  }
}

const nameOf = ({ baseOffset }: Segment) => names.offsetName(baseOffset)
