/** Decides how a cluster goes on when no majority of its voters can vote. */
import { nameBrokers } from '../../base/format.ts'
import { isSame, majority } from '../../raft/voters.ts'
import { comparePositions, type QuorumOrder, type Standing } from './quorum-order.ts'

export interface QuorumNode {
  readonly id: number
  /** Null if the broker doesn't run. */
  readonly standing: Standing | null
}

export interface QuorumPlan {
  /** The broker with the best metadata log. */
  readonly leaderId: number
  readonly endOffset: string
  /** The running brokers, and those of them that can't vote. */
  readonly present: readonly number[]
  readonly damaged: readonly number[]
  /** The voters that don't run. Only the user may decide to go on without them. */
  readonly absent: readonly number[]
  /** Whether a majority may have acknowledged a record that the best log lacks. */
  readonly mayHaveLost: boolean
  /** In parentheses after a space, or empty. */
  readonly reasons: string
  /** The leader's is last: no node may lead before every other one is bound to rejoin. */
  readonly orders: readonly (readonly [id: number, order: QuorumOrder])[]
}

/** An absent or wiped voter may have known later epochs than the others. */
const skippedEpochs = 1000

/** `nodes` are all brokers of the cluster. Null if they can elect a leader, or if it has others. */
export function planQuorum(nodes: readonly QuorumNode[], votersWanted: number): QuorumPlan | null {
  const present = nodes.flatMap(({ id, standing }) => (standing ? { id, ...standing } : []))
  const canVote = (voter: Standing['voters'][number]) =>
    present.some((node) => node.canVote && isSame(voter, node))
  const canWin = (node: (typeof present)[number]) =>
    node.canVote &&
    node.voters.some((voter) => isSame(voter, node)) &&
    node.voters.filter(canVote).length >= majority(node.voters.length)
  const [best] = present.toSorted(
    (a, b) => comparePositions(b.log, a.log) || Number(b.isWhole) - Number(a.isWhole),
  )
  if (best === undefined || present.some(canWin)) return null
  const ids = nodes.map(({ id }) => id)
  const known = [best, ...present].find(({ voters }) => voters.length > 0)?.voters
  const voterIds = known?.map(({ id }) => id) ?? ids
  if (!voterIds.every((id) => ids.includes(id))) return null
  const find = (id: number) => present.find((node) => node.id === id)
  const absent = voterIds.filter((id) => find(id) === undefined)
  const damaged = voterIds.filter(
    (id) => find(id) !== undefined && !known?.some((voter) => voter.id === id && canVote(voter)),
  )
  const mayHaveMore = (id: number) => {
    const acknowledged = find(id)?.acknowledged
    return !acknowledged || comparePositions(acknowledged, best.log) > 0
  }
  const mayHaveLost = voterIds.filter(mayHaveMore).length >= majority(voterIds.length)
  const reasons = describeReasons(damaged, absent)
  const cause = `no majority of the metadata quorum could vote${reasons}`
  const votersCount = Math.max(votersWanted, known?.length ?? 0)
  // If an observer takes over, it replaces a voter, so that their number stays odd.
  // After an earlier takeover, the log lacks the voters that haven't returned yet.
  const candidates = new Set([...voterIds, ...ids])
  const returning = [...candidates].filter((id) => id !== best.id).slice(0, votersCount - 1)
  const epoch = Math.max(...present.map((node) => node.epoch)) + skippedEpochs
  const rejoin = (id: number): QuorumOrder => ({
    kind: 'rejoin',
    log: find(id)?.isWhole ? 'keep' : 'replace',
    isVoter: returning.includes(id),
    epoch,
    cause: `the cluster went on from the metadata log of broker ${best.id}`,
  })
  return {
    leaderId: best.id,
    endOffset: best.log.endOffset,
    present: present.map(({ id }) => id),
    damaged,
    absent,
    mayHaveLost,
    reasons,
    orders: [
      ...ids.filter((id) => id !== best.id).map((id) => [id, rejoin(id)] as const),
      [best.id, { kind: 'lead', epoch, log: best.log, mayHaveLost, cause }],
    ],
  }
}

function describeReasons(damaged: readonly number[], absent: readonly number[]): string {
  const reasons = [
    ...(damaged.length > 0
      ? [`missing, damaged or outdated metadata on ${nameBrokers(damaged)}`]
      : []),
    ...(absent.length > 0 ? [`${nameBrokers(absent)} not running`] : []),
  ]
  return reasons.length === 0 ? '' : ` (${reasons.join('; ')})`
}
