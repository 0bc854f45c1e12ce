/** Waits for a leader of the metadata quorum, on a node that can't open its own log. */
import { zeroUuid } from '../../base/uuid.ts'
import { type Clock, pause } from '../../host/clock.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import type { RaftResponse } from '../../raft/messages.ts'
import type { Peers } from '../quorum/peers.ts'
import { sendToPeer } from '../quorum/raft-client.ts'

export interface LeaderSearch {
  readonly clock: Clock
  readonly peers: Peers
  readonly clusterId: string
  readonly ids: readonly number[]
  readonly timeoutMs: number
  readonly isClosed: () => boolean
}

const retryMs = 20
const requestTimeoutMs = 1000

/** Resolves with false if there is none in time. Never resolves once the node is closed. */
export function awaitLeader(search: LeaderSearch): Promise<boolean> {
  const { clock, ids, timeoutMs, isClosed } = search
  const deadline = clock.monotonic() + timeoutMs
  let isOver = false
  return new Promise((resolve, reject) => {
    const poll = async (id: number) => {
      let epoch = 0
      while (!isOver && !isClosed()) {
        const response = await askForEpoch(search, id, epoch).catch(ignoreKafkaError)
        if (isClosed()) return
        // Only the leader itself answers a fetch without an error.
        const isFound = response?.error === 'NONE'
        if (isFound || clock.monotonic() >= deadline) {
          isOver = true
          return resolve(isFound)
        }
        epoch = response?.epoch ?? epoch
        await pause(clock, retryMs)
      }
    }
    for (const id of ids) poll(id).catch(reject)
  })
}

/** Sends a fetch that changes nothing. Its response has the node's epoch. */
export function askForEpoch(
  { peers, clusterId }: Pick<LeaderSearch, 'peers' | 'clusterId'>,
  to: number,
  epoch: number,
): Promise<RaftResponse> {
  const request = {
    kind: 'fetch',
    id: 0,
    epoch,
    replica: { id: -1, directoryId: zeroUuid },
    // No log has this position, so the response has no records.
    fetchOffset: 1n << 62n,
    lastFetchedEpoch: 0,
    highWatermark: -1n,
    waitMs: 0,
  } as const
  const call = { to, clusterId, request, endpoints: [], timeoutMs: requestTimeoutMs }
  return sendToPeer(peers, { ...call, learnAddress: () => {} })
}
