/**
 * Keeps this node's entry among the voters of the quorum up to date. The node adds itself if it is
 * configured to, and updates its endpoints when they change. In a local cluster it also replaces
 * its entry after it has lost its disk. A static voter has no entry. It reports itself to each
 * leader, which needs that for an upgrade of kraft.version.
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import { addRaftVoter } from '../../protocol/apis/add-raft-voter.ts'
import { removeRaftVoter } from '../../protocol/apis/remove-raft-voter.ts'
import { updateRaftVoter } from '../../protocol/apis/update-raft-voter.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import type { RaftNode } from '../../raft/node.ts'
import { currentVoters } from '../../raft/voter-history.ts'
import { isVoter, type ReplicaKey, type Voter } from '../../raft/voters.ts'
import type { Logger } from '../logger.ts'
import type { CallController } from './broker-lifecycle.ts'
import type { QuorumOptions } from './options.ts'

export interface OwnVoterUpdaterOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly clusterId: string
  readonly node: RaftNode
  readonly own: Voter
  /** `controller.quorum.auto.join.enable`, on a controller. */
  readonly joins: boolean
  /** In a local cluster, a node that has lost its disk replaces its own entry, but no other one. */
  readonly replaces: boolean
  /** A node that was a voter before another one took over becomes one again. */
  readonly recovery?: QuorumOptions['recovery']
  readonly intervalMs: () => number
  readonly callController: CallController
}

export type OwnVoterChange =
  | { readonly kind: 'add' | 'update' | 'report'; readonly voter: Voter }
  | { readonly kind: 'remove'; readonly key: ReplicaKey }

/** Null if the entry is right, or if it cannot be changed. */
export function neededChange(
  node: Pick<RaftNode, 'voterSets' | 'leaderId'>,
  {
    own,
    joins,
    replaces,
    isReported,
  }: { own: Voter; joins: boolean; replaces: boolean; isReported: boolean },
): OwnVoterChange | null {
  const { kraftVersion, voters } = currentVoters(node)
  if (node.leaderId < 0) return null
  const known = voters.find(({ id }) => id === own.id)
  if (kraftVersion < 1) {
    const isMissing = known !== undefined && node.leaderId !== own.id && !isReported
    return isMissing ? { kind: 'report', voter: own } : null
  }
  if (known === undefined) return joins ? { kind: 'add', voter: own } : null
  // The entry is for the lost disk. It must be removed before the new one is added (KIP-853).
  if (known.directoryId !== own.directoryId) {
    return joins || replaces ? { kind: 'remove', key: known } : null
  }
  return isSameEntry(known, own) ? null : { kind: 'update', voter: own }
}

function isSameEntry(one: Voter, other: Voter): boolean {
  const text = ({ endpoints, kraftVersion: { min, max } }: Voter) =>
    JSON.stringify([endpoints.map(({ name, host, port }) => [name, host, port]), min, max])
  return text(one) === text(other)
}

/** The delay between the removal of the old entry and the addition of the new one. */
const addAfterRemovalMs = 50

export class OwnVoterUpdater {
  readonly #options: OwnVoterUpdaterOptions
  #cancel: Cancel = () => {}
  #closed = false
  /** The entry for the lost disk was removed, and the new one must be added. */
  #isReplacing = false
  /** The last epoch whose leader got a report. */
  #reportedIn = -1

  constructor(options: OwnVoterUpdaterOptions) {
    this.#options = options
    this.#schedule()
  }

  close(): void {
    this.#closed = true
    this.#cancel()
  }

  /** Whether this node is a voter whose entry has other endpoints than the node. */
  get isOutdated(): boolean {
    const { node, own } = this.#options
    const change = neededChange(node, { own, joins: false, replaces: false, isReported: true })
    return change?.kind === 'update'
  }

  endpointsChanged(): void {
    this.#schedule(0)
  }

  #schedule(delayMs = this.#options.intervalMs()): void {
    this.#cancel()
    if (this.#closed) return
    this.#cancel = this.#options.clock.schedule(delayMs, () => void this.#check(), {
      mayRunEarly: true,
    })
  }

  async #check(): Promise<void> {
    const { node, own, replaces, logger, recovery } = this.#options
    if (isVoter(currentVoters(node).voters, own)) {
      this.#isReplacing = false
      // Until it has rejoined, its log may have the voters from before.
      if (!node.isRejoining) recovery?.noteVoter()
    }
    const isReturning = recovery?.isFormerVoter === true && !node.isRejoining
    const joins = this.#options.joins || this.#isReplacing || isReturning
    const { epoch } = node
    const isReported = this.#reportedIn === epoch
    const change = neededChange(node, { own, replaces, joins, isReported })
    let isRemoved = false
    try {
      if (change !== null) {
        // Set this before the request, because its response may be lost.
        if (change.kind === 'remove') this.#isReplacing = true
        const { errorCode } = await this.#request(change)
        if (change.kind === 'report') {
          // A leader of an older release cannot use the report.
          const isDone = errorCode === 0 || errorCode === code('UNSUPPORTED_VERSION')
          if (isDone) this.#reportedIn = epoch
        } else if (errorCode === 0) {
          logger.info({ change: change.kind }, 'the quorum voters are changing')
        }
        isRemoved = errorCode === 0 && change.kind === 'remove'
      }
    } catch (error) {
      // There is no leader, or a new one. The next check tries again.
      if (!(error instanceof KafkaError)) throw error
    } finally {
      // Until this node votes again, the quorum can lose fewer voters. So add it soon.
      this.#schedule(
        isRemoved || (isReturning && node.leaderId >= 0) ? addAfterRemovalMs : undefined,
      )
    }
  }

  #request(change: OwnVoterChange): Promise<{ errorCode: number }> {
    const { callController, clusterId, node, intervalMs } = this.#options
    if (change.kind === 'remove') {
      const { id: voterId, directoryId: voterDirectoryId } = change.key
      return callController(removeRaftVoter, { clusterId, voterId, voterDirectoryId })
    }
    const { id, directoryId, endpoints, kraftVersion } = change.voter
    const voter = { clusterId, voterId: id, voterDirectoryId: directoryId }
    const listeners = endpoints.map((each) => ({ ...each }))
    if (change.kind === 'add') {
      const timeoutMs = intervalMs()
      const request = { ...voter, timeoutMs, listeners, ackWhenCommitted: false }
      return callController(addRaftVoter, request)
    }
    const { min: minSupportedVersion, max: maxSupportedVersion } = kraftVersion
    return callController(updateRaftVoter, {
      ...voter,
      currentLeaderEpoch: node.epoch,
      listeners,
      kRaftVersionFeature: { minSupportedVersion, maxSupportedVersion },
    })
  }
}
