/** Creates the raft core of this node from its configuration and its files. */
import type { BrokerConfigs } from '../../protocol/configs/effective.ts'
import { lastEpoch } from '../../raft/log-view.ts'
import type { RaftNode, Timing } from '../../raft/node.ts'
import { newNode } from '../../raft/raft.ts'
import type { QuorumOptions } from './options.ts'
import type { QuorumFiles } from './quorum-files.ts'
import { readQuorumState } from './quorum-state.ts'
import type { Recovered } from './recovery.ts'

/** How long a fetch waits for new records. Kafka's followers use the same time. */
const fetchWaitMs = 500

export function raftNode(
  { loader, view, voterSets }: Recovered,
  options: {
    nodeId: number
    directoryId: string
    bootstrap: readonly number[]
    configs: BrokerConfigs
    files: QuorumFiles
    random: { number(): number }
    recovery: QuorumOptions['recovery']
  },
): RaftNode {
  const { nodeId, directoryId, bootstrap, configs, files, random } = options
  const saved = readQuorumState(files)
  // The epoch is written before any of its records.
  const leaderEpoch = lastEpoch(view)
  const hasLostState = (saved?.leaderEpoch ?? 0) < leaderEpoch
  const node = newNode({
    key: { id: nodeId, directoryId },
    voterSets,
    bootstrap,
    timing: timingOf(configs),
    log: view,
    state: hasLostState ? { leaderId: -1, leaderEpoch, votedFor: null } : saved,
    highWatermark: loader.image.offset > 0n ? loader.image.offset : -1n,
    seed: Math.floor(random.number() * 2 ** 31) + 1,
  })
  options.recovery?.check(node, { hasLostState })
  return node
}

function timingOf(configs: BrokerConfigs): Timing {
  return {
    electionTimeoutMs: configs.get('controller.quorum.election.timeout.ms'),
    electionBackoffMaxMs: configs.get('controller.quorum.election.backoff.max.ms'),
    fetchTimeoutMs: configs.get('controller.quorum.fetch.timeout.ms'),
    retryBackoffMs: configs.get('controller.quorum.retry.backoff.ms'),
    fetchWaitMs,
  }
}
