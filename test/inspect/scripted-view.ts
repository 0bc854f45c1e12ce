/** A scripted cluster with the requests of a console, whose offsets a test sets. */
import { consumerGroupDescribe } from '../../src/protocol/apis/consumer-group-describe.ts'
import { describeGroups } from '../../src/protocol/apis/describe-groups.ts'
import { describeLogDirs } from '../../src/protocol/apis/describe-log-dirs.ts'
import { describeQuorum } from '../../src/protocol/apis/describe-quorum.ts'
import { listGroups } from '../../src/protocol/apis/list-groups.ts'
import { listOffsets } from '../../src/protocol/apis/list-offsets.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { offsetFetch } from '../../src/protocol/apis/offset-fetch.ts'
import { code } from '../../src/protocol/errors.ts'
import type { ScriptedBroker } from '../client/support/scripted-broker.ts'
import { ScriptedCluster } from '../client/support/scripted-cluster.ts'

export type ScriptedView = {
  readonly cluster: ScriptedCluster
  /** The end offsets by topic, in the order of the partitions. */
  readonly ends: Map<string, bigint[]>
  /** The committed offsets by group and topic. Broker 1 coordinates all groups. */
  readonly committed: Map<string, Map<string, bigint[]>>
  /** Brokers that take requests and do not answer them. */
  readonly hanging: Set<number>
  /** The number of partitions in ListOffsets requests so far. */
  askedPartitions: number
}

export async function scriptedView(brokerCount: number): Promise<ScriptedView> {
  const cluster = await ScriptedCluster.start(brokerCount)
  const view: ScriptedView = {
    cluster,
    ends: new Map(),
    committed: new Map(),
    hanging: new Set(),
    askedPartitions: 0,
  }
  for (const [id, broker] of cluster.brokers) script(view, id, broker)
  return view
}

function script(view: ScriptedView, id: number, broker: ScriptedBroker): void {
  const answer = <T>(response: () => T): T | Promise<T> =>
    view.hanging.has(id) ? new Promise(() => {}) : response()
  const listMetadata = broker.scriptOf(metadata)!
  broker
    .on(metadata, (request, call) => answer(() => listMetadata(request, call) as never))
    .on(listOffsets, ({ topics }) =>
      answer(() => ({
        topics: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex, timestamp }) => {
            view.askedPartitions++
            const offset = timestamp === -2n ? 0n : view.ends.get(name)![partitionIndex]!
            return { partitionIndex, errorCode: 0, offset }
          }),
        })),
      })),
    )
    .on(describeQuorum, () =>
      answer(() => ({
        errorCode: 0,
        errorMessage: null,
        topics: [
          {
            topicName: '__cluster_metadata',
            partitions: [
              {
                partitionIndex: 0,
                errorCode: 0,
                errorMessage: null,
                leaderId: 1,
                leaderEpoch: 1,
                highWatermark: 1n,
                currentVoters: [],
                observers: [],
              },
            ],
          },
        ],
        nodes: [],
      })),
    )
    .on(describeLogDirs, () =>
      answer(() => ({
        errorCode: 0,
        results: [
          {
            errorCode: 0,
            logDir: '/data',
            topics: [...view.ends].map(([name, ends]) => ({
              name,
              partitions: ends.map((end, partitionIndex) => ({
                partitionIndex,
                partitionSize: end * 10n,
                offsetLag: 0n,
                isFutureKey: false,
              })),
            })),
            totalBytes: 1n << 40n,
            usableBytes: 1n << 39n,
          },
        ],
      })),
    )
    .on(listGroups, () =>
      answer(() => ({
        errorCode: 0,
        groups: [...(id === 1 ? view.committed.keys() : [])].map((groupId) => ({
          groupId,
          protocolType: 'consumer',
          groupState: 'Stable',
          groupType: 'consumer',
        })),
      })),
    )
    .on(offsetFetch, ({ groups }) =>
      answer(() => ({
        groups: groups.map(({ groupId }) => ({
          groupId,
          errorCode: 0,
          topics: [...view.committed.get(groupId)!].map(([name, offsets]) => ({
            name,
            partitions: offsets.map((committedOffset, partitionIndex) => ({
              partitionIndex,
              committedOffset,
              committedLeaderEpoch: -1,
              metadata: '',
              errorCode: 0,
            })),
          })),
        })),
      })),
    )
    .on(consumerGroupDescribe, ({ groupIds }) =>
      answer(() => ({
        groups: groupIds.map((groupId) => ({
          errorCode: code('GROUP_ID_NOT_FOUND'),
          errorMessage: null,
          groupId,
          groupState: '',
          groupEpoch: 0,
          assignmentEpoch: 0,
          assignorName: '',
          members: [],
          authorizedOperations: 0,
        })),
      })),
    )
    .on(describeGroups, ({ groups }) =>
      answer(() => ({
        groups: groups.map((groupId) => ({
          errorCode: 0,
          errorMessage: null,
          groupId,
          groupState: 'Stable',
          protocolType: 'consumer',
          protocolData: 'range',
          members: [],
          authorizedOperations: 0,
        })),
      })),
    )
}
