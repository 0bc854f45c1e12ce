/** Writes dead letters as the frameworks do, and reads what came back. */
import { createTopics } from '../../src/client/admin/topics.ts'
import type { Cluster } from '../../src/client/cluster.ts'
import { readOffsets, readRange } from '../../src/client/read-committed.ts'
import { orThrow } from '../../src/client/result.ts'
import type { Header } from '../../src/protocol/batch/headers.ts'
import { recordHeaders, recordKey, recordValue } from '../../src/protocol/batch/reader.ts'
import { until } from './until.ts'

export const toHeaders = (values: Record<string, string | number | Buffer>): Header[] =>
  Object.entries(values).map(([key, value]) => ({
    key,
    value: Buffer.isBuffer(value) ? value : Buffer.from(String(value)),
  }))

const bigEndian = (number: number, bytes: number) =>
  Buffer.from(number.toString(16).padStart(2 * bytes, '0'), 'hex')

export const springHeaders = (
  { topic, partition = 0, offset = 0 }: { topic: string; partition?: number; offset?: number },
  { cause = 'java.net.SocketTimeoutException', prefix = 'kafka_dlt-' } = {},
): Header[] =>
  toHeaders({
    [`${prefix}exception-fqcn`]: 'org.springframework.ListenerExecutionFailedException',
    [`${prefix}exception-cause-fqcn`]: cause,
    [`${prefix}exception-message`]: 'Listener failed; no luck',
    [`${prefix}original-topic`]: topic,
    [`${prefix}original-partition`]: bigEndian(partition, 4),
    [`${prefix}original-offset`]: bigEndian(offset, 8),
    'kafka_dlt-original-consumer-group': 'billing',
  })

export async function createTopic(
  cluster: Cluster,
  name: string,
  configs: Record<string, string> = {},
): Promise<void> {
  orThrow((await createTopics(cluster, [{ name, partitions: 3, configs }])).get(name)!)
  await until(() => readOffsets(cluster, { topic: name, partitions: [0, 1, 2] }, 'latest'))
}

/** All committed records, once no transaction is open. */
export async function readCommitted(cluster: Cluster, topic: string) {
  const all = { topic, partitions: [0, 1, 2] }
  cluster.cache.expire(topic)
  const ends = await readOffsets(cluster, all, 'latest', 'read_uncommitted')
  await until(async () => {
    const stable = await readOffsets(cluster, all, 'latest', 'read_committed')
    if ([...ends].some(([partition, end]) => stable.get(partition)! < end)) {
      throw new Error(`${topic} has an open transaction`)
    }
  })
  const text = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('latin1')
  const found = []
  for (const partition of all.partitions) {
    const records: { key: string | null; value: string | null; headers: string[]; at: number }[] =
      []
    const range = { topic, partition, start: 0n, end: ends.get(partition)! }
    await readRange(cluster, range, ({ cursor }) => {
      records.push({
        key: text(recordKey(cursor)),
        value: text(recordValue(cursor)),
        headers: recordHeaders(cursor).map(({ key, value }) => `${key}=${text(value)}`),
        at: Number(cursor.timestamp()),
      })
      return true
    })
    found.push(records.map((record) => ({ partition, ...record })))
  }
  return found.flat()
}
