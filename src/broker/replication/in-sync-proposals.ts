/**
 * Proposes changes of the ISR to the controller, for the partitions that this broker leads. Each
 * proposal is repeated until the controller has answered or newer metadata replace it.
 *
 * There is one request at a time. Proposals that are made meanwhile share the next one: a broker
 * that comes back returns to the ISR of many partitions at once.
 */
import { type Clock, pause } from '../../host/clock.ts'
import type { PartitionEffect } from '../../partition/partition.ts'
import { proposalOutcome } from '../../partition/proposal.ts'
import { alterPartition } from '../../protocol/apis/alter-partition.ts'
import { type ErrorName, errorName, KafkaError } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { Logger } from '../logger.ts'
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts'
import type { HostedReplica } from './hosted-replica.ts'

export type Proposal = Extract<PartitionEffect, { kind: 'propose' }>

export interface ProposalsOptions {
  readonly brokerId: number
  readonly clock: Clock
  readonly logger: Logger
  readonly quorum: () => MetadataQuorum
  /** Carries out effects of the partition core. */
  readonly perform: (hosted: HostedReplica, effects: readonly PartitionEffect[]) => void
}

type PendingProposal = Proposal & { readonly hosted: HostedReplica }
type AlterPartition = RequestOf<typeof alterPartition>

const perRequestMax = 1000
const retryDelayMs = 100

export class InSyncProposals {
  readonly #options: ProposalsOptions
  #pending: PendingProposal[] = []
  #running = false
  #isClosed = false

  constructor(options: ProposalsOptions) {
    this.#options = options
  }

  close(): void {
    this.#isClosed = true
  }

  propose(hosted: HostedReplica, proposal: Proposal): void {
    this.#pending.push({ ...proposal, hosted })
    if (this.#running) return
    this.#running = true
    // One fetch can bring a follower back in sync in many partitions.
    queueMicrotask(() => void this.#run())
  }

  async #run(): Promise<void> {
    while (this.#pending.length > 0 && !this.#isClosed) {
      const unanswered = await this.#send(this.#pending.splice(0, perRequestMax))
      // The partition may have changed meanwhile, and another proposal may replace this one.
      this.#pending = [...this.#pending, ...unanswered].filter(isCurrent)
      if (unanswered.length > 0) await pause(this.#options.clock, retryDelayMs)
    }
    this.#running = false
  }

  /** Returns the proposals that must be repeated, because their outcome is unknown. */
  async #send(proposals: readonly PendingProposal[]): Promise<PendingProposal[]> {
    const { quorum } = this.#options
    try {
      const response = await quorum().forward(alterPartition, this.#request(proposals))
      if (response.errorCode !== 0) throw new KafkaError(errorName(response.errorCode))
      const errorCodes = new Map<string, number>()
      for (const { topicId, partitions } of response.topics) {
        for (const { partitionIndex, errorCode } of partitions) {
          errorCodes.set(`${topicId}/${partitionIndex}`, errorCode)
        }
      }
      return proposals.filter((each) => {
        const { topicId, partition } = each.hosted.log
        const errorCode = errorCodes.get(`${topicId}/${partition}`)
        // The response may lack a partition. Its outcome is unknown, too.
        return errorCode === undefined || this.#isUnknown(each, errorName(errorCode))
      })
    } catch (error) {
      const { logger } = this.#options
      logger.debug({ proposals: proposals.length, error }, 'the controller did not answer')
      return [...proposals]
    }
  }

  /** Handles the controller's answer. Returns whether the outcome is still unknown. */
  #isUnknown(
    { hosted, inSync, partitionEpoch }: PendingProposal,
    error: ErrorName | 'NONE',
  ): boolean {
    const { logger, clock, perform } = this.#options
    const { name } = hosted.log
    if (error === 'NONE') {
      logger.info({ log: name, inSync }, 'the in-sync set changed')
      return false
    }
    const outcome = proposalOutcome(error)
    logger.debug(
      { log: name, inSync, error, outcome },
      'the controller did not accept the in-sync set',
    )
    if (outcome === 'refused') {
      perform(hosted, hosted.step({ kind: 'proposal-refused', partitionEpoch }, clock.monotonic()))
    }
    return outcome === 'unknown'
  }

  #request(proposals: readonly PendingProposal[]): AlterPartition {
    const { brokerId, quorum } = this.#options
    const topics = new Map<string, AlterPartition['topics'][number]>()
    for (const { hosted, inSync, brokerEpochs, leaderEpoch, partitionEpoch } of proposals) {
      const { topicId, partition: partitionIndex } = hosted.log
      const topic = topics.get(topicId) ?? { topicId, partitions: [] }
      topics.set(topicId, topic)
      const newIsrWithEpochs = inSync.map((id, i) => ({
        brokerId: id,
        brokerEpoch: brokerEpochs[i]!,
      }))
      const change = { partitionIndex, leaderEpoch, newIsr: [], newIsrWithEpochs, partitionEpoch }
      topic.partitions.push({ ...change, leaderRecoveryState: 0 })
    }
    return { brokerId, brokerEpoch: quorum().brokerEpoch, topics: [...topics.values()] }
  }
}

const isCurrent = ({ hosted, inSync }: PendingProposal): boolean =>
  hosted.leading && hosted.state.proposed === inSync
