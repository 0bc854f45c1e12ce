/** Where each replica's log starts. `delete-records` only moves that, so segments keep deleted records. */
import { dirname } from 'node:path'
import { groupBy } from '../../../base/group-by.ts'
import { orNull } from '../../../base/or-null.ts'
import { runningProcess } from '../../../cluster/brokers.ts'
import type { Home } from '../../../cluster/home.ts'
import { clusterHost } from '../../../cluster/system-host.ts'
import { systemNet } from '../../../host/net.ts'
import { type Checkpoint, readCheckpoint } from '../../../log/directories/checkpoints.ts'
import { metadataTopic } from '../../../log/directories/names.ts'
import { listOffsets } from '../../../protocol/apis/list-offsets.ts'
import { debuggingConsumer } from '../../../protocol/replica-ids.ts'
import { Connection } from '../../../wire/connection.ts'
import type { LocalReplica } from './local-replicas.ts'

/** The files are worth reading even if their broker hangs. */
const timeoutMs = 3000
const earliest = -2n

export interface LogStarts {
  /** By the replica's name. Absent if the log starts with its first segment. */
  readonly offsets: ReadonlyMap<string, bigint>
  /** The running brokers that didn't say, so that their checkpoints may be behind. */
  readonly silentBrokers: readonly number[]
}

/** A running broker only writes its checkpoint from time to time, so it's asked too. */
export async function findLogStarts(
  home: Home,
  topic: string,
  replicas: readonly LocalReplica[],
): Promise<LogStarts> {
  const offsets = new Map<string, bigint>()
  const silentBrokers: number[] = []
  if (topic === metadataTopic) return { offsets, silentBrokers }
  for (const [path, held] of groupBy(replicas, ({ directory }) => dirname(directory))) {
    const checkpoint = readStarts(path)
    for (const { name } of held) offsets.set(name, checkpoint.get(name) ?? 0n)
  }
  const asked = [...groupBy(replicas, ({ broker }) => broker)].map(async ([id, held]) => {
    const running = runningProcess(clusterHost, home, id)
    if (running === null) return
    const answers = await askBroker(running.socket, topic, held).catch(() => [])
    for (const [name, offset] of answers) offsets.set(name, offset)
    if (answers.length < held.length) silentBrokers.push(id)
  })
  await Promise.all(asked)
  return { offsets, silentBrokers: silentBrokers.sort((a, b) => a - b) }
}

function readStarts(logDirectory: string): Checkpoint {
  // A broker that can't read the file also starts each log at its first segment.
  return orNull(() => readCheckpoint(clusterHost.disk, logDirectory, 'logStart')) ?? new Map()
}

/** As a debugging consumer, which a follower answers too. */
async function askBroker(
  path: string,
  topic: string,
  replicas: readonly LocalReplica[],
): Promise<(readonly [name: string, offset: bigint])[]> {
  const connection = await Connection.open({
    net: systemNet,
    clock: clusterHost.clock,
    address: { path },
    clientId: 'jackdaw-dump-log',
    connectTimeoutMs: timeoutMs,
    requestTimeoutMs: timeoutMs,
  })
  try {
    const partitions = replicas.map(({ name }) => ({
      partitionIndex: Number(name.slice(topic.length + 1)),
      timestamp: earliest,
    }))
    const { topics } = await connection.call(listOffsets, {
      replicaId: debuggingConsumer,
      topics: [{ name: topic, partitions }],
    })
    return (topics[0]?.partitions ?? [])
      .filter(({ errorCode }) => errorCode === 0)
      .map(({ partitionIndex, offset }) => [`${topic}-${partitionIndex}`, offset])
  } finally {
    connection.close()
  }
}
