/**
 * Notices when most voters were restored from an older copy than another broker. They would
 * otherwise elect one of themselves, in an epoch that has had a leader, and drop what it committed.
 */

import type { Disk } from '../../host/disk.ts'
import { metadataTopic } from '../../log/directories/names.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { majority } from '../../raft/voters.ts'
import { diskFiles } from '../quorum/quorum-files.ts'
import { readQuorumState } from '../quorum/quorum-state.ts'
import { writeOrder } from './quorum-order.ts'
import { readWitness } from './witness.ts'

export interface BrokerFiles {
  readonly id: number
  readonly disk: Disk
  readonly dataPath: string
  readonly orderPath: string
  readonly isRunning: boolean
}

/** A record of an epoch proves that a majority has voted in it, so they must all know it. */
export function holdBackOutdated(brokers: readonly BrokerFiles[]): void {
  const nodes = brokers.map((broker) => ({
    ...broker,
    witness: readWitness(broker.disk, broker.dataPath),
  }))
  const [newest] = nodes
    .flatMap(({ id, witness }) =>
      witness === null || witness.isRejoining ? [] : { id, ...witness },
    )
    .sort((a, b) => b.lastEpoch - a.lastEpoch)
  if (newest === undefined) return
  const behind = nodes.filter(
    ({ witness, ...broker }) =>
      witness !== null &&
      !witness.isRejoining &&
      witness.epoch < newest.lastEpoch &&
      readEpoch(broker) < newest.lastEpoch &&
      broker.disk.stat(broker.orderPath) === null,
  )
  const knowing = nodes.filter((node) => !behind.includes(node) && !node.witness?.isObserver)
  if (knowing.length >= majority(newest.otherVoters + (newest.isObserver ? 0 : 1))) return
  const cause = `its metadata log is from an older copy than that of broker ${newest.id}`
  for (const { disk, orderPath, isRunning } of behind) {
    if (!isRunning)
      writeOrder(disk, orderPath, { kind: 'rejoin', log: 'keep', isVoter: false, cause })
  }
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
