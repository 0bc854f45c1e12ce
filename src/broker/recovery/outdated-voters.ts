/**
 * Notices when most voters were restored from an older copy than another broker. They would
 * otherwise elect one of themselves, perhaps in an epoch that has had a leader, and drop commits.
 */

import { smaller } from '../../base/bigint.ts'
import type { Disk } from '../../host/disk.ts'
import { metadataTopic } from '../../log/directories/names.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { majority } from '../../raft/voters.ts'
import { diskFiles } from '../quorum/quorum-files.ts'
import { readQuorumState } from '../quorum/quorum-state.ts'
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

/**
 * A record of an epoch proves that a majority has voted in it, and a committed record that a
 * majority has flushed it. So they must all know it.
 */
export function holdBackOutdated(brokers: readonly BrokerFiles[]): void {
  const nodes = readNodes(brokers)
  const [newest] = nodes
    .flatMap((node) =>
      node.witness === null || node.witness.isRejoining
        ? []
        : { id: node.id, ...node.witness, lastEpoch: findLastEpoch(node) },
    )
    .sort((a, b) => b.lastEpoch - a.lastEpoch || Number(findCommittedEnd(b) - findCommittedEnd(a)))
  if (newest === undefined) return
  const suspects = nodes.filter(
    ({ witness, disk, orderPath }) =>
      witness !== null &&
      !witness.isRejoining &&
      (witness.epoch < newest.lastEpoch || BigInt(witness.flushedTo) < findCommittedEnd(newest)) &&
      disk.stat(orderPath) === null,
  )
  const hasMajorityWithout = (some: readonly Node[]) =>
    nodes.filter((node) => !some.includes(node) && !node.witness?.isObserver).length >=
    majority(newest.otherVoters + (newest.isObserver ? 0 : 1))
  if (hasMajorityWithout(suspects)) return
  const behind = suspects.filter((node) => isBehind(node, newest))
  if (hasMajorityWithout(behind)) return
  const cause = `its metadata log is from an older copy than that of broker ${newest.id}`
  for (const { disk, orderPath, isRunning } of behind) {
    if (!isRunning)
      writeOrder(disk, orderPath, { kind: 'rejoin', log: 'keep', isVoter: false, cause })
  }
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

function isBehind(node: Node, newest: Witness): boolean {
  const { disk, dataPath, witness, isRunning } = node
  if (witness!.epoch < newest.lastEpoch && readEpoch(node) < newest.lastEpoch) return true
  if (isRunning) return false
  const { position } = surveyMetadata(disk, dataPath, witness)
  return BigInt(position.endOffset) < findCommittedEnd(newest)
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
