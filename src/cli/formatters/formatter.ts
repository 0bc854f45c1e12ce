import type { OutputBuffer } from '../../base/output-buffer.ts'
import type { RecordView } from '../../record-json/record-view.ts'

export interface Formatter {
  /** Whether `write` uses `isAborted`, which takes extra requests to find out. */
  readonly marksAborted?: true
  /** What `write` needs of others for this record. Undefined if it needs nothing. */
  prepare?(record: RecordView): Promise<void> | undefined
  /** Appends the text of the record. If it throws, the text before the fault has been appended. */
  write(record: RecordView, out: OutputBuffer, isAborted?: boolean): void
  /**
   * Like `write`, but the text may wait until `flushRecords`, which is much faster. A layout that
   * it queues for an undecoded record must suit the rest of that batch (see `queueRest`).
   */
  queue?(record: RecordView, out: OutputBuffer): void
}
