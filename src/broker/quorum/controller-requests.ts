/**
 * Handles the requests to the active controller. The raft core answers those about the quorum, and
 * the controller core all others.
 */
import { assert } from '../../base/assert.ts'
import { isCommand } from '../../metadata/commands.ts'
import { addRaftVoter } from '../../protocol/apis/add-raft-voter.ts'
import { describeQuorum } from '../../protocol/apis/describe-quorum.ts'
import { removeRaftVoter } from '../../protocol/apis/remove-raft-voter.ts'
import { rollBackMetadata } from '../../protocol/apis/roll-back-metadata.ts'
import { updateFeatures } from '../../protocol/apis/update-features.ts'
import { updateRaftVoter } from '../../protocol/apis/update-raft-voter.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import type { Requester } from '../../protocol/principal.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../protocol/schema.ts'
import { currentVoters } from '../../raft/voter-history.ts'
import type { ControllerRunner } from './controller-runner.ts'
import { describe } from './describe-quorum.ts'
import type { QuorumOptions } from './options.ts'
import { VoterRequests, type VoterRequestsOptions } from './voter-requests.ts'

type QuorumHandler = (request: never, controller: ControllerRunner) => Promise<unknown>

type Options = VoterRequestsOptions & Pick<QuorumOptions, 'clock' | 'nodeId' | 'isRollbackWanted'>

export class ControllerRequests {
  readonly #options: Options
  readonly #voters: VoterRequests
  readonly #quorumHandlers: ReadonlyMap<number, QuorumHandler>

  constructor(options: Options) {
    this.#options = options
    const voters = new VoterRequests(options)
    this.#voters = voters
    this.#quorumHandlers = new Map<number, QuorumHandler>([
      [describeQuorum.key, async (request) => this.#describe(request)],
      [addRaftVoter.key, (request) => voters.add(request)],
      [removeRaftVoter.key, (request) => voters.remove(request)],
      [updateRaftVoter.key, (request) => voters.update(request)],
      [updateFeatures.key, (request, controller) => this.#updateFeatures(request, controller)],
      [rollBackMetadata.key, (request, controller) => this.#rollBack(request, controller)],
    ])
  }

  submit<A extends AnyApi>(
    controller: ControllerRunner,
    api: A,
    request: RequestOf<A>,
    client: Requester | null,
  ): Promise<ResponseOf<A>> {
    const handle = this.#quorumHandlers.get(api.key)
    if (handle !== undefined) return handle(request as never, controller) as Promise<ResponseOf<A>>
    assert(isCommand(api), `${api.name} is not a controller request`)
    return controller.submit(api, request, client)
  }

  async #rollBack(request: RequestOf<typeof rollBackMetadata>, controller: ControllerRunner) {
    const { nodeId, logger, isRollbackWanted } = this.#options
    const isConnected = request.connectedIds.includes(nodeId)
    if (isConnected && (await isRollbackWanted?.(request.rollbackId)) === false) {
      logger.info({}, 'refusing a rollback whose client has left')
      throw new KafkaError(
        'INVALID_REQUEST',
        'the client has lost its connection to the controller',
      )
    }
    return controller.submit(rollBackMetadata, request)
  }

  #describe(request: RequestOf<typeof describeQuorum>) {
    const { clock, raft, image } = this.#options
    const now = { wall: clock.now(), monotonic: clock.monotonic() }
    return describe({ node: raft.node, image, now }, request)
  }

  /**
   * The quorum changes kraft.version, and the controller all other features. Either all features
   * change or none. So the controller only validates the request first. Then the quorum changes,
   * which may fail, and the other features last.
   */
  async #updateFeatures(request: RequestOf<typeof updateFeatures>, controller: ControllerRunner) {
    const wanted = request.featureUpdates.find(({ feature }) => feature === 'kraft.version')
    const level = wanted?.maxVersionLevel ?? 0
    const current = currentVoters(this.#options.raft.node).kraftVersion
    if (level <= current) return controller.submit(updateFeatures, request)
    const validated = await controller.submit(updateFeatures, { ...request, validateOnly: true })
    if (validated.errorCode !== 0) return validated
    const { error, message } = request.validateOnly
      ? this.#voters.validateUpgrade(level)
      : await this.#voters.upgrade(level)
    if (error !== 'NONE') {
      return { ...validated, errorCode: code(error), errorMessage: message, results: [] }
    }
    return request.validateOnly ? validated : controller.submit(updateFeatures, request)
  }
}
