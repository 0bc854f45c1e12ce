import { unnamedTopic } from '../../../client/admin/topics.ts'
import {
  type ActiveProducer,
  describeProducers,
  describeTransaction,
  listTransactions,
} from '../../../client/admin/transactions.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { ensureNone } from '../../../client/result.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { Unavailable } from '../../../client/unavailable.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import type { Gaps } from '../../output/gaps.ts'
import { type Shown, show } from '../../output/show.ts'
import type { Command } from '../../run/command-tool.ts'
import type { TransactionsOption } from './declaration.ts'
import { ensurePartition, logRefusedTopic, orFail, shownTable } from './shared.ts'

const minuteMs = 60_000

const maxTransactionTimeoutMin = 15

/**
 * `transactions find-hanging`: finds open transactions that no coordinator knows. Nothing will ever
 * end them (KIP-664).
 */
export const findHangingTransactions: Command<TransactionsOption> = async ({
  options,
  withCluster,
  form,
  gaps,
}) => {
  const topic = options.text('topic') ?? null
  const partition = options.integer('partition') ?? null
  const brokerId = options.integer('broker-id') ?? null
  if (topic === null && brokerId === null) {
    throw new ToolError(
      'The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search',
    )
  }
  if (partition !== null && topic === null) {
    throw new ToolError('The --partition argument requires --topic to be provided')
  }
  const timeoutMin = options.integer('max-transaction-timeout') ?? maxTransactionTimeoutMin
  await withCluster(async (cluster, machine) => {
    await ensurePartition(cluster, options, machine)
    const now = machine.clock.now()
    const scope = { topic, partition, brokerId, before: now - timeoutMin * minuteMs }
    const partitions = await orFail('Failed to describe 1 topics', () =>
      listPartitions(cluster, scope),
    )
    const on = brokerId === null ? 'Optional.empty' : `Optional[${brokerId}]`
    const what = `Failed to describe producers for ${partitions.length} partitions on broker ${on}`
    const found = await orFail(what, () =>
      logRefusedTopic(topic ?? '', machine, findHanging(cluster, partitions, scope, gaps)),
    )
    await show(shownHanging(found, now), { form, machine })
  })
}

interface Scope {
  readonly topic: string | null
  readonly partition: number | null
  readonly brokerId: number | null
  /**
   * Producers that wrote after this time are left out, because they may still end their
   * transactions.
   */
  readonly before: number
}

async function findHanging(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  scope: Scope,
  gaps: Gaps,
): Promise<Hanging[]> {
  const candidates: Hanging[] = []
  for (const at of partitions) {
    const producers = await describeProducers(cluster, at, scope.brokerId).catch((error) => {
      if (!(error instanceof Unavailable)) throw error
      gaps.add(at, error)
      return []
    })
    for (const producer of producers) {
      if (isOld(producer, scope)) candidates.push({ ...producer, ...at })
    }
  }
  if (candidates.length === 0) return []
  const owners = new Map<bigint, string>()
  for (const { producerId, transactionalId } of await listTransactions(cluster)) {
    owners.set(producerId, transactionalId)
  }
  const hanging: Hanging[] = []
  for (const each of candidates) {
    if (!(await isKnown(cluster, owners.get(each.producerId), each))) hanging.push(each)
  }
  return hanging
}

const isOld = ({ currentTxnStartOffset, lastTimestamp }: ActiveProducer, { before }: Scope) =>
  currentTxnStartOffset >= 0n && Number(lastTimestamp) < before

/** The partitions to search. */
async function listPartitions(cluster: Cluster, scope: Scope): Promise<TopicPartition[]> {
  const { topic, partition, brokerId } = scope
  // A partition that the user names is searched even if the metadata does not list it.
  if (topic !== null && partition !== null) return [{ topic, partition }]
  if (topic === '') throw unnamedTopic()
  const { topics } = await cluster.metadata(topic === null ? null : [topic])
  if (topic !== null) for (const { errorCode } of topics) ensureNone(errorCode)
  return topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicaNodes }) => brokerId === null || replicaNodes.includes(brokerId))
      .map(({ partitionIndex }) => ({ topic: name ?? '', partition: partitionIndex })),
  )
}

async function isKnown(
  cluster: Cluster,
  transactionalId: string | undefined,
  { topic, partition, producerId }: Hanging,
): Promise<boolean> {
  if (transactionalId === undefined) return false
  try {
    const found = await describeTransaction(cluster, transactionalId)
    const isPart = found.partitions.some(
      (each) => each.topic === topic && each.partition === partition,
    )
    return isPart && found.producerId === producerId
  } catch (error) {
    if (error instanceof KafkaError && error.error === 'TRANSACTIONAL_ID_NOT_FOUND') return false
    throw error
  }
}

type Hanging = ActiveProducer & TopicPartition

function shownHanging(found: readonly Hanging[], now: number): Shown {
  const head = [
    'Topic',
    'Partition',
    'ProducerId',
    'ProducerEpoch',
    'CoordinatorEpoch',
    'StartOffset',
    'LastTimestamp',
    'Duration(min)',
  ]
  const rows = found.map((each) => [
    each.topic,
    String(each.partition),
    String(each.producerId),
    String(each.producerEpoch),
    String(each.coordinatorEpoch),
    String(each.currentTxnStartOffset),
    String(each.lastTimestamp),
    String(Math.floor((now - Number(each.lastTimestamp)) / minuteMs)),
  ])
  return shownTable(() => found, head, rows, 'No hanging transactions.\n')
}
