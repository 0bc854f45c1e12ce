/** The options and results of an append. */

import { isDiskFull, isQuotaSpent } from '../host/full-disk.ts'
import type { ErrorName } from '../protocol/errors.ts'

export interface Appended {
  readonly ok: true
  readonly baseOffset: bigint
  readonly lastOffset: bigint
  /** −1 with CreateTime. */
  readonly appendTime: bigint
  readonly logStartOffset: bigint
  /** The producer sent this batch before. The offsets are those of its first append. */
  readonly duplicate: boolean
  /**
   * Resolves when the records are flushed, if `flush.messages` asks for a flush now. Otherwise
   * null.
   */
  readonly flushed: Promise<void> | null
}

export interface Refused {
  readonly ok: false
  readonly error: ErrorName
  readonly message: string | null
  readonly recordErrors: readonly { batchIndex: number; message: string | null }[]
  readonly isDiskFull?: true
  /** Set together with `isDiskFull`. */
  readonly isQuotaSpent?: true
}

export interface AppendOptions {
  readonly leaderEpoch: number
  /** Batches of `coordinator` and `raft` come from this broker itself and are not validated. */
  readonly origin: 'client' | 'coordinator' | 'raft'
  readonly now: number
  /** The version of the Produce request. Error messages depend on it. */
  readonly apiVersion?: number
  /**
   * For transaction markers. From version 2 on the producer epoch grows with every transaction
   * (KIP-890).
   */
  readonly transactionVersion?: number
}

export function refused({
  error,
  message,
  cause,
}: {
  readonly error: ErrorName
  readonly message: string | null
  readonly cause?: unknown
}): Refused {
  return {
    ok: false,
    error,
    message,
    recordErrors: [],
    ...(isDiskFull(cause) && { isDiskFull: true }),
    ...(isQuotaSpent(cause) && { isQuotaSpent: true }),
  }
}
