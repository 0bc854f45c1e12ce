/** Scripted brokers that serve logs from plain lists, so that a test knows every right answer. */
import { describeConfigs } from '../../../src/protocol/apis/describe-configs.ts'
import { fetch } from '../../../src/protocol/apis/fetch.ts'
import { listOffsets } from '../../../src/protocol/apis/list-offsets.ts'
import { controlKey } from '../../../src/protocol/batch/control.ts'
import { BatchWriter } from '../../../src/protocol/batch/writer.ts'
import { code } from '../../../src/protocol/errors.ts'
import { type ScriptedView, scriptedView } from '../scripted-view.ts'

export type Entry = {
  readonly offset: number
  readonly timestamp: number
  kind: 'record' | 'open' | 'aborted' | 'COMMIT' | 'ABORT'
  /** The first offset of its transaction, which is also its producer ID. */
  readonly transaction?: number
}

export type ModelLog = { entries: Entry[]; start: number; end: number }

export type Model = ScriptedView & {
  /** By topic, in the order of the partitions. */
  readonly logs: Map<string, ModelLog[]>
  /** The number of requests with this API name that all brokers have received. */
  count(api: string): number
}

export const findStable = ({ entries, end }: ModelLog): number =>
  entries.find(({ kind }) => kind === 'open')?.offset ?? end

/** A response has only this many batches, so that a search needs several. */
const batchesMax = 4

export async function startModel(brokerCount: number): Promise<Model> {
  const view = await scriptedView(brokerCount)
  const { cluster } = view
  const logs = new Map<string, ModelLog[]>()
  for (const [id, broker] of cluster.brokers) {
    const find = (topic: string, partition: number) =>
      cluster.topics.get(topic)?.partitions[partition]?.leader === id
        ? logs.get(topic)![partition]!
        : null
    const notLeader = code('NOT_LEADER_OR_FOLLOWER')
    broker
      .on(listOffsets, ({ topics, isolationLevel }) => ({
        topics: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex, timestamp }) => {
            view.askedPartitions++
            const log = find(name, partitionIndex)
            if (log === null) return { partitionIndex, errorCode: notLeader }
            const end = isolationLevel === 1 ? findStable(log) : log.end
            return {
              partitionIndex,
              errorCode: 0,
              offset: BigInt(timestamp === -2n ? log.start : end),
            }
          }),
        })),
      }))
      .on(fetch, ({ topics, isolationLevel }) => ({
        sessionId: 0,
        responses: topics.map(({ topicId, partitions }) => ({
          topicId,
          partitions: partitions.map(({ partition, fetchOffset }) => {
            const [name = ''] = [...cluster.topics].find(([, topic]) => topic.id === topicId) ?? []
            const log = find(name, partition)
            const end = log === null ? 0 : isolationLevel === 1 ? findStable(log) : log.end
            const entries = (log?.entries ?? [])
              .filter(({ offset }) => offset >= fetchOffset && offset < end)
              .slice(0, batchesMax)
            const aborted = entries.flatMap(({ kind, transaction }) =>
              kind === 'aborted' ? BigInt(transaction!) : [],
            )
            return {
              partitionIndex: partition,
              errorCode: log === null ? notLeader : 0,
              highWatermark: BigInt(log?.end ?? -1),
              abortedTransactions: [...new Set(aborted)].map((first) => ({
                producerId: first,
                firstOffset: first,
              })),
              records: Buffer.concat(entries.map(buildBatch)),
            }
          }),
        })),
      }))
      .on(describeConfigs, ({ resources }) => ({
        results: resources.map(({ resourceType, resourceName }) => ({
          ...{ errorCode: 0, errorMessage: null, resourceType, resourceName, configs: [] },
        })),
      }))
  }
  const count = (api: string) =>
    [...cluster.brokers.values()].flatMap(({ requests }) => requests).filter((name) => name === api)
      .length
  return Object.assign(view, { logs, count })
}

function buildBatch({ offset, timestamp, kind, transaction }: Entry): Uint8Array {
  const control = kind === 'COMMIT' || kind === 'ABORT'
  const writer = new BatchWriter(256)
  writer.append(0, control ? controlKey(kind) : null, new Uint8Array(6))
  return writer.build({
    baseOffset: BigInt(offset),
    baseTimestamp: BigInt(timestamp),
    control,
    ...(transaction !== undefined && { transactional: true, producerId: BigInt(transaction) }),
  })
}
