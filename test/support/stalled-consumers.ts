/** Consumers that send a Fetch with Java's default sizes and stop reading, as at a breakpoint. */
import { once } from 'node:events'
import net from 'node:net'
import { fetch } from '../../src/protocol/apis/fetch.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { encode } from '../../src/protocol/codec.ts'
import type { Connection } from '../../src/wire/connection.ts'
import { frame } from './raw-socket.ts'
import { retryUntilSuccess } from './retry-until.ts'
import { createTopic, sendBatches } from './send-batches.ts'

const mib = 1024 * 1024
const topic = 'backlog'
const partitions = 50
export const fetchVersion = 12

export const fetchBacklog = {
  ...{ maxWaitMs: 500, minBytes: 1, maxBytes: 50 * mib, isolationLevel: 0 },
  ...{ sessionId: 0, sessionEpoch: -1, forgottenTopicsData: [] },
  topics: [
    {
      topic,
      partitions: Array.from({ length: partitions }, (_, partition) => ({
        partition,
        fetchOffset: 0n,
        partitionMaxBytes: mib,
      })),
    },
  ],
}

/** Writes a little less than one Fetch can return, and returns its size. */
export async function writeBacklog(connection: Connection): Promise<number> {
  await createTopic(connection, topic, { partitions })
  const record = { key: null, value: Buffer.alloc(100_000), timestamp: BigInt(Date.now()) }
  const batches = Array.from({ length: partitions }, () => encodeBatch({}, [record]))
  await retryUntilSuccess(
    () => connection.call(fetch, fetchBacklog, { version: fetchVersion }),
    ({ responses }) => responses[0]!.partitions.map(({ errorCode }) => errorCode),
  )
  const rounds = 10
  for (let round = 0; round < rounds; round++) await sendBatches(connection, topic, ...batches)
  return rounds * partitions * batches[0]!.length
}

/** Resolves when the response has begun to arrive, with its size. */
export async function stallConsumer(
  address: string,
): Promise<{ socket: net.Socket; bytes: number }> {
  const [host, port] = address.split(':')
  const socket = net.connect({ host: host!, port: Number(port) })
  socket.write(
    frame(fetch, fetchVersion, encode(fetch.request, fetchVersion, fetchBacklog), {
      clientId: 'stalled',
    }),
  )
  await once(socket, 'readable')
  return { socket, bytes: (socket.read(4) as Buffer).readInt32BE(0) }
}
