/**
 * The history of groups on disk, with one line of JSON for each event. The file is outside the log
 * directories, because Apache Kafka does not know it.
 *
 * `__consumer_offsets` cannot replace this file. It has the present members, but not who left, when
 * or why, and compaction removes older records.
 */
import type { AssignmentSummary, HistoryEvent } from '../../groups/history-events.ts'
import type { Disk } from '../../host/disk.ts'
import type { Logger } from '../logger.ts'
import { LineFile, type LineFileOptions } from './line-file.ts'

export interface HistoryLine {
  readonly at: number
  readonly groupId: string
  readonly note: HistoryEvent
}

/** A null path disables the history file. */
export function historyFile(path: string | null, disk: Disk, logger: Logger): HistoryFile | null {
  return path === null ? null : new HistoryFile({ path, disk, logger })
}

export class HistoryFile extends LineFile<HistoryLine> {
  constructor(options: LineFileOptions) {
    super(options, { textOf: (line) => JSON.stringify(line, listed), lineOf })
  }
}

const listed = (_: string, value: unknown): unknown =>
  value instanceof Map || value instanceof Set ? [...value] : value

/** Null: the line is incomplete or invalid. */
function lineOf(text: string): HistoryLine | null {
  if (text === '') return null
  try {
    const { at, groupId, note } = JSON.parse(text)
    if (typeof at !== 'number' || typeof groupId !== 'string' || typeof note.kind !== 'string') {
      return null
    }
    return { at, groupId, note: 'shares' in note ? withMaps(note) : note }
  } catch {
    return null
  }
}

// Copies every part, so that an invalid line fails here and not later.
const withMaps = (note: AssignmentSummary & { kind: 'assigned' | 'taken-over' }): HistoryEvent => ({
  ...note,
  partitions: new Map(note.partitions),
  shares: new Map(
    [...note.shares].map(([memberId, topics]) => [
      memberId,
      topics.map(({ topic, partitions }) => ({ topic, partitions: [...partitions] })),
    ]),
  ),
})
