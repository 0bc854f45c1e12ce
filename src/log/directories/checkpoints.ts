/**
 * The checkpoint files of a log directory: an offset for each partition.
 *
 *   "0" LF, number of entries LF, then a line "topic partition offset" each
 */

import type { Disk } from '../../host/disk.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { checkpointFiles } from './names.ts'

export type CheckpointName = keyof typeof checkpointFiles

/**
 * What happens if a checkpoint cannot be read, and what the user can do. A new file is written
 * soon, so there is nothing to repair.
 */
export const withoutCheckpoint: { readonly [name in CheckpointName]: string } = {
  recoveryPoint:
    'After an unclean shutdown, the broker recovers every segment, which takes longer. No action is needed.',
  highWatermark:
    'The replicas get their high watermarks from their leaders again. No action is needed.',
  logStart:
    'Each log now starts at its first segment, so records that were deleted with DeleteRecords may reappear. You may have to delete them again.',
  cleaner: 'Compacted topics are compacted again from the beginning. No action is needed.',
}

/** Offsets by `topic-partition`. */
export type Checkpoint = Map<string, bigint>

export function readCheckpoint(disk: Disk, directory: string, name: CheckpointName): Checkpoint {
  const path = `${directory}/${checkpointFiles[name]}`
  if (disk.stat(path) === null) return new Map()
  return parseCheckpoint(Buffer.from(disk.readFile(path)).toString(), path)
}

export interface CheckpointEntry {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
}

export function formatCheckpoint(entries: Iterable<CheckpointEntry>): string {
  let count = 0
  let lines = ''
  for (const { topic, partition, offset } of entries) {
    count++
    lines += `${topic} ${partition} ${offset}\n`
  }
  return `0\n${count}\n${lines}`
}

export function parseCheckpoint(text: string, path: string): Checkpoint {
  const checkpoint: Checkpoint = new Map()
  if (text === '') return checkpoint
  const [version, count, ...lines] = text.split('\n')
  if (version !== '0') throw malformed(path, `version "${version}"; only version 0 is supported`)
  for (const line of lines) {
    if (line === '') continue
    const match = /^(\S+) (\d+) (\d+)$/.exec(line)
    if (match === null) throw malformed(path, `invalid line "${line}"`)
    checkpoint.set(`${match[1]}-${match[2]}`, BigInt(match[3]!))
  }
  if (checkpoint.size !== Number(count)) {
    throw malformed(path, `expected ${count} entries but found ${checkpoint.size}`)
  }
  return checkpoint
}

function malformed(path: string, what: string): KafkaError {
  return new KafkaError('KAFKA_STORAGE_ERROR', `${path} is malformed: ${what}`)
}
