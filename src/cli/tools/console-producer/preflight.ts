/** Checks the beginning of the input, so that a mistake leaves no topic and no records behind. */
import { plural } from '../../../base/format.ts'
import { plainWord } from '../../../base/shell-word.ts'
import { createTopics } from '../../../client/admin/topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import {
  sizeError,
  sizeMargin,
  sizesOf,
  spanSizeMax,
} from '../../../client/producer/record-size.ts'
import { orThrow } from '../../../client/result.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import type { CutLines, Cutter, Parts } from '../../../record-input/parts.ts'
import { isMissing } from '../../connect/missing-topics.ts'
import type { Head } from './look-ahead.ts'

/** A higher partition number is more likely a mistake than a wish for that many. */
const createdPartitionsMax = 1000

type SizeLimits = Parameters<typeof sizeError>[1]

/** Only larger records are worth a request for the topic's limit. */
const usualBytesMax = 1024 * 1024

export interface Demands {
  /** −1 if the input names no partition. */
  readonly highestPartition: number
  /** The key and value of the largest record. Small records may not be counted. */
  readonly largestBytes: number
}

export const noDemands: Demands = { highestPartition: -1, largestBytes: 0 }

/** Returns what the head requires of the topic. Throws the head's first fault. */
export function checkHead(
  { chunks, isComplete }: Head,
  cutter: Cutter,
  parts: Parts,
  limits: SizeLimits,
): Demands {
  let highest = -1
  let largestBytes = 0
  let recordCount = 0
  const sizeMax = Math.min(limits.maxRequestSize, limits.bufferMemory)
  const check = (lines: CutLines) => {
    const mayBeLarge =
      lines.bounds[lines.count * 2 - 1]! - lines.bounds[0]! + sizeMargin >
      Math.min(sizeMax, usualBytesMax)
    const { slices, partitions, fault } = parts.take(lines)
    for (let i = 0; mayBeLarge && i < slices.count; i++) {
      const size = spanSizeMax(slices.spans, i)
      if (size > sizeMax) throw rejectSize(recordCount + i + 1, size, limits)
      const { keySize, valueSize } = sizesOf(slices.spans, i)
      largestBytes = Math.max(largestBytes, keySize + valueSize)
    }
    recordCount += slices.count
    if (fault !== undefined) throw fault
    if (partitions === null) return
    for (let i = 0; i < slices.count; i++) highest = Math.max(highest, partitions[i]!)
  }
  // Parsing overwrites its input.
  for (const chunk of chunks) for (const lines of cutter.push(Buffer.from(chunk))) check(lines)
  const last = isComplete ? cutter.finish() : null
  if (last !== null) check(last)
  return { highestPartition: highest, largestBytes }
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

/** Throws if a missing topic would be created only to reject a record of this size. */
export async function ensureNewTopicFits(
  cluster: Cluster,
  topic: string,
  bytes: number,
): Promise<void> {
  if (bytes <= usualBytesMax || !(await isMissing(topic, cluster))) return
  const usual = (await createTopics(cluster, [{ name: topic }], { validateOnly: true })).get(topic)!
  const limit = usual.ok ? usual.value.configs.get('max.message.bytes') : null
  if (limit == null || bytes <= Number(limit)) return
  const wanted = (Math.floor(bytes / usualBytesMax) + 2) * usualBytesMax
  throw new ToolError(
    `a record has ${bytes} bytes, but a new topic accepts at most ${limit}. Nothing was sent.`,
    {
      hint: `Run "jackdaw topics --create --topic ${plainWord(topic)} --config max.message.bytes=${wanted}".`,
    },
  )
}

type Need = {
  readonly cluster: Cluster
  readonly topic: string
  readonly partition: number
  /** Whether `--partition` names it, rather than the input. */
  readonly isOption: boolean
  /** Whether a missing topic may be created with more partitions than usual. */
  readonly mayCreate: boolean
  readonly warn: (text: string) => void
}

/**
 * Throws unless the topic has the partition, or will have it when it's created. Returns a function
 * that creates the topic if it needs more partitions than usual.
 */
export async function planPartitions({
  cluster,
  topic,
  partition,
  isOption,
  mayCreate,
  warn,
}: Need): Promise<(() => Promise<void>) | undefined> {
  if (partition <= 0) return
  const needed = partition + 1
  const reject = (problem: string, action: string) => {
    const wish = isOption
      ? `--partition is ${partition}`
      : `the input has records for partition ${partition}`
    const command = `jackdaw topics --${action} --topic ${plainWord(topic)} --partitions ${needed}`
    const other = isOption ? '' : ', or add --partition -1 to repartition the records by key'
    return new ToolError(`${wish}, but ${problem}. Nothing was sent.`, {
      hint: `Run "${command}"${other}.`,
    })
  }
  if (!(await isMissing(topic, cluster))) {
    const count = (await cluster.metadata([topic])).topics[0]?.partitions.length ?? 0
    // Without partitions, the topic has an error that the producer will report.
    if (count === 0 || count >= needed) return
    throw reject(`${topic} has only ${plural(count, 'partition')}`, 'alter')
  }
  const usual = (await createTopics(cluster, [{ name: topic }], { validateOnly: true })).get(topic)!
  if (usual.ok && (usual.value.partitions ?? 1) >= needed) return
  if (isOption || !mayCreate || needed > createdPartitionsMax)
    throw reject(`there is no topic ${topic}`, 'create')
  return async () => {
    orThrow((await createTopics(cluster, [{ name: topic, partitions: needed }])).get(topic)!)
    warn(`the topic ${topic} did not exist and was created with ${needed} partitions`)
  }
}
