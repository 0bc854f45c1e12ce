/**
 * Requests that change the voters of the quorum (KIP-853): AddRaftVoter, RemoveRaftVoter,
 * UpdateRaftVoter, and the upgrade from static voters to voters in the log. The raft core decides
 * whether a change is valid.
 */
import type { MetadataImage } from '../../metadata/image.ts'
import type { addRaftVoter } from '../../protocol/apis/add-raft-voter.ts'
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import type { removeRaftVoter } from '../../protocol/apis/remove-raft-voter.ts'
import type { updateRaftVoter } from '../../protocol/apis/update-raft-voter.ts'
import { code, type ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { RequestOf, SentResponseOf } from '../../protocol/schema.ts'
import { changeError, type Refusal } from '../../raft/change-voters.ts'
import type { RaftNode } from '../../raft/node.ts'
import type { Voter, VoterChange } from '../../raft/voters.ts'
import type { Logger } from '../logger.ts'
import { hostAndPort } from '../network/listener-addresses.ts'
import { type NodeAddresses, voterEndpoint } from './node-addresses.ts'
import { type Peers, versionsRequest } from './peers.ts'
import type { RaftRunner } from './raft-runner.ts'

export interface VoterRequestsOptions {
  readonly logger: Logger
  readonly raft: RaftRunner
  readonly peers: Peers
  readonly clusterId: string
  readonly image: MetadataImage
  readonly requestTimeoutMs: () => number
  readonly addresses: NodeAddresses
  readonly own: Voter
}

const feature = 'kraft.version'

export class VoterRequests {
  readonly #options: VoterRequestsOptions
  /** Static voters that have reported themselves with UpdateRaftVoter, and in which epoch. */
  readonly #reported = new Map<number, { readonly voter: Voter; readonly epoch: number }>()
  /** For each voter, the last unreachable address that was logged. */
  readonly #unreachable = new Map<number, string>()

  constructor(options: VoterRequestsOptions) {
    this.#options = options
  }

  async add(request: RequestOf<typeof addRaftVoter>): Promise<SentResponseOf<typeof addRaftVoter>> {
    const { voterId: id, voterDirectoryId: directoryId, listeners, ackWhenCommitted } = request
    const endpoints = listeners.map((each) => ({ ...each }))
    const requested: Voter = { id, directoryId, endpoints, kraftVersion: { min: 0, max: 1 } }
    const refused = this.#refused(request.clusterId, { kind: 'add', voter: requested })
    if (refused !== null) return response(refused)
    this.#options.addresses.learnFrom(id, endpoints)
    try {
      const voter = { ...requested, kraftVersion: await this.#supportedLevels(id) }
      const timeoutMs = Math.max(request.timeoutMs, 1)
      return response(await this.#change({ kind: 'add', voter }, { ackWhenCommitted, timeoutMs }))
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return response({
        error: 'REQUEST_TIMED_OUT',
        message: `Aborted add voter operation for since API_VERSIONS returned an error ${error.error}`,
      })
    }
  }

  async remove(
    request: RequestOf<typeof removeRaftVoter>,
  ): Promise<SentResponseOf<typeof removeRaftVoter>> {
    const { voterId: id, voterDirectoryId: directoryId } = request
    const change: VoterChange = { kind: 'remove', key: { id, directoryId } }
    const refused = this.#refused(request.clusterId, change)
    if (refused !== null) return response(refused)
    const timeoutMs = this.#options.requestTimeoutMs()
    return response(await this.#change(change, { ackWhenCommitted: true, timeoutMs }))
  }

  async update(
    request: RequestOf<typeof updateRaftVoter>,
  ): Promise<SentResponseOf<typeof updateRaftVoter>> {
    const { voterId: id, voterDirectoryId: directoryId, listeners, kRaftVersionFeature } = request
    const { minSupportedVersion: min, maxSupportedVersion: max } = kRaftVersionFeature
    const endpoints = listeners.map((each) => ({ ...each }))
    const voter: Voter = { id, directoryId, endpoints, kraftVersion: { min, max } }
    const change: VoterChange = { kind: 'update', voter }
    const { node } = this.#options.raft
    const { error } =
      this.#refused(request.clusterId, change) ??
      (await this.#checkAddress(voter)) ??
      (await this.#change(change, { ackWhenCommitted: false, timeoutMs: 1 }))
    const isStatic = error === 'UNSUPPORTED_VERSION' && node.voters.some((each) => each.id === id)
    if (isStatic) this.#reported.set(id, { voter, epoch: node.epoch })
    const { errorCode } = response({ error: isStatic ? 'NONE' : error, message: null })
    const currentLeader = { leaderId: node.leaderId, leaderEpoch: node.epoch, host: '', port: 0 }
    return { throttleTimeMs: 0, errorCode, currentLeader }
  }

  /**
   * Replaces the static voters by voters in the log. The leader must know the directory ids and
   * endpoints of all of them.
   */
  async upgrade(kraftVersion: number): Promise<Refusal> {
    const refused = this.validateUpgrade(kraftVersion)
    if (refused.error !== 'NONE') return refused
    const timeoutMs = this.#options.requestTimeoutMs()
    const voters = this.#knownVoters() as Voter[]
    const change = { kind: 'upgrade', kraftVersion, voters } as const
    return this.#change(change, { ackWhenCommitted: true, timeoutMs })
  }

  /** Returns the error that `upgrade` would have. */
  validateUpgrade(kraftVersion: number): Refusal {
    for (const voter of this.#knownVoters()) {
      const isMissing = voter.directoryId === null || voter.endpoints.length === 0
      if (!isMissing && voter.kraftVersion.max >= kraftVersion) continue
      const why = isMissing ? 'has not contacted the leader yet' : 'does not support this version'
      return {
        error: 'INVALID_UPDATE_VERSION',
        message: `Invalid update version ${kraftVersion} for feature ${feature}. Controller ${voter.id} ${why}.`,
      }
    }
    return { error: 'NONE', message: null }
  }

  /**
   * Refuses a new address that doesn't answer. With it in the log, the voter would get no requests
   * for its vote, and the quorum might never elect another leader (KAFKA-20661).
   */
  async #checkAddress({ id, endpoints }: Voter): Promise<Refusal | null> {
    const { addresses, peers, own, logger } = this.#options
    const [wanted, known] = [addresses.findIn(endpoints), addresses.of(id)]
    if (id === own.id || wanted === null || known === null) return null
    const address = hostAndPort(wanted)
    if (address === hostAndPort(known) || (await peers.isReachable?.(id, wanted)) !== false) {
      this.#unreachable.delete(id)
      return null
    }
    if (this.#unreachable.get(id) !== address) {
      this.#unreachable.set(id, address)
      logger.warn(
        { voterId: id },
        `controller ${id} doesn't answer at ${address}, so the quorum keeps ${hostAndPort(known)}; check its advertised.listeners`,
      )
    }
    return { error: 'REQUEST_TIMED_OUT', message: null }
  }

  #knownVoters() {
    const { node } = this.#options.raft
    return node.voters.map((voter) => this.#known(node, voter))
  }

  /** A voter of an older release reports nothing, but may have registered as a controller. */
  #known({ leading, epoch }: RaftNode, { id }: Voter) {
    const { own, image } = this.#options
    if (id === own.id) return { ...own }
    const reported = this.#reported.get(id)
    // The voter may have another directory since an earlier epoch.
    if (reported?.epoch === epoch) return reported.voter
    const registered = image.controllers.get(id)
    const directoryId = leading?.replicas.get(id)?.key.directoryId ?? null
    const endpoints = (registered?.endpoints ?? []).map(({ name, host, port }) => {
      return voterEndpoint(id, { name, host, port })
    })
    const level = registered?.features.find(({ name }) => name === feature)
    const kraftVersion = {
      min: level?.minSupportedVersion ?? 0,
      max: level?.maxSupportedVersion ?? 0,
    }
    return { id, directoryId, endpoints, kraftVersion }
  }

  #change(
    change: VoterChange,
    options: { ackWhenCommitted: boolean; timeoutMs: number },
  ): Promise<Refusal> {
    return this.#options.raft.changeVoters(change, options)
  }

  #refused(clusterId: string | null, change: VoterChange): Refusal | null {
    const own = this.#options.clusterId
    if (clusterId === null || clusterId === own) return changeError(this.#options.raft.node, change)
    return {
      error: 'INCONSISTENT_CLUSTER_ID',
      message: `The given id "${clusterId}" doesn't match the cluster id "${own}"`,
    }
  }

  async #supportedLevels(id: number): Promise<Voter['kraftVersion']> {
    const { peers, requestTimeoutMs } = this.#options
    const timeoutMs = requestTimeoutMs()
    const versions = await peers.call(id, apiVersions, versionsRequest, { timeoutMs })
    if (versions.errorCode !== 0) throw new KafkaError('UNSUPPORTED_VERSION')
    const level = versions.supportedFeatures.find(({ name }) => name === feature)
    return { min: level?.minVersion ?? 0, max: level?.maxVersion ?? 0 }
  }
}

function response({ error, message }: Refusal): {
  throttleTimeMs: number
  errorCode: number
  errorMessage: string | null
} {
  // With this error, a node that has forwarded the request looks for the new leader.
  const returned: ErrorName | 'NONE' = error === 'NOT_LEADER_OR_FOLLOWER' ? 'NOT_CONTROLLER' : error
  return { throttleTimeMs: 0, errorCode: code(returned), errorMessage: message }
}
