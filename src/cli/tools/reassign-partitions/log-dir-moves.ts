/** Moves replicas between the log directories of a broker (KIP-113). */
import { alterReplicaLogDirs, type LogDir } from '../../../client/admin/log-dirs.ts'
import type { Cluster } from '../../../client/cluster.ts'
import {
  comparePartitions,
  keyOf,
  partitionKey,
  type TopicPartition,
} from '../../../client/topic-partition.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { pause } from '../../../host/clock.ts'
import { commandFailed, type Target } from './plan-file.ts'
import { readDirsOfBrokers } from './replicas.ts'

/** A replica and its new log directory. */
export type DirMove = TopicPartition & { readonly brokerId: number; readonly path: string }

export type DirMoveState =
  | { kind: 'missing' }
  | { kind: 'active'; current: string; future: string }
  /** The replica is in another log directory and is not moving. */
  | { kind: 'idle'; current: string }
  | { kind: 'completed' }

type Place = { readonly current: string | null; readonly future: string | null }

/**
 * The moves that a plan asks for. With `any` the broker chooses the directory, so there is nothing
 * to move.
 */
export function dirMovesOf(targets: readonly Target[]): DirMove[] {
  return targets
    .flatMap(({ topic, partition, replicas, dirs }) =>
      replicas.map((brokerId, index) => ({
        topic,
        partition,
        brokerId,
        path: dirs?.[index] ?? 'any',
      })),
    )
    .filter(({ path }) => path !== 'any')
    .sort((a, b) => a.brokerId - b.brokerId || comparePartitions(a, b))
}

const againMs = 100

/**
 * Repeats the request until every broker has started its moves. A broker can only start once it has
 * the replica, which may still be on its way from another broker.
 */
export async function startDirMoves(
  cluster: Cluster,
  moves: readonly DirMove[],
  { timeoutMs, write }: { timeoutMs: number; write: (text: string) => void },
): Promise<void> {
  const { clock } = cluster.settings.host
  const endsAt = clock.monotonic() + timeoutMs
  for (let pending = moves; ; ) {
    const begun = await begin(cluster, pending)
    for (const { topic, partition, brokerId, path } of begun) {
      write(
        `Successfully started moving log directory to ${path} for replica ${partitionKey(topic, partition)} with broker ${brokerId} \n`,
      )
    }
    pending = pending.filter((move) => !begun.has(move))
    if (pending.length === 0) return
    if (clock.monotonic() >= endsAt) {
      const names = pending.map(replicaName).join(',')
      const text = `Timed out before log directory move${pending.length === 1 ? '' : 's'} could be started for: ${names}`
      throw new ToolError(text, { output: { stdout: `${text}\n` } })
    }
    await pause(clock, againMs)
  }
}

/** The moves that have started. A missing replica is not an error, because it may still arrive. */
async function begin(cluster: Cluster, moves: readonly DirMove[]): Promise<Set<DirMove>> {
  const begun = new Set<DirMove>()
  for (const [move, result] of await alterReplicaLogDirs(cluster, moves)) {
    if (result.ok) begun.add(move)
    else if (result.error.error !== 'REPLICA_NOT_AVAILABLE') {
      throw commandFailed(`Failed to alter dir for ${replicaName(move)}`, { cause: result.error })
    }
  }
  return begun
}

export async function readDirMoveStates(
  cluster: Cluster,
  moves: readonly DirMove[],
): Promise<Map<DirMove, DirMoveState>> {
  const dirs = await readDirsOfBrokers(
    cluster,
    moves.map(({ brokerId }) => brokerId),
  )
  const places = new Map([...dirs].map(([id, own]) => [id, placesIn(own)]))
  return new Map(
    moves.map((move) => {
      const place = places.get(move.brokerId)?.get(keyOf(move))
      return [move, stateOf(move, place ?? { current: null, future: null })]
    }),
  )
}

export function stateOf({ path }: { path: string }, { current, future }: Place): DirMoveState {
  if (current === null) return { kind: 'missing' }
  if (future !== null) return { kind: 'active', current, future }
  return current === path ? { kind: 'completed' } : { kind: 'idle', current }
}

function placesIn(dirs: readonly LogDir[]): Map<string, Place> {
  const places = new Map<string, Place>()
  for (const { path, replicas } of dirs) {
    for (const { topic, partition, isFuture } of replicas) {
      const key = partitionKey(topic, partition)
      const known = places.get(key) ?? { current: null, future: null }
      places.set(key, { ...known, ...(isFuture ? { future: path } : { current: path }) })
    }
  }
  return places
}

/** The text of Kafka's `--verify`. */
export function dirMoveLine(move: DirMove, state: DirMoveState): string {
  const { topic, partition, brokerId, path } = move
  const name = partitionKey(topic, partition)
  switch (state.kind) {
    case 'missing':
      return `Partition ${name} is not found in any live log dir on broker ${brokerId}. There is likely an offline log directory on the broker.`
    case 'active':
      return state.future === path
        ? `Reassignment of replica ${replicaName(move)} is still in progress.`
        : `Partition ${name} on broker ${brokerId} is being moved to log dir ${state.future} instead of ${path}.`
    case 'idle':
      return `Partition ${name} on broker ${brokerId} is not being moved from log dir ${state.current} to ${path}.`
    case 'completed':
      return `Reassignment of replica ${replicaName(move)} completed successfully.`
  }
}

const replicaName = ({ topic, partition, brokerId }: DirMove) =>
  `${partitionKey(topic, partition)}-${brokerId}`
