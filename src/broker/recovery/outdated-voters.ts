/**
 * Notices when most voters were restored from an older copy than another broker. They would
 * otherwise elect one of themselves, perhaps in an epoch that has had a leader, and drop commits.
 */

import { smaller } from '../../base/bigint.ts'
import type { Disk } from '../../host/disk.ts'
import { metadataTopic } from '../../log/directories/names.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { OffsetAndEpoch } from '../../raft/log-view.ts'
import { majority } from '../../raft/voters.ts'
import { diskFiles } from '../quorum/quorum-files.ts'
import { readQuorumState } from '../quorum/quorum-state.ts'
import { snapshotsIn } from '../quorum/snapshots.ts'
import { surveyMetadata } from './metadata-survey.ts'
import { writeOrder } from './quorum-order.ts'
import { readWitness, type Witness } from './witness.ts'

export interface BrokerFiles {
  readonly id: number
  readonly disk: Disk
  readonly dataPath: string
  readonly orderPath: string
  readonly isRunning: boolean
}

type Node = BrokerFiles & { readonly witness: Witness | null }

/** Something that the files of one broker prove about a majority of the voters. */
interface Proof {
  readonly brokerId: number
  /** Only reads the witness, which may lag behind. */
  readonly mayFail: (witness: Witness) => boolean
  readonly fails: (node: Node) => boolean
}

/**
 * A record of an epoch proves that a majority has voted in it, and a committed record that a
 * majority has flushed it. These needn't be the same voters, so each proof has its own count.
 */
export function holdBackOutdated(brokers: readonly BrokerFiles[]): void {
  const nodes = readNodes(brokers)
  const trusted = nodes
    .flatMap((node) =>
      node.witness === null || node.witness.isRejoining
        ? []
        : { id: node.id, ...node.witness, lastEpoch: findLastEpoch(node) },
    )
    .sort((a, b) => b.lastEpoch - a.lastEpoch || Number(findCommittedEnd(b) - findCommittedEnd(a)))
  const [newest] = trusted
  if (newest === undefined) return
  const unordered = nodes.filter(({ disk, orderPath }) => disk.stat(orderPath) === null)
  const proofs = [
    proveEpoch(newest.id, newest.lastEpoch),
    ...trusted
      .filter(({ id }) => id === newest.id || unordered.some((node) => node.id === id))
      .map((own) =>
        proveCommit(own.id, { epoch: own.lastEpoch, endOffset: findCommittedEnd(own) }),
      ),
    ...unordered.flatMap((node) => listSnapshots(node).map((id) => proveCommit(node.id, id))),
  ]
  const votersCount = newest.otherVoters + (newest.isObserver ? 0 : 1)
  // Half of an even number can't elect a leader, and may be all that a removed voter leaves behind.
  const fallsShortWithout = (some: readonly Node[]) =>
    nodes.filter((node) => !some.includes(node) && !node.witness?.isObserver).length <=
    votersCount - majority(votersCount)
  const heldBack = new Set<Node>()
  for (const { brokerId, mayFail, fails } of proofs) {
    const suspects = unordered.filter(
      ({ witness }) => witness !== null && !witness.isRejoining && mayFail(witness),
    )
    if (!fallsShortWithout(suspects)) continue
    const behind = suspects.filter(fails)
    if (!fallsShortWithout(behind)) continue
    const cause = `its metadata log is from an older copy than that of broker ${brokerId}`
    for (const node of behind.filter((one) => !one.isRunning && !heldBack.has(one))) {
      writeOrder(node.disk, node.orderPath, { kind: 'rejoin', log: 'keep', isVoter: false, cause })
      heldBack.add(node)
    }
  }
}

const proveEpoch = (brokerId: number, epoch: number): Proof => ({
  brokerId,
  mayFail: (witness) => witness.epoch < epoch,
  fails: (node) => readEpoch(node) < epoch,
})

/**
 * `epoch` is at least that of the last committed record. A log with a later one has that record,
 * or comes from a takeover, which has reported what it lacks.
 */
const proveCommit = (brokerId: number, { epoch, endOffset }: OffsetAndEpoch): Proof => ({
  brokerId,
  mayFail: (witness) => BigInt(witness.flushedTo) < endOffset,
  fails: ({ disk, dataPath, witness, isRunning }) => {
    if (isRunning) return false
    const { position } = surveyMetadata(disk, dataPath, witness)
    return position.lastEpoch <= epoch && BigInt(position.endOffset) < endOffset
  },
})

/** A snapshot has only committed records, and shows that even if the witness is gone. */
function listSnapshots({ disk, dataPath }: BrokerFiles): OffsetAndEpoch[] {
  const folder = `${dataPath}/${metadataTopic}-0`
  return disk.stat(folder)?.isDirectory ? snapshotsIn(diskFiles(disk, folder)).slice(-1) : []
}

/** A power failure may take a witness back, even to nothing. The synced files then decide. */
function readNodes(brokers: readonly BrokerFiles[]): Node[] {
  const witnesses = brokers.map(({ disk, dataPath }) => readWitness(disk, dataPath))
  const voter = witnesses.find((witness) => witness && !witness.isObserver && !witness.isRejoining)
  const blank = voter && { ...voter, flushedTo: '0', committedTo: '0', lastEpoch: -1, epoch: -1 }
  return brokers.map((broker, index) => ({
    ...broker,
    witness: witnesses[index] ?? (blank && Number.isFinite(readEpoch(broker)) ? blank : null),
  }))
}

const findCommittedEnd = ({ committedTo = '0', flushedTo }: Witness): bigint =>
  smaller(BigInt(committedTo), BigInt(flushedTo))

function findLastEpoch(node: Node): number {
  const { disk, dataPath, witness, isRunning } = node
  const epoch = readEpoch(node)
  if (isRunning || epoch <= witness!.lastEpoch) return witness!.lastEpoch
  const { lastEpoch } = surveyMetadata(disk, dataPath, witness).position
  // No checksum covers a batch's epoch, so `quorum-state` has to confirm it.
  return Number.isFinite(epoch) && lastEpoch <= epoch
    ? Math.max(lastEpoch, witness!.lastEpoch)
    : witness!.lastEpoch
}

/** A voter without a readable file rejoins anyway. */
function readEpoch({ disk, dataPath }: BrokerFiles): number {
  try {
    return (
      readQuorumState(diskFiles(disk, `${dataPath}/${metadataTopic}-0`))?.leaderEpoch ?? Infinity
    )
  } catch (error) {
    if (error instanceof KafkaError) return Infinity
    throw error
  }
}
