/**
 * Runs the raft core over the metadata log. Each step decides, then writes, then sends: everything
 * that a message depends on is on disk before the message leaves. If the disk fails, the node
 * stops, because it can no longer keep its votes and acknowledged records.
 */
import { assert } from '../../base/assert.ts'
import type { Cancel, Clock } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Refusal } from '../../raft/change-voters.ts'
import type { OffsetAndEpoch } from '../../raft/log-view.ts'
import type {
  RaftEffect,
  RaftEvent,
  RaftRequest,
  RaftResponse,
  Timer,
} from '../../raft/messages.ts'
import { type RaftNode, responseHeader } from '../../raft/node.ts'
import { step } from '../../raft/raft.ts'
import type { VoterChange, VoterSet } from '../../raft/voters.ts'
import type { Logger } from '../logger.ts'
import { isRefused } from '../network/node-connections.ts'
import { summarize } from './metadata-batches.ts'
import type { MetadataLog } from './metadata-log.ts'
import type { QuorumFiles } from './quorum-files.ts'
import { RaftWriter } from './raft-writer.ts'
import { snapshotName } from './snapshots.ts'

export interface RaftRunnerOptions {
  readonly node: RaftNode
  readonly log: MetadataLog
  readonly files: QuorumFiles
  readonly clock: Clock
  readonly logger: Logger
  readonly send: (to: number, request: RaftRequest) => Promise<RaftResponse>
  readonly onLeader: (leaderId: number, epoch: number) => void
  readonly onHighWatermark: (offset: bigint) => void
  /** Called when a snapshot from the leader has replaced the log. Returns the snapshot's voters. */
  readonly onSnapshot: (id: OffsetAndEpoch) => VoterSet
  /** Called when the leader lacks committed records. Returns the error to stop with. */
  readonly onLostCommits: (offset: bigint) => Error
  /** Called when the node must stop. */
  readonly onFailure: (cause: Error) => void
}

// The limits for one response to a fetch, and for one piece of a snapshot.
const fetchBytesMax = 8 * 1024 * 1024
const snapshotPieceBytesMax = 1024 * 1024
const resignTimeoutMs = 500

export class RaftRunner {
  readonly node: RaftNode
  readonly #options: RaftRunnerOptions
  readonly #writer: RaftWriter
  readonly #events: RaftEvent[] = []
  readonly #timers = new Map<Timer, Cancel>()
  readonly #requests = new Map<number, (response: RaftResponse) => void>()
  readonly #voterChanges = new Map<number, (outcome: Refusal) => void>()
  /** EndQuorumEpoch requests without a response yet. */
  readonly #resignations = new Set<Promise<void>>()
  #lastRequestId = 0
  #isRunning = false
  #isFlushing = false
  #closed = false

  constructor(options: RaftRunnerOptions) {
    this.node = options.node
    this.#options = options
    this.#writer = new RaftWriter({ ...options, flush: () => this.#flush() })
  }

  handle(event: RaftEvent): void {
    if (this.#closed) return
    this.#events.push(event)
    if (!this.#isRunning) void this.#run()
  }

  /** Handles a request of another node. */
  request(request: RaftRequest): Promise<RaftResponse> {
    return new Promise((resolve) => {
      const requestId = ++this.#lastRequestId
      this.#requests.set(requestId, resolve)
      this.handle({ kind: 'request', requestId, request })
    })
  }

  changeVoters(
    change: VoterChange,
    options: { ackWhenCommitted: boolean; timeoutMs: number },
  ): Promise<Refusal> {
    return new Promise((resolve) => {
      const requestId = ++this.#lastRequestId
      this.#voterChanges.set(requestId, resolve)
      this.handle({ kind: 'change-voters', requestId, change, ...options })
    })
  }

  /**
   * Appends a batch as the leader and returns its base offset. `onHighWatermark` tells the rest.
   */
  append(batch: Uint8Array): bigint {
    const { log, clock } = this.#options
    assert(this.node.role === 'leader', 'only a leader appends')
    const options = { leaderEpoch: this.node.epoch, origin: 'raft', now: clock.now() } as const
    const appended = log.appendAsLeader(batch, options)
    if (!appended.ok) {
      const refused = new KafkaError(appended.error, appended.message)
      this.#fail(refused)
      throw refused
    }
    this.handle({ kind: 'appended', endOffset: log.logEndOffset })
    this.#flush()
    return appended.baseOffset
  }

  /** Hands over the leadership. Resolves when the others have answered, or after a time limit. */
  async resign(): Promise<void> {
    const { clock } = this.#options
    this.handle({ kind: 'resign' })
    const expired = new Promise<void>((resolve) => clock.schedule(resignTimeoutMs, resolve))
    await Promise.race([Promise.allSettled([...this.#resignations]), expired])
  }

  close(): void {
    this.#closed = true
    const outcome: Refusal = { error: 'NOT_CONTROLLER', message: null }
    for (const resolve of this.#voterChanges.values()) resolve(outcome)
    this.#voterChanges.clear()
    for (const cancel of this.#timers.values()) cancel()
    this.#timers.clear()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    try {
      for (let event = this.#events.shift(); event !== undefined; event = this.#events.shift()) {
        await this.#step(event)
      }
    } catch (cause) {
      this.#fail(cause as Error)
    } finally {
      this.#isRunning = false
    }
  }

  /** Not `async`: a step that needs no flush completes before anything else happens. */
  #step(event: RaftEvent): Promise<void> | undefined {
    const effects = [...step(this.node, event, this.#options.clock.monotonic())]
    let needsFlush = false
    // Some writes cause another event, which must be handled within this step.
    const follow = (next: RaftEvent) =>
      effects.push(...step(this.node, next, this.#options.clock.monotonic()))
    for (const effect of effects) {
      if (this.#writer.write(effect, follow)) needsFlush = true
    }
    const performAll = () => {
      for (const effect of effects) this.#perform(effect)
    }
    if (needsFlush) return this.#options.log.flush().then(performAll)
    performAll()
    return undefined
  }

  /** Carries out an effect that is not a write. */
  #perform(effect: RaftEffect): void {
    const { clock, onLeader, onHighWatermark, log } = this.#options
    switch (effect.kind) {
      case 'send':
        return this.#send(effect.to, effect.request)
      case 'answer':
        return this.#answer(effect.requestId, effect.response)
      case 'answer-with-records': {
        const { requestId, fetchOffset, response } = effect
        const upTo = log.logEndOffset
        const read = { bytesMax: fetchBytesMax, upTo, atLeastOneBatch: true }
        const { bytes } = log.read(fetchOffset, read)
        return this.#answer(requestId, { ...response, records: summarize(bytes) })
      }
      case 'answer-with-snapshot':
        return this.#answerWithSnapshot(effect.requestId, effect.snapshotId, effect.position)
      case 'answer-change':
        this.#voterChanges.get(effect.requestId)?.({ error: effect.error, message: effect.message })
        this.#voterChanges.delete(effect.requestId)
        return
      case 'arm':
        this.#timers.get(effect.timer)?.()
        this.#timers.set(
          effect.timer,
          clock.schedule(
            effect.at - clock.monotonic(),
            () => this.handle({ kind: 'timeout', timer: effect.timer }),
            { mayRunEarly: effect.timer === 'fetch-wait' || effect.timer === 'begin-epoch' },
          ),
        )
        return
      case 'disarm':
        this.#timers.get(effect.timer)?.()
        this.#timers.delete(effect.timer)
        return
      case 'leader':
        return onLeader(effect.leaderId, effect.epoch)
      case 'high-watermark':
        log.advanceHighWatermark(effect.offset)
        return onHighWatermark(effect.offset)
      case 'lost-commits':
        return this.#fail(this.#options.onLostCommits(effect.offset))
    }
  }

  #send(to: number, request: RaftRequest): void {
    const answered = this.#options.send(to, request).then(
      (response) => this.handle({ kind: 'response', from: to, request, response }),
      (error) => {
        this.handle({ kind: 'request-failed', to, request })
        // After a start there was no connection yet whose end could tell that the leader is gone.
        if (isRefused(error)) this.handle({ kind: 'peer-disconnected', id: to })
      },
    )
    if (request.kind !== 'end-epoch') return
    this.#resignations.add(answered)
    answered.finally(() => this.#resignations.delete(answered))
  }

  #answer(requestId: number, response: RaftResponse): void {
    this.#requests.get(requestId)?.(response)
    this.#requests.delete(requestId)
  }

  #answerWithSnapshot(requestId: number, snapshotId: OffsetAndEpoch, position: number): void {
    const whole = this.#options.files.read(snapshotName(snapshotId))
    const common = { kind: 'fetch-snapshot' as const, snapshotId, position }
    if (whole === null || position > whole.length) {
      const error = whole === null ? 'SNAPSHOT_NOT_FOUND' : 'POSITION_OUT_OF_RANGE'
      const empty = { size: 0, bytes: new Uint8Array(0) }
      return this.#answer(requestId, { ...common, ...responseHeader(this.node, error), ...empty })
    }
    const bytes = whole.subarray(position, position + snapshotPieceBytesMax)
    this.#answer(requestId, {
      ...common,
      ...responseHeader(this.node, 'NONE'),
      size: whole.length,
      bytes,
    })
  }

  /** Runs one flush at a time. Records that are appended meanwhile share the next one. */
  #flush(): void {
    if (this.#isFlushing || this.#closed) return
    this.#isFlushing = true
    const { log } = this.#options
    const endOffset = log.logEndOffset
    log.flush().then(
      () => {
        this.#isFlushing = false
        this.handle({ kind: 'flushed', endOffset })
        if (log.logEndOffset > endOffset) this.#flush()
      },
      (cause) => this.#fail(cause as Error),
    )
  }

  #fail(cause: Error): void {
    if (this.#closed) return
    this.close()
    this.#options.logger.error({ error: cause }, 'the metadata quorum has failed on this node')
    this.#options.onFailure(cause)
  }
}
