/**
 * Writes a dead letter for each record that a share group has given up (KIP-1191). As in Kafka, a
 * failure is only logged, because the group would otherwise stop at its limit of record locks.
 */
import { type Clock, pause } from '../../../host/clock.ts'
import type { PartitionLog } from '../../../log/partition-log.ts'
import type { MetadataImage } from '../../../metadata/image.ts'
import { createTopics } from '../../../protocol/apis/create-topics.ts'
import { produce } from '../../../protocol/apis/produce.ts'
import { encodeBatch, type NewRecord } from '../../../protocol/batch/encode.ts'
import { batches } from '../../../protocol/batch/layout.ts'
import { type BatchRecord, records } from '../../../protocol/batch/reader.ts'
import { deadLetterHeaders, findDeadLetterFault } from '../../../protocol/dead-letters.ts'
import { code, type ErrorName, errorName, KafkaError } from '../../../protocol/errors.ts'
import type { ExhaustedRecords } from '../../../shares/partition/share-partition.ts'
import type { Settings } from '../../configs/settings.ts'
import type { Logger } from '../../logger.ts'
import type { NodeConnections } from '../../network/node-connections.ts'
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts'
import type { Replicas } from '../../replication/replicas.ts'

export interface DeadLetterBroker {
  readonly id: number
  readonly clock: Clock
  readonly logger: Logger
  readonly settings: Settings
  readonly image: MetadataImage
  readonly quorum: MetadataQuorum
  readonly replicas: Replicas
  readonly shareStates: { readonly connections: NodeConnections }
}

interface Source {
  readonly groupId: string
  readonly log: PartitionLog
  /** Whether this broker has given up the share partition. Its next leader starts over. */
  isClosed(): boolean
}

const readBytesMax = 1024 * 1024
/** An upper bound for the header of a batch, or for the lengths and deltas of one dead letter. */
const overheadBytes = 64
const timeoutMs = 10_000
/** Kafka's five attempts take about as long. */
const retryForMs = 30_000
const backoffMs = 50
const backoffMaxMs = 2000

export async function writeDeadLetters(
  broker: DeadLetterBroker,
  source: Source,
  failed: readonly ExhaustedRecords[],
): Promise<void> {
  const { groupId, log } = source
  const group = broker.settings.group(groupId)
  const topic = group.get('errors.deadletterqueue.topic.name')
  const letters = buildLetters(
    source,
    failed,
    group.get('errors.deadletterqueue.copy.record.enable'),
  )
  const facts = { groupId, topic, source: `${log.topic}-${log.partition}` }
  try {
    await retry(broker, source, () => prepareTopic(broker, topic))
    const { cleanupPolicies, messageBytesMax } = broker.settings.log(topic)
    const send = async (batch: readonly NewRecord[]) => {
      // One record without a key would make a compacted topic refuse the whole batch.
      const kept = cleanupPolicies.includes('compact')
        ? batch.filter(({ key }) => key !== null)
        : batch
      if (kept.length < batch.length) {
        broker.logger.warn(
          { ...facts, count: batch.length - kept.length },
          'the dead-letter topic is compacted; skipping dead letters without a key',
        )
      }
      if (kept.length === 0) return
      await retry(broker, source, () => append(broker, topic, log.partition, kept))
    }
    for (const batch of splitBySize(letters, messageBytesMax)) {
      const sendWithout = (parts: Partial<NewRecord>, text: string) => (error: KafkaError) => {
        if (error.error !== 'MESSAGE_TOO_LARGE') throw error
        broker.logger.warn(facts, `a record is too large for the dead-letter topic; ${text}`)
        return send(batch.map((letter) => ({ ...letter, ...parts })))
      }
      // The key goes last, because a compacted topic takes no letter without one.
      await send(batch)
        .catch(sendWithout({ value: null }, 'leaving out its value'))
        .catch(sendWithout({ key: null, value: null }, 'writing only its headers'))
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    if (source.isClosed()) return
    const offsets = `${failed[0]!.firstOffset}-${failed.at(-1)!.lastOffset}`
    broker.logger.warn(
      { ...facts, offsets, why: error.message },
      "can't write to the dead-letter topic",
    )
  }
}

function* buildLetters(
  { groupId, log }: Source,
  failed: readonly ExhaustedRecords[],
  copiesRecords: boolean,
): Generator<NewRecord> {
  const find = createRecordFinder(log)
  for (const { firstOffset, lastOffset, deliveryCount, isRejected } of failed) {
    const message = isRejected
      ? 'Offset rejected by client.'
      : 'Offset delivery count exceeded the threshold.'
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      const values = {
        topic: log.topic,
        partition: log.partition,
        offset,
        group: groupId,
        deliveryCount,
        message,
      }
      const headers = Object.entries(deadLetterHeaders).map(([name, key]) => ({
        key,
        value: Buffer.from(String(values[name as keyof typeof values])),
      }))
      const { key = null, value = null } = (copiesRecords && find(offset)) || {}
      yield { key, value, headers }
    }
  }
}

/** The offsets must be ascending. A record is missing if retention or compaction has removed it. */
function createRecordFinder(log: PartitionLog): (offset: bigint) => BatchRecord | null {
  function* readFrom(offset: bigint): Generator<BatchRecord, undefined> {
    const { bytes } = log.read(offset, {
      bytesMax: readBytesMax,
      upTo: log.highWatermark,
      atLeastOneBatch: true,
    })
    for (const at of batches(bytes)) yield* records(bytes, at)
  }
  let remaining: Generator<BatchRecord, undefined> | null = null
  let current: BatchRecord | undefined
  const skipTo = (offset: bigint) => {
    while (current !== undefined && current.offset < offset) current = remaining!.next().value
  }
  return (offset) => {
    skipTo(offset)
    if (current === undefined && offset >= log.logStartOffset) {
      remaining = readFrom(offset)
      current = remaining.next().value
      skipTo(offset)
    }
    return current?.offset === offset ? current : null
  }
}

function* splitBySize(letters: Iterable<NewRecord>, bytesMax: number): Generator<NewRecord[]> {
  let batch: NewRecord[] = []
  let batchBytes = overheadBytes
  for (const letter of letters) {
    const parts = [letter, ...letter.headers!].flatMap(({ key, value }) => [key, value])
    const bytes = parts.reduce((sum, part) => sum + (part?.length ?? 0), overheadBytes)
    if (batch.length > 0 && batchBytes + bytes > Math.min(bytesMax, readBytesMax)) {
      yield batch
      batch = []
      batchBytes = overheadBytes
    }
    batch.push(letter)
    batchBytes += bytes
  }
  yield batch
}

/** Checks that the topic may receive dead letters, and creates it if that is allowed. */
async function prepareTopic(
  { settings, image, quorum }: DeadLetterBroker,
  topic: string,
): Promise<void> {
  const exists = image.topicsByName.has(topic)
  const fault = findDeadLetterFault({
    topic,
    isEnabled: exists ? settings.topic(topic).get('errors.deadletterqueue.group.enable') : null,
    prefix: settings.get('errors.deadletterqueue.topic.name.prefix'),
    createsTopic: settings.get('errors.deadletterqueue.auto.create.topics.enable'),
  })
  if (fault !== null) throw new KafkaError('INVALID_CONFIG', fault)
  if (exists) return
  const configs = [
    { name: 'errors.deadletterqueue.group.enable', value: 'true' },
    { name: 'message.timestamp.type', value: 'CreateTime' },
  ]
  const { topics } = await quorum.forward(createTopics, {
    topics: [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments: [], configs }],
    timeoutMs,
    validateOnly: false,
  })
  const { errorCode, errorMessage } = topics[0]!
  if (errorCode !== code('TOPIC_ALREADY_EXISTS')) throwOnError(errorName(errorCode), errorMessage)
  // The next attempt checks the topic, which somebody else may have created with other configs.
  throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION')
}

async function append(
  { id, clock, image, replicas, shareStates }: DeadLetterBroker,
  topic: string,
  sourcePartition: number,
  letters: readonly NewRecord[],
): Promise<void> {
  const known = image.topicsByName.get(topic)
  if (known === undefined) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION')
  const partition = sourcePartition % known.partitions.length
  const { leader } = known.partitions[partition]!
  if (leader < 0) throw new KafkaError('LEADER_NOT_AVAILABLE')
  const batch = encodeBatch({ baseTimestamp: BigInt(clock.now()) }, letters)
  const acks = -1
  if (leader === id) {
    const outcome = replicas.append({ topic, partition }, batch, {
      acks,
      origin: 'client',
      apiVersion: produce.stable,
    })
    if (!outcome.ok) throw new KafkaError(outcome.error, outcome.message)
    return throwOnError(await replicas.acknowledged(outcome, { acks, timeoutMs }), null)
  }
  const topicData = [
    { name: topic, topicId: known.id, partitionData: [{ index: partition, records: batch }] },
  ]
  const request = { transactionalId: null, acks, timeoutMs, topicData }
  const { responses } = await shareStates.connections.call(leader, produce, request, {
    timeoutMs: 2 * timeoutMs,
  })
  const { errorCode, errorMessage } = responses[0]!.partitionResponses[0]!
  throwOnError(errorName(errorCode), errorMessage)
}

function throwOnError(error: ErrorName, message: string | null): void {
  if (error !== 'NONE') throw new KafkaError(error, message)
}

async function retry(
  { clock }: DeadLetterBroker,
  source: Source,
  attempt: () => Promise<void>,
): Promise<void> {
  const deadline = clock.monotonic() + retryForMs
  for (let delayMs = backoffMs; ; delayMs = Math.min(2 * delayMs, backoffMaxMs)) {
    if (source.isClosed()) throw new KafkaError('NOT_LEADER_OR_FOLLOWER')
    try {
      return await attempt()
    } catch (error) {
      const isPassing =
        error instanceof KafkaError &&
        (error.fate !== 'final' || error.error === 'BROKER_NOT_AVAILABLE')
      if (!isPassing || clock.monotonic() >= deadline) throw error
    }
    await pause(clock, delayMs)
  }
}
