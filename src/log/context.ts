import type { Clock } from '../host/clock.ts'
import type { Disk } from '../host/disk.ts'
import type { Random } from '../host/random.ts'
import type { KafkaError } from '../protocol/errors.ts'
import type { SpaceUse } from './directories/disk-space.ts'
import type { FlushRounds } from './flushing/flush-rounds.ts'
import type { DamagedRecords } from './segments/damage.ts'
import type { OpenFiles } from './segments/open-files.ts'

/** Where log messages go. */
export interface Logger {
  debug(fields: object, message: string): void
  info(fields: object, message: string): void
  warn(fields: object, message: string): void
  error(fields: object, message: string): void
}

/** What all partitions of one log directory share. */
export interface LogContext {
  readonly disk: Disk
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly files: OpenFiles
  readonly rounds: FlushRounds
  /** Why the directory is offline; null while it is online. */
  readonly offline: () => KafkaError | null
  /**
   * Handles an error of a disk operation and returns what to throw. The whole directory goes
   * offline (KIP-112). There are two exceptions.
   *
   * A full disk only refuses the append; the next one may find room. With `final` it takes the
   * directory offline too: some operation is half done then. So does every failed sync of a folder.
   *
   * An error that does not come from the disk is thrown again.
   */
  readonly handleDiskError: (error: unknown, options?: { final: boolean }) => KafkaError
  /** Call this before an append. Throws KAFKA_STORAGE_ERROR if the disk is too full for it. */
  readonly claimSpace: (topic: string, bytes: number, use: SpaceUse) => void
  /** Logs damaged records, once for each place. `handleDiskError` does so too. */
  readonly damaged: (damage: DamagedRecords) => void
  /**
   * Call this before a log is truncated to the offset. It lowers the directory's checkpoints to
   * that offset. Otherwise recovery after a crash would skip what is written there next.
   *
   * Throws KAFKA_STORAGE_ERROR; the log must not be truncated then.
   */
  readonly lowerCheckpoints: (logName: string, offset: bigint) => void
  /** Removes the lines of a log from the checkpoints. Throws KAFKA_STORAGE_ERROR. */
  readonly removeFromCheckpoints: (logName: string) => void
  /**
   * Call this before a log is truncated to the offset. It lowers the cleaner's checkpoint, because
   * records written there next are not compacted yet. Throws as `lowerCheckpoints` does.
   */
  readonly lowerCleanedUpTo: (logName: string, offset: bigint) => void
  /** Call this when a log has a new segment. It checkpoints the log's start in the background. */
  readonly recordStart: (logName: string) => void
  /** Call this before a log restarts at a later offset. Throws as `lowerCheckpoints` does. */
  readonly removeStart: (logName: string) => void
  /** Removes files after the delay, in the background. Their folder stays. */
  readonly removeLater: (paths: readonly string[], delayMs: number) => void
}
