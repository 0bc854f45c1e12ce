/**
 * The registration of this broker with the controller, its heartbeats, and its controlled shutdown
 * (KIP-631).
 *
 *   new ──register──▶ registered ──caught up──▶ running ──leave──▶ leaving ──▶ stopped
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import type { ReplicaLog } from '../../metadata/best-replica.ts'
import { recordVersions, supportedFeatures } from '../../metadata/features.ts'
import type { Endpoint, MetadataImage } from '../../metadata/image.ts'
import { brokerHeartbeat } from '../../protocol/apis/broker-heartbeat.ts'
import { brokerRegistration } from '../../protocol/apis/broker-registration.ts'
import { type ErrorName, errorName, KafkaError } from '../../protocol/errors.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { Logger } from '../logger.ts'

export interface Registration {
  readonly endpoints: readonly Endpoint[]
  /** The endpoints of the controller in this process. */
  readonly controllerEndpoints: readonly Endpoint[]
  readonly rack: string | null
  readonly incarnationId: string
  readonly logDirs: readonly string[]
  /** The log directories that have failed since the registration (KIP-858). */
  readonly offlineLogDirs: () => readonly string[]
  readonly onDirectoryFailed?: (listener: () => void) => void
  /** The log directories that accept no new replicas (KIP-1066). */
  readonly cordonedLogDirs?: () => readonly string[]
  /** The replicas that are damaged or have no leader. */
  readonly replicaLogs?: () => ReplicaLog[]
  /** The epoch before a clean stop. It proves that no acknowledged record was lost. */
  readonly previousBrokerEpoch?: bigint
}

/** Sends a request to the active controller, on whatever node it is. */
export type CallController = <A extends AnyApi>(
  api: A,
  request: RequestOf<A>,
  timeoutMs?: number,
) => Promise<ResponseOf<A>>

export interface LifecycleOptions {
  readonly brokerId: number
  readonly clusterId: string
  readonly registration: Registration
  readonly clock: Clock
  readonly logger: Logger
  readonly image: MetadataImage
  readonly heartbeatIntervalMs: () => number
  readonly callController: CallController
  /** Called when the controller refuses the registration. */
  readonly onRefused: (error: ErrorName) => void
  /** Whether so many voters are gone that there can be no active controller. */
  readonly hasLostMajority: () => boolean
  /** Resolves when the image has the record at this offset. */
  readonly caughtUp: (offset: bigint) => Promise<void>
}

/** Explanations for errors that keep a node out of its cluster. */
export const refusals: { readonly [error in ErrorName]?: string } = {
  DUPLICATE_BROKER_REGISTRATION: 'another broker is registered with this id',
  INCONSISTENT_CLUSTER_ID: 'this directory and the quorum belong to different clusters',
}

const retryDelayMs = 20
/** The session of this broker's previous process may have to end first. */
const duplicateRetryDelayMs = 1000
const leaveTimeoutMs = 5000

export class BrokerLifecycle {
  readonly #options: LifecycleOptions
  #epoch = -1n
  #cancelHeartbeat: Cancel = () => {}
  #stopped = false
  #phase: 'new' | 'running' | 'leaving' = 'new'
  #isHeartbeatPending = false
  /** Something to report came up during a heartbeat, so the next one must follow at once. */
  #isHeartbeatDue = false
  #isReportDue = false
  /** An operator has unregistered this broker. */
  #isUnregistered = false

  constructor(options: LifecycleOptions) {
    this.#options = options
    // The controller elects new leaders for the directory's partitions when it knows of the
    // failure.
    options.registration.onDirectoryFailed?.(() => this.#heartbeatNow())
  }

  get epoch(): bigint {
    return this.#epoch
  }

  /**
   * Resolves when the controller has unfenced this broker. `onCaughtUp` is called before that, when
   * the image is as new as the registration. Older metadata must not be applied: they may have
   * outdated leaders, and this broker could be one of them.
   */
  async join(onCaughtUp: () => void): Promise<void> {
    await this.#options.caughtUp(this.#epoch)
    onCaughtUp()
    while (!this.#stopped) {
      if (await this.#isUnfenced()) break
      await this.#pause(retryDelayMs)
    }
    this.#phase = 'running'
    // A partition may have lost its leader during the last heartbeat.
    if (this.#options.registration.replicaLogs?.().length) this.#sendHeartbeat()
    else this.#scheduleHeartbeat()
  }

  /**
   * Sends the next heartbeat at once, because the controller may wait until all brokers have seen
   * the change.
   */
  brokersChanged(): void {
    if (this.#phase !== 'running' || this.#isHeartbeatPending) return
    this.#cancelHeartbeat()
    this.#sendHeartbeat()
  }

  /**
   * Controlled shutdown: the controller moves the leaderships of this broker to others. Resolves
   * when the broker may stop, or after a time limit.
   */
  async leave(): Promise<void> {
    if (this.#phase !== 'running') return this.stop()
    this.#phase = 'leaving'
    this.#cancelHeartbeat()
    const { clock, logger } = this.#options
    const until = clock.monotonic() + leaveTimeoutMs
    while (!this.#stopped && clock.monotonic() < until) {
      try {
        const leftMs = until - clock.monotonic()
        if (await this.#mayStop(leftMs)) break
      } catch (cause) {
        logger.warn(
          { error: cause },
          'the controller is not responding; stopping without a controlled shutdown',
        )
        break
      }
      await this.#pause(retryDelayMs)
    }
    this.stop()
  }

  /** Asks the controller. Also true if there is none, as when all nodes are stopped at once. */
  async #mayStop(timeoutMs: number): Promise<boolean> {
    let isOver = false
    const answered = async () => {
      try {
        return (await this.#heartbeat(true, timeoutMs)).shouldShutDown
      } finally {
        isOver = true
      }
    }
    const majorityLost = async () => {
      while (!isOver && !this.#options.hasLostMajority()) await this.#pause(retryDelayMs)
      return true
    }
    return Promise.race([answered(), majorityLost()])
  }

  stop(): void {
    this.#stopped = true
    this.#cancelHeartbeat()
  }

  /** After an upgrade, the next heartbeat may have to repeat the registration. */
  featuresChanged(): void {
    if (this.#lacksDirectories()) this.#heartbeatNow()
    else this.configsChanged()
  }

  /** Reports a cordon at once. Until then, the controller places replicas as it did before. */
  configsChanged(): void {
    const { image, brokerId, registration } = this.#options
    if (!recordVersions(image).cordons) return
    const known = image.brokers.get(brokerId)?.cordonedLogDirs ?? []
    const cordoned = registration.cordonedLogDirs?.() ?? []
    const isKnown = known.length === cordoned.length && cordoned.every((id) => known.includes(id))
    if (!isKnown) this.#heartbeatNow()
  }

  /** An election may be waiting for a report. All partitions of one change share it. */
  logsChanged(): void {
    if (this.#isReportDue) return
    this.#isReportDue = true
    queueMicrotask(() => {
      this.#isReportDue = false
      if (!this.#stopped) this.#heartbeatNow()
    })
  }

  #heartbeatNow(): void {
    this.#isHeartbeatDue = this.#isHeartbeatPending
    this.brokersChanged()
  }

  /** Resolves when the controller has registered this broker. It is still fenced. */
  async register(callController = this.#options.callController): Promise<void> {
    const { brokerId, clusterId, registration, logger, onRefused } = this.#options
    while (!this.#stopped) {
      const { errorCode, brokerEpoch } = await callController(brokerRegistration, {
        brokerId,
        clusterId,
        incarnationId: registration.incarnationId,
        listeners: [...registration.endpoints],
        features: [...supportedFeatures],
        rack: registration.rack,
        isMigratingZkBroker: false,
        logDirs: [...registration.logDirs],
        previousBrokerEpoch: registration.previousBrokerEpoch ?? -1n,
      })
      if (errorCode === 0) {
        this.#epoch = brokerEpoch
        logger.info({ brokerEpoch: Number(brokerEpoch) }, 'registered')
        return
      }
      const error = errorName(errorCode)
      onRefused(error)
      if (error !== 'DUPLICATE_BROKER_REGISTRATION') throw new KafkaError(error, refusals[error])
      await this.#pause(duplicateRetryDelayMs)
    }
  }

  async #isUnfenced(): Promise<boolean> {
    try {
      return !(await this.#heartbeat(false)).isFenced
    } catch (error) {
      // The quorum may have lost its leader or its majority.
      if (error instanceof KafkaError && error.fate !== 'final') return false
      // A former leader may not know yet that there is a new one. It has no record of this
      // registration.
      if (!isStaleEpoch(error)) throw error
      this.#heartbeatFailed(error)
      return false
    }
  }

  async #heartbeat(
    wantShutDown: boolean,
    timeoutMs?: number,
  ): Promise<ResponseOf<typeof brokerHeartbeat>> {
    const { brokerId, callController, image, registration } = this.#options
    const cordoned = registration.cordonedLogDirs?.()
    const request = {
      brokerId,
      brokerEpoch: this.#epoch,
      currentMetadataOffset: image.offset - 1n,
      wantFence: false,
      wantShutDown,
      offlineLogDirs: [...registration.offlineLogDirs()],
      cordonedLogDirs: cordoned === undefined ? null : [...cordoned],
      replicaLogs: registration.replicaLogs?.() ?? null,
    }
    const response = await callController(brokerHeartbeat, request, timeoutMs)
    if (response.errorCode !== 0) throw new KafkaError(errorName(response.errorCode))
    return response
  }

  /**
   * Whether the registration was written below metadata.version 3.7-IV2, which has no field for log
   * directories. After the upgrade the controller needs them, to know which replicas are lost when
   * a directory fails (KIP-858).
   */
  #lacksDirectories(): boolean {
    const { image, brokerId } = this.#options
    return recordVersions(image).directories && image.brokers.get(brokerId)?.logDirs.length === 0
  }

  #scheduleHeartbeat(): void {
    if (this.#stopped || this.#phase !== 'running') return
    const { clock, heartbeatIntervalMs } = this.#options
    this.#cancelHeartbeat = clock.schedule(heartbeatIntervalMs(), () => this.#sendHeartbeat(), {
      mayRunEarly: true,
    })
  }

  #sendHeartbeat(): void {
    this.#isHeartbeatPending = true
    this.#stayRegistered()
      .catch((error) => this.#heartbeatFailed(error))
      .finally(() => {
        this.#isHeartbeatPending = false
        if (!this.#isHeartbeatDue) return this.#scheduleHeartbeat()
        this.#isHeartbeatDue = false
        if (!this.#stopped && this.#phase === 'running') this.#sendHeartbeat()
      })
  }

  async #stayRegistered(): Promise<void> {
    await this.#heartbeat(false)
    this.#isUnregistered = false
    if (this.#lacksDirectories()) await this.register()
  }

  /**
   * An operator who unregisters a broker wants to remove it. So it only registers again at a
   * restart.
   */
  #heartbeatFailed(error: unknown): void {
    const { logger } = this.#options
    const isUnregistered = isStaleEpoch(error)
    if (!isUnregistered) logger.warn({ error }, 'a heartbeat failed')
    else if (!this.#isUnregistered) {
      logger.error(
        {},
        'this broker was unregistered: it stays out of the cluster until it is restarted',
      )
    }
    this.#isUnregistered = isUnregistered
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) =>
      this.#options.clock.schedule(delayMs, resolve, { keepAlive: true }),
    )
  }
}

const isStaleEpoch = (error: unknown): boolean =>
  error instanceof KafkaError && error.error === 'STALE_BROKER_EPOCH'

/**
 * Whether the active controller should stay because another broker waits for its controlled
 * shutdown. Also true while some records are not committed, because one of them may be such a
 * request.
 */
export function isShutdownPending(
  image: MetadataImage,
  { nodeId, log }: { nodeId: number; log: { logEndOffset: bigint } },
): boolean {
  const others = [...image.brokers.values()].filter(({ id }) => id !== nodeId)
  const isWaiting = others.some((each) => each.inControlledShutdown && !each.fenced)
  return isWaiting || image.offset < log.logEndOffset
}
