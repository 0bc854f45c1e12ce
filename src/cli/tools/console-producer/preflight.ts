/** Checks the beginning of the input, so that a mistake leaves no topic and no records behind. */
import { plural } from '../../../base/format.ts'
import { createTopics } from '../../../client/admin/topics.ts'
import {
  singleBatchSize,
  sizeError,
  sizeMargin,
  spanSizeMax,
} from '../../../client/producer/record-size.ts'
import type { ProducerSettings } from '../../../client/producer/settings.ts'
import { orThrow } from '../../../client/result.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import type { Clock } from '../../../host/clock.ts'
import type { Suggest } from '../../../inspect/connect-options.ts'
import { type Expiry, findExpired } from '../../../operations/expired-records.ts'
import { type Slices, spanWidth } from '../../../protocol/batch/spans.ts'
import { BatchWriter } from '../../../protocol/batch/writer.ts'
import type { Taken } from '../../../record-input/parts.ts'
import { ownJsonHint } from '../../../record-input/reading.ts'
import type { FirstWait } from './first-wait.ts'
import type { TopicRules } from './topic-rules.ts'

/** The most partitions to create for an input. A higher number is probably a mistake. */
export const createdPartitionsMax = 1000

type SizeLimits = Parameters<typeof sizeError>[1]

type Rules = {
  readonly limits: SizeLimits & Pick<ProducerSettings, 'compression' | 'compressionLevel'>
  readonly topic: TopicRules
  readonly clock: Pick<Clock, 'now'>
  readonly suggest: Suggest
}

/** Checks records against the limits of the producer and of the topic. */
export class RecordCheck {
  /** The highest partition that the records name, or −1. */
  highestPartition = -1
  recordCount = 0
  /** The first expired record. */
  expiry: Expiry | null = null
  readonly topic: TopicRules
  readonly #rules: Rules

  constructor(rules: Rules) {
    this.topic = rules.topic
    this.#rules = rules
  }

  /** Throws the first fault. */
  take({ slices, partitions, fault }: Taken): void {
    const [rules, recordCount] = [this.#rules, this.recordCount]
    const { limits, topic } = rules
    const now = rules.clock.now()
    const sizeMax = Math.min(limits.maxRequestSize, limits.bufferMemory)
    const [earliest, latest] = [now - topic.beforeMaxMs, now + topic.afterMaxMs]
    const { source, headers, spans, count, timestamps } = slices
    const mayBeLarge =
      source.length + (headers?.length ?? 0) + sizeMargin > Math.min(sizeMax, topic.batchBytesMax)
    for (let i = 0; mayBeLarge && i < count; i++) {
      const size = spanSizeMax(spans, i)
      if (size > sizeMax) throw rejectSize(recordCount + i + 1, size, limits)
      if (singleBatchSize(size) <= topic.batchBytesMax) continue
      const batchBytes = measureBatch(slices, i, limits)
      if (batchBytes > topic.batchBytesMax)
        throw rejectForTopic(recordCount + i + 1, batchBytes, rules)
    }
    for (let i = 0; topic.isCompacted && i < count; i++) {
      if (spans[i * spanWidth]! < 0) throw rejectKeyless(recordCount + i + 1, topic)
    }
    for (let i = 0; timestamps !== undefined && i < count; i++) {
      const timestamp = timestamps[i]!
      if (timestamp > latest || (timestamp >= 0 && timestamp < earliest)) {
        throw rejectTimestamp(recordCount + i + 1, timestamp, rules)
      }
    }
    const expiry = timestamps && findExpired(timestamps.subarray(0, count), topic.readConfig, now)
    if (expiry) this.expiry ??= { ...expiry, index: recordCount + expiry.index }
    this.recordCount += count
    if (fault !== undefined) throw fault
    for (let i = 0; partitions !== null && i < count; i++)
      this.highestPartition = Math.max(this.highestPartition, partitions[i]!)
  }
}

/** The size of a batch with this record alone. The topic's limit applies after compression. */
function measureBatch(
  slices: Slices,
  index: number,
  { compression, compressionLevel }: Rules['limits'],
): number {
  const writer = new BatchWriter(0, { once: true })
  const base = Math.max(slices.timestamps?.[index] ?? 0, 0)
  writer.appendSpans(
    slices,
    { from: index, to: index + 1 },
    { times: { base, preset: base }, sizeMax: 0 },
  )
  const level = compressionLevel === undefined ? {} : { compressionLevel }
  return writer.build({ compression, ...level, baseTimestamp: BigInt(base) }).length
}

function rejectSize(number: number, size: number, limits: SizeLimits): ToolError {
  const setting = size > limits.maxRequestSize ? 'max.request.size' : 'buffer.memory'
  return new ToolError(
    `record ${number} is too large: ${sizeError(size, limits)!.message} Nothing was sent.`,
    {
      hint: `Add --command-property ${setting}=${size}, and make sure that the topic's max.message.bytes is at least as high.`,
    },
  )
}

const mebibyte = 1024 * 1024

function rejectForTopic(
  number: number,
  bytes: number,
  { topic: { topic, exists, batchBytesMax }, suggest }: Rules,
): ToolError {
  const config = `max.message.bytes=${(Math.floor(bytes / mebibyte) + 2) * mebibyte}`
  const command = exists
    ? ['configs', '--alter', '--topic', topic, '--add-config', config]
    : ['topics', '--create', '--topic', topic, '--config', config]
  return new ToolError(
    `record ${number} is too large: it needs ${bytes} bytes, but ${exists ? topic : 'a new topic'} accepts at most ${batchBytesMax} (max.message.bytes). Nothing was sent.`,
    { hint: `Run "${suggest(command)}".` },
  )
}

const rejectKeyless = (number: number, { topic }: TopicRules): ToolError =>
  new ToolError(`record ${number} has no key, but ${topic} is compacted. Nothing was sent.`, {
    hint: 'Give every record a key, for example with --key, --key-field or --key-separator.',
  })

function rejectTimestamp(number: number, timestamp: number, { topic, clock }: Rules): ToolError {
  const [side, config] = timestamp > clock.now() ? ['future', 'after'] : ['past', 'before']
  return new ToolError(
    `record ${number} has the timestamp ${timestamp}, which is too far in the ${side} for ${topic.topic} (message.timestamp.${config}.max.ms). Nothing was sent.`,
    { hint: `Timestamps are in milliseconds. ${ownJsonHint}` },
  )
}

type Need = {
  readonly wait: FirstWait
  readonly partition: number
  /** Whether `--partition` names it, rather than the input. */
  readonly isOption: boolean
  /** Whether a missing topic may be created with more partitions than usual. */
  readonly mayCreate: boolean
  readonly warn: (text: string) => void
  readonly suggest: Suggest
}

/**
 * Throws unless the topic has the partition, or will have it when it's created. Returns a function
 * that creates the topic if it needs more partitions than usual.
 */
export async function planPartitions({
  wait,
  partition,
  isOption,
  mayCreate,
  warn,
  suggest,
}: Need): Promise<(() => Promise<void>) | undefined> {
  if (partition <= 0) return
  const { cluster, topic } = wait
  const needed = partition + 1
  const reject = (problem: string, action: string, lead = 'Run') => {
    const wish = isOption
      ? `--partition is ${partition}`
      : `the input has records for partition ${partition}`
    const command = suggest([
      'topics',
      `--${action}`,
      '--topic',
      topic,
      '--partitions',
      `${needed}`,
    ])
    const other = isOption ? '' : ', or add --partition -1 to repartition the records by key'
    return new ToolError(`${wish}, but ${problem}. Nothing was sent.`, {
      hint: `${lead} "${command}"${other}.`,
    })
  }
  const found = await wait.findTopic()
  if (found !== null) {
    const count = found.partitions.length
    // Without partitions, the topic has an error that the producer will report.
    if (count === 0 || count >= needed) return
    if (!isOption) throw reject(`${topic} has only ${plural(count, 'partition')}`, 'alter')
    // Somebody who counts from 1 needs another number, not another partition.
    const existing = count === 1 ? 'partition 0' : `partitions 0 to ${count - 1}`
    const lead =
      'Partitions are numbered from 0. To add more, which is permanent and moves keys, run'
    throw reject(`${topic} only has ${existing}`, 'alter', lead)
  }
  const trial = { validateOnly: true, timeoutMs: wait.timeoutMs }
  const usual = (await createTopics(cluster, [{ name: topic }], trial)).get(topic)!
  if (usual.ok && (usual.value.partitions ?? 1) >= needed) return
  if (isOption || !mayCreate || needed > createdPartitionsMax)
    throw reject(`there is no topic ${topic}`, 'create')
  // The creation would wait for the same controller.
  if (!usual.ok && usual.error.error === 'REQUEST_TIMED_OUT') throw usual.error
  return async () => {
    orThrow((await createTopics(cluster, [{ name: topic, partitions: needed }])).get(topic)!)
    warn(`the topic ${topic} did not exist and was created with ${needed} partitions`)
  }
}
