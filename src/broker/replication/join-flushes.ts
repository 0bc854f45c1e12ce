/**
 * Flushes a follower's log before the follower can join the ISR. Joining may complete a
 * reassignment, which deletes another replica, or make this one the next leader. Either way, a
 * power failure would otherwise take records that the other replicas had flushed long ago.
 *
 * The leader admits a follower whose fetch has reached the high watermark. So a replica outside the
 * ISR is left out of such a fetch until its log is flushed. Other replicas keep fetching meanwhile.
 */
import type { Clock } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { HostedReplica } from './hosted-replica.ts'

export interface JoinFlushesOptions {
  readonly clock: Clock
  /** Called when a flush has ended, with its error if it has failed. */
  readonly onFlushed: (hosted: HostedReplica, error: KafkaError | null) => void
}

interface Progress {
  /** From the leader's last response. It's −1 before the first one. */
  leaderHighWatermark: bigint
  /** The high watermark had passed the replica, so it's outside the ISR whatever its metadata say. */
  wasPassed: boolean
  /** The log's end when it was last known to be flushed, and the time of that. */
  flushed: { readonly endOffset: bigint; readonly at: number } | null
  /** Until then, the replica may fetch with unflushed records. */
  mayJoinUntil: number
  unflushedBytes: number
  isFlushing: boolean
}

/**
 * How long a replica that has caught up and flushed may go on without another flush. Under steady
 * writes it's behind again after every flush, so it could otherwise never join.
 */
export const joinWindowMs = 5000
/** A replica that is far behind flushes as it copies, which keeps the last flush short. */
const unflushedBytesMax = 32 << 20

export class JoinFlushes {
  readonly #options: JoinFlushesOptions
  readonly #progress = new Map<HostedReplica, Progress>()
  /** The replicas that are left out of fetches until their flush ends. */
  readonly #held = new Set<HostedReplica>()

  constructor(options: JoinFlushesOptions) {
    this.#options = options
  }

  get isHolding(): boolean {
    return this.#held.size > 0
  }

  /** Call this when the replica stops following this leader, or follows it in a new epoch. */
  forget(hosted: HostedReplica): void {
    this.#progress.delete(hosted)
    this.#held.delete(hosted)
  }

  /** Notes the leader's response for a replica, after its records are appended. */
  noteResponse(
    hosted: HostedReplica,
    response: { fetchOffset: bigint; highWatermark: bigint; sizeBytes: number },
  ): void {
    const { fetchOffset, highWatermark, sizeBytes } = response
    const wasPassed = highWatermark > fetchOffset
    if (!wasPassed && isInSync(hosted)) return this.forget(hosted)
    const progress = this.#track(hosted)
    progress.leaderHighWatermark = highWatermark
    progress.wasPassed = wasPassed
    progress.unflushedBytes += sizeBytes
    openWindow(progress)
  }

  /** Whether the next fetch may include the replica. If not, `onFlushed` is called later. */
  mayFetch(hosted: HostedReplica): boolean {
    const mustWait = this.#flushIfNeeded(hosted)
    if (mustWait) this.#held.add(hosted)
    else this.#held.delete(hosted)
    return !mustWait
  }

  /** Returns whether the replica has to wait for a flush. */
  #flushIfNeeded(hosted: HostedReplica): boolean {
    if (isInSync(hosted) && this.#progress.get(hosted)?.wasPassed !== true) return false
    const progress = this.#track(hosted)
    const { logEndOffset, isFlushed } = hosted.log
    const now = this.#options.clock.monotonic()
    if (now < progress.mayJoinUntil) return false
    if (isFlushed || logEndOffset === 0n) {
      progress.flushed = { endOffset: logEndOffset, at: now }
      openWindow(progress)
      return false
    }
    const mayBeAdmitted = logEndOffset >= progress.leaderHighWatermark
    const isDue = mayBeAdmitted || progress.unflushedBytes >= unflushedBytesMax
    if (isDue && !progress.isFlushing) void this.#flush(hosted, progress)
    return mayBeAdmitted
  }

  async #flush(hosted: HostedReplica, progress: Progress): Promise<void> {
    progress.isFlushing = true
    progress.unflushedBytes = 0
    let error: KafkaError | null = null
    try {
      await hosted.waitForFlush(hosted.log.flushInBackground())
    } catch (cause) {
      if (!(cause instanceof KafkaError)) throw cause
      error = cause
    }
    progress.isFlushing = false
    if (this.#progress.get(hosted) !== progress) return
    this.#held.delete(hosted)
    this.#options.onFlushed(hosted, error)
  }

  #track(hosted: HostedReplica): Progress {
    const progress = this.#progress.get(hosted) ?? {
      leaderHighWatermark: -1n,
      wasPassed: false,
      flushed: null,
      mayJoinUntil: Number.NEGATIVE_INFINITY,
      unflushedBytes: 0,
      isFlushing: false,
    }
    this.#progress.set(hosted, progress)
    return progress
  }
}

const isInSync = ({ state }: HostedReplica): boolean => state.inSync.includes(state.brokerId)

/** A flush only opens the window if it has covered all that the leader has committed. */
function openWindow(progress: Progress): void {
  const { flushed, leaderHighWatermark } = progress
  if (flushed === null || leaderHighWatermark < 0n) return
  if (flushed.endOffset >= leaderHighWatermark) progress.mayJoinUntil = flushed.at + joinWindowMs
}
