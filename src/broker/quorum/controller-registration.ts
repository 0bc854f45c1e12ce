/** Registers this node as a controller, with its endpoints and supported features (KIP-919). */
import { uuidFrom } from '../../base/uuid.ts'
import { type Clock, pause } from '../../host/clock.ts'
import { recordVersions, supportedFeatures } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { controllerRegistration } from '../../protocol/apis/controller-registration.ts'
import { errorName, KafkaError } from '../../protocol/errors.ts'
import type { Logger } from '../logger.ts'
import type { CallController } from './broker-lifecycle.ts'
import type { QuorumOptions } from './options.ts'

export interface ControllerRegistrationOptions
  extends Pick<QuorumOptions, 'nodeId' | 'random' | 'registration'> {
  readonly clock: Clock
  readonly logger: Logger
  readonly image: MetadataImage
  readonly callController: CallController
}

const retryDelayMs = 1000

export class ControllerRegistration {
  readonly #options: ControllerRegistrationOptions
  #incarnationId: string | null = null
  /** The cluster's metadata.version is below 3.7-IV0, which has no record for controllers. */
  #isPostponed = false
  #isClosed = false

  constructor(options: ControllerRegistrationOptions) {
    this.#options = options
  }

  /**
   * Throws if the active controller refuses the registration. If the cluster's metadata.version is
   * too low for it, the registration is repeated after the upgrade.
   */
  async register(callController = this.#options.callController): Promise<void> {
    const { nodeId, random, registration } = this.#options
    this.#incarnationId ??= uuidFrom(random)
    const { errorCode, errorMessage } = await callController(controllerRegistration, {
      controllerId: nodeId,
      incarnationId: this.#incarnationId,
      zkMigrationReady: false,
      listeners: [...registration.controllerEndpoints],
      features: [...supportedFeatures],
    })
    const error = errorName(errorCode)
    this.#isPostponed = error === 'UNSUPPORTED_VERSION'
    if (error !== 'NONE' && !this.#isPostponed) throw new KafkaError(error, errorMessage)
  }

  /** Whether the image has this process's registration, or can't have one. */
  get isApplied(): boolean {
    const { image, nodeId } = this.#options
    return this.#isPostponed || image.controllers.get(nodeId)?.incarnationId === this.#incarnationId
  }

  /** Called when the level of a feature has changed, perhaps that of metadata.version. */
  featuresChanged(): void {
    if (this.#isPostponed && recordVersions(this.#options.image).controllers) {
      void this.#registerLate()
    }
  }

  close(): void {
    this.#isClosed = true
  }

  async #registerLate(): Promise<void> {
    const { clock, logger } = this.#options
    this.#isPostponed = false
    while (!this.#isClosed) {
      try {
        return await this.register()
      } catch (error) {
        logger.warn({ error }, 'cannot register this controller; retrying')
      }
      await pause(clock, retryDelayMs)
    }
  }
}
