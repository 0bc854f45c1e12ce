/**
 * Runs the controller core while this node is the active controller. Its records are appended at
 * once, and requests are answered when the records are committed.
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import type { Random } from '../../host/random.ts'
import { applyRecord } from '../../metadata/apply.ts'
import {
  type ControllerEffect,
  type ControllerEvent,
  newController,
  step,
} from '../../metadata/controller.ts'
import type { Controller, ControllerSettings } from '../../metadata/controller-state.ts'
import { copyImage, type MetadataImage } from '../../metadata/image.ts'
import type { CommittedBatch } from '../../metadata/image-loader.ts'
import type { MetadataRecord } from '../../metadata/records.ts'
import type { BrokerConfigs } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Requester } from '../../protocol/principal.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { Logger } from '../logger.ts'
import { logBrokerChanges } from './log-broker-changes.ts'
import { metadataBatch } from './metadata-batches.ts'

export interface ControllerRunnerOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly settings: ControllerSettings
  /** The committed metadata, which change in place. */
  readonly committed: MetadataImage
  readonly epoch: number
  /** 0: the controller writes nothing while it is idle. */
  readonly idleIntervalMs: number
  readonly append: (batch: Uint8Array) => bigint
  readonly endOffset: () => bigint
}

interface PendingResponse {
  /** The response is sent when the log is committed up to this offset. */
  readonly upTo: bigint
  readonly response: unknown
  readonly resolve: (response: unknown) => void
  readonly reject: (error: KafkaError) => void
}

export class ControllerRunner {
  readonly #options: ControllerRunnerOptions
  #controller: Controller
  /** Appended batches that are not committed yet. They are kept to avoid reading them again. */
  readonly #uncommitted: CommittedBatch[] = []
  readonly #responses: PendingResponse[] = []
  #cancelSweep: Cancel = () => {}
  #cancelIdle: Cancel = () => {}
  #isClosed = false

  constructor(options: ControllerRunnerOptions) {
    this.#options = options
    this.#controller = this.#readFromLog()
    this.#scheduleSweep(0)
    this.#scheduleIdle(options.endOffset())
  }

  /** The metadata with all changes, committed or not. */
  get image(): MetadataImage {
    return this.#controller.image
  }

  bootstrap(records: readonly MetadataRecord[]): void {
    this.#stepUnasked({ kind: 'bootstrap', records })
  }

  distrustMetadata(): void {
    this.#stepUnasked({ kind: 'metadata-lost', quorumEpoch: this.#options.epoch })
  }

  submit<A extends AnyApi>(
    api: A,
    request: RequestOf<A>,
    client: Requester | null = null,
  ): Promise<ResponseOf<A>> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) return reject(new KafkaError('NOT_CONTROLLER'))
      const response = this.#step({ kind: 'command', api, request, client })
      const upTo = this.#options.endOffset()
      // A response without records waits, too. It may depend on records that could still be lost.
      if (this.#uncommitted.length === 0) resolve(response as ResponseOf<A>)
      else {
        const pending = { upTo, response, resolve: resolve as PendingResponse['resolve'], reject }
        this.#responses.push(pending)
      }
    })
  }

  brokerGone(id: number): void {
    this.#stepUnasked({ kind: 'broker-gone', id })
  }

  /**
   * Returns the batch at this offset and forgets it. Undefined if this controller did not write it.
   */
  take(offset: bigint): CommittedBatch | undefined {
    return this.#uncommitted[0]?.baseOffset === offset ? this.#uncommitted.shift() : undefined
  }

  /** Called when all records before this offset are committed and applied. */
  committed(offset: bigint): void {
    while (this.#responses.length > 0 && this.#responses[0]!.upTo <= offset) {
      const { response, resolve } = this.#responses.shift()!
      resolve(response)
    }
  }

  /** Called when this node is no longer the leader. Whether pending changes survive is unknown. */
  close(): void {
    this.#isClosed = true
    this.#cancelSweep()
    this.#cancelIdle()
    for (const { reject } of this.#responses.splice(0)) reject(new KafkaError('NOT_CONTROLLER'))
  }

  /** A controller with exactly the changes that are in the log. */
  #readFromLog(): Controller {
    const { clock, settings, committed, endOffset } = this.#options
    const image = copyImage(committed)
    for (const { records } of this.#uncommitted) {
      for (const record of records) applyRecord(image, record)
    }
    return newController({ settings, image, nextOffset: endOffset(), now: clock.monotonic() })
  }

  /**
   * A step changes the image before its records are appended. If anything throws in between, the
   * same request would later look like no change, and be acknowledged without a write.
   */
  #decideAndAppend(event: ControllerEvent): ControllerEffect[] {
    const { clock, random, endOffset } = this.#options
    this.#controller.nextOffset = endOffset()
    try {
      const world = { now: clock.monotonic(), wallTime: clock.now(), chance: random }
      const effects = step(this.#controller, event, world)
      for (const effect of effects) if (effect.kind === 'persist') this.#append(effect.records)
      return effects
    } catch (error) {
      // Sessions stay, or a client that repeats its request would keep dead brokers unfenced.
      const { sessions } = this.#controller
      this.#controller = this.#readFromLog()
      for (const [id, session] of sessions) {
        if (this.#controller.sessions.has(id)) this.#controller.sessions.set(id, session)
      }
      throw error
    }
  }

  /** A step that no request waits for, so nobody would catch its error. */
  #stepUnasked(event: ControllerEvent): void {
    try {
      this.#step(event)
    } catch (error) {
      // A disk that fails closes this controller, and the node then stops with that error.
      if (!this.#isClosed) throw error
    }
  }

  #step(event: ControllerEvent): unknown {
    const { clock, logger } = this.#options
    const effects = this.#decideAndAppend(event)
    logBrokerChanges(effects, logger)
    let response: unknown
    for (const effect of effects) {
      switch (effect.kind) {
        case 'answer':
          response = effect.response
          break
        case 'arm-sweep':
          this.#scheduleSweep(effect.at - clock.monotonic())
          break
      }
    }
    return response
  }

  #append(records: readonly MetadataRecord[]): void {
    const { clock, append, epoch } = this.#options
    const now = clock.now()
    const batch = metadataBatch(records, now)
    const baseOffset = append(batch)
    const lastOffset = baseOffset + BigInt(records.length - 1)
    const timestamp = BigInt(now)
    const sizeBytes = batch.length
    this.#uncommitted.push({ baseOffset, lastOffset, epoch, timestamp, sizeBytes, records })
  }

  #scheduleSweep(delayMs: number): void {
    this.#cancelSweep()
    const { clock } = this.#options
    this.#cancelSweep = clock.schedule(delayMs, () => this.#stepUnasked({ kind: 'sweep' }), {
      mayRunEarly: true,
    })
  }

  #scheduleIdle(previousEnd: bigint): void {
    const { clock, idleIntervalMs, endOffset } = this.#options
    if (idleIntervalMs <= 0) return
    this.#cancelIdle = clock.schedule(idleIntervalMs, () => {
      if (endOffset() === previousEnd) this.#stepUnasked({ kind: 'idle' })
      if (!this.#isClosed) this.#scheduleIdle(endOffset())
    })
  }
}

/**
 * An idle Kafka controller writes a NoOpRecord every half second. Here it only does so if
 * `metadata.max.idle.interval.ms` is set. Nothing depends on these records, and an idle local
 * cluster should not use the disk or the processor.
 */
export function idleIntervalMs(configs: BrokerConfigs): number {
  const name = 'metadata.max.idle.interval.ms'
  return configs.text(name) === undefined ? 0 : configs.get(name)
}
