/** What a node starts with: its own voter entry, the cluster's first records, and the voters. */
import { zeroUuid } from '../../base/uuid.ts'
import type { MetadataRecord } from '../../metadata/records.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Voter, VoterSet } from '../../raft/voters.ts'
import { bootstrapRecords, formatVoters, kraftVersions, readBootstrapSnapshot } from './format.ts'
import { voterEndpoint } from './node-addresses.ts'
import type { QuorumOptions } from './options.ts'
import { staticVoterIds } from './quorum-state.ts'
import { snapshotsIn } from './snapshots.ts'

export interface Bootstrap {
  /** This node as a Voters record would name it. Its endpoints follow the open listeners. */
  readonly own: Voter
  /** The first active controller writes these records. Throws if their file is damaged. */
  readonly getRecords: () => readonly MetadataRecord[]
  /** These voters count until the log names others. */
  readonly configured: VoterSet
}

/** Formats the log directory if it is new. */
export function bootstrapQuorum(options: QuorumOptions): Bootstrap {
  const { log, files, clock, nodeId, directoryId = zeroUuid, registration } = options
  const own = {
    id: nodeId,
    directoryId,
    get endpoints() {
      return registration.controllerEndpoints.map((each) => voterEndpoint(nodeId, each))
    },
    kraftVersion: kraftVersions,
  }
  const getRecords = readFirstRecords(options)
  const isEmpty = log.logEndOffset === 0n && snapshotsIn(files).length === 0
  if (isEmpty && options.fresh === 'standalone') formatVoters(files, [own], clock.now())
  const alone = options.fresh === 'join' ? [] : [nodeId]
  const known = options.voterIds.length > 0 ? options.voterIds : staticVoterIds(files)
  return { own, getRecords, configured: staticVoters(known.length > 0 ? known : alone) }
}

/** Only a cluster without metadata needs them, so damage doesn't stop a node that has a log. */
function readFirstRecords({
  log,
  files,
  rootFiles,
  clock,
}: QuorumOptions): Bootstrap['getRecords'] {
  const formatted = readBootstrapSnapshot(files)
  if (formatted.length > 0) return () => formatted
  try {
    const records = bootstrapRecords(rootFiles, clock.now())
    return () => records
  } catch (error) {
    const isDiskFailure = error instanceof KafkaError && error.error === 'KAFKA_STORAGE_ERROR'
    if (log.logEndOffset === 0n || isDiskFailure) throw error
    return () => {
      throw error
    }
  }
}

/** Static voters have no directory ids. Their addresses are in the configuration. */
export function staticVoters(ids: readonly number[]): VoterSet {
  const kraftVersion = { min: 0, max: 0 }
  const voter = (id: number) => ({ id, directoryId: zeroUuid, endpoints: [], kraftVersion })
  return { offset: -1n, kraftVersion: 0, voters: ids.map(voter) }
}
