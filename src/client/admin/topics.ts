/** Creates, lists and deletes topics, and adds partitions. */

import { describeMissingName } from '../../base/missing-name.ts'
import { zeroUuid } from '../../base/uuid.ts'
import { createPartitions as createPartitionsApi } from '../../protocol/apis/create-partitions.ts'
import { createTopics as createTopicsApi } from '../../protocol/apis/create-topics.ts'
import { deleteTopics as deleteTopicsApi } from '../../protocol/apis/delete-topics.ts'
import { errorName, ignoreKafkaError, KafkaError } from '../../protocol/errors.ts'
import { topicNameFault } from '../../protocol/names.ts'
import type { Cluster } from '../cluster.ts'
import { failed, type Result, resultOf } from '../result.ts'

export type TimeoutOption = { timeoutMs?: number | undefined }

/** Kafka's admin client also refuses the empty name without a request. */
export const unnamedTopic = (): KafkaError =>
  new KafkaError(
    'INVALID_TOPIC_EXCEPTION',
    "The given topic name '' cannot be represented in a request.",
  )

export type TopicListing = { name: string; topicId: string | null; isInternal: boolean }

export async function listTopics(
  cluster: Cluster,
  { timeoutMs, only = null }: TimeoutOption & { only?: readonly string[] | null } = {},
): Promise<TopicListing[]> {
  const response = await cluster.atAny({ callName: 'listTopics', timeoutMs }, async (on) => {
    // A broker takes a request for an illegal name, such as a pattern, for a client's mistake.
    return cluster.metadata(only?.filter((name) => topicNameFault(name) === null) ?? null, { on })
  })
  return response.topics.flatMap(({ name, topicId, isInternal, errorCode }) =>
    name === null || (only !== null && errorCode !== 0)
      ? []
      : [{ name, topicId: topicId === zeroUuid ? null : topicId, isInternal }],
  )
}

/** These topics if all of them exist, and otherwise all topics, which can be megabytes. */
export async function listNamedOrAll(
  cluster: Cluster,
  names: readonly string[],
): Promise<TopicListing[]> {
  const only = [...new Set(names)]
  const named = only.length === 0 ? [] : await listTopics(cluster, { only })
  return only.length > 0 && named.length === only.length ? named : listTopics(cluster)
}

/** For a person who named a topic that does not exist. */
export async function noSuchTopic(cluster: Cluster, topic: string): Promise<string> {
  const topics = (await listTopics(cluster).catch(ignoreKafkaError)) ?? []
  return describeMissingName(
    'topic',
    topic,
    topics.map(({ name }) => name),
  )
}

export type NewTopic = {
  name: string
  /** By default, or with −1, the broker's `num.partitions`. */
  partitions?: number
  /** By default, or with −1, the broker's `default.replication.factor`. */
  replicationFactor?: number
  /** The brokers of each partition, instead of a count and a factor. */
  assignments?: readonly (readonly number[])[]
  configs?: Readonly<Record<string, string | null>>
}

export type CreatedTopic = {
  topicId: string | null
  /** Null from a broker that does not send it. */
  partitions: number | null
  replicationFactor: number | null
  /** With the defaults of the brokers. Empty if the broker does not send them. */
  configs: ReadonlyMap<string, string | null>
}

export async function createTopics(
  cluster: Cluster,
  topics: readonly NewTopic[],
  { timeoutMs, validateOnly = false }: TimeoutOption & { validateOnly?: boolean } = {},
): Promise<Map<string, Result<CreatedTopic>>> {
  const byName = new Map(topics.map((each) => [each.name, each]))
  const call = { callName: 'createTopics', timeoutMs, retriable: ['controllerChange'] as const }
  return cluster.requestEach(call, byName.keys(), async (names, attempt) => {
    await cluster.outages.requireMajority()
    const connection = await cluster.controller()
    attempt.begin()
    const response = await connection.call(createTopicsApi, {
      topics: names.map((name) => creatable(byName.get(name)!)),
      timeoutMs: Math.ceil(attempt.leftMs),
      validateOnly,
    })
    return new Map(
      response.topics.map((each) => [
        each.name,
        resultOf(each.errorCode, each.errorMessage, () => ({
          topicId: each.topicId === zeroUuid ? null : each.topicId,
          partitions: each.numPartitions < 0 ? null : each.numPartitions,
          replicationFactor: each.replicationFactor < 0 ? null : each.replicationFactor,
          configs: new Map(each.configs?.map(({ name, value }) => [name, value])),
        })),
      ]),
    )
  })
}

function creatable({
  name,
  partitions = -1,
  replicationFactor = -1,
  assignments,
  configs = {},
}: NewTopic) {
  return {
    name,
    numPartitions: assignments === undefined ? partitions : -1,
    replicationFactor: assignments === undefined ? replicationFactor : -1,
    assignments: (assignments ?? []).map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    })),
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  }
}

/** A topic in `topicIds` is deleted by its ID if the brokers can, which spares a namesake. */
export async function deleteTopics(
  cluster: Cluster,
  names: readonly string[],
  { timeoutMs, topicIds }: TimeoutOption & { topicIds?: ReadonlyMap<string, string> } = {},
): Promise<Map<string, Result<null>>> {
  const call = { callName: 'deleteTopics', timeoutMs, retriable: ['controllerChange'] as const }
  const identify = (name: string) => {
    const topicId = topicIds?.get(name) ?? zeroUuid
    return { name: topicId === zeroUuid ? name : null, topicId }
  }
  const namesById = new Map([...(topicIds ?? [])].map(([name, topicId]) => [topicId, name]))
  return cluster.requestEach(call, names, async (left, attempt) => {
    await cluster.outages.requireMajority()
    const connection = await cluster.controller()
    attempt.begin()
    const byNames = (connection.version(deleteTopicsApi) ?? 0) < 6
    const response = await connection.call(deleteTopicsApi, {
      ...(byNames ? { topicNames: left } : { topics: left.map(identify) }),
      timeoutMs: Math.ceil(attempt.leftMs),
    })
    return new Map(
      response.responses.map(({ name: named, topicId, errorCode, errorMessage }) => {
        const name = named ?? namesById.get(topicId) ?? ''
        if (errorName(errorCode) !== 'UNKNOWN_TOPIC_ID')
          return [name, resultOf(errorCode, errorMessage, () => null)]
        return [
          name,
          failed(new KafkaError('UNKNOWN_TOPIC_ID', `topic ${name} has already been deleted`)),
        ]
      }),
    )
  })
}

export type MorePartitions = {
  /** The new number, including the existing partitions. */
  count: number
  /** The brokers of each new partition. By default the controller chooses them. */
  assignments?: readonly (readonly number[])[]
}

export async function createPartitions(
  cluster: Cluster,
  topics: ReadonlyMap<string, MorePartitions>,
  { validateOnly = false }: { validateOnly?: boolean } = {},
): Promise<Map<string, Result<null>>> {
  const call = { callName: 'createPartitions', retriable: ['controllerChange'] as const }
  return cluster.requestEach(call, topics.keys(), async (names, attempt) => {
    await cluster.outages.requireMajority()
    const connection = await cluster.controller()
    attempt.begin()
    const response = await connection.call(createPartitionsApi, {
      topics: names.map((name) => {
        const { count, assignments } = topics.get(name)!
        return {
          name,
          count,
          assignments: assignments?.map((brokerIds) => ({ brokerIds })) ?? null,
        }
      }),
      timeoutMs: Math.ceil(attempt.leftMs),
      validateOnly,
    })
    return new Map(
      response.results.map((each) => [
        each.name,
        resultOf(each.errorCode, each.errorMessage, () => null),
      ]),
    )
  })
}
