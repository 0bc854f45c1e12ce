/** Moves the offsets of an application, with the messages of Kafka's tool. */

import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { illegalArgument, javaError } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { readOffsets } from '../../../inspect/lag/offsets.ts'
import { parseNamedFile, unreadableFile } from '../../connect/settings/file.ts'
import { type Run, readCommittedOffsets } from '../../groups/requests.ts'
import { readShort, readTable, refuseConflicts } from '../../groups/reset/csv.ts'
import { namedPartitions } from '../../groups/reset/partitions.ts'
import { commit } from '../../groups/reset/reset.ts'
import { inKafkasOrder, refuseBeyondEnd, type Target } from '../../groups/reset/scenarios.ts'
import { resetTime } from '../../groups/reset/time.ts'
import type { Options } from '../../options/options.ts'
import { isKafkaScript } from '../../run/audience.ts'
import type { StreamsApplicationResetOption } from './declaration.ts'

/** In the order in which Kafka's tool compares them. */
export const scenarios = [
  'to-offset',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'from-file',
  'shift-by',
] as const

export const topicsIn = (
  options: Options<StreamsApplicationResetOption>,
  name: StreamsApplicationResetOption,
): string[] => options.all(name).flatMap((text) => text.split(',').filter((topic) => topic !== ''))

export const listText = (items: readonly string[]): string => `[${items.join(', ')}]`

/** `existing` names all topics of the cluster. Returns whether it has those of the options. */
export async function moveOffsets(run: Run, existing: readonly string[]): Promise<boolean> {
  const { options, admin, machine } = run
  const say = (line: string) => machine.stdout.write(`${line}\n`)
  const inputs = topicsIn(options, 'input-topics')
  const intermediates = topicsIn(options, 'intermediate-topics')
  if (intermediates.length > 0) {
    say('WARN: `--intermediate-topics` is deprecated and will be removed in a future release')
  }
  const named = [...inputs, ...intermediates]
  if (named.length === 0) say('No input or intermediate topics specified. Skipping seek.')
  if (inputs.length > 0) say(`Reset-offsets for input topics ${listText(inputs)}`)
  if (intermediates.length > 0)
    say(`Seek-to-end for intermediate topics ${listText(intermediates)}`)
  const reportMissing = (kind: string, topics: readonly string[], lead: string) => {
    const missing = topics.filter((topic) => !existing.includes(topic))
    if (missing.length > 0) say(`Following ${kind} topics are not found, skipping them`)
    for (const topic of missing) say(lead + topic)
  }
  reportMissing('input', inputs, 'Topic: ')
  reportMissing('intermediate', intermediates, 'Topic:')
  const found = named.filter((topic) => existing.includes(topic))
  if (found.length === 0) return named.length === 0

  const group = options.text('application-id')!
  const partitions = await namedPartitions(run, [...new Set(found)])
  const read = inKafkasOrder(partitions.filter(({ topic }) => inputs.includes(topic)))
  const skipped = inKafkasOrder(partitions.filter(({ topic }) => !inputs.includes(topic)))
  const targets: Target[] = []
  if (read.length > 0) {
    say(`Following input topics offsets will be reset to (for consumer group ${group})`)
    targets.push(...(await chooseTargets(run, read, say)))
    for (const { topic, partition, offset } of targets) {
      say(`Topic: ${topic} Partition: ${partition} Offset: ${offset}`)
    }
  }
  if (skipped.length > 0) {
    say(`Following intermediate topics offsets will be reset to end (for consumer group ${group})`)
    for (const { topic } of skipped) say(`Topic: ${topic}`)
    const ends = await readOffsets(admin, skipped, 'latest')
    targets.push(...skipped.map((at) => ({ ...at, offset: ends.get(keyOf(at))! })))
  }
  if (!options.has('dry-run')) await commit(admin, group, targets)
  say('Done.')
  return found.length === named.length
}

async function chooseTargets(
  run: Run,
  partitions: readonly TopicPartition[],
  say: (line: string) => void,
): Promise<Target[]> {
  const { options, admin, machine } = run
  const starts = await readOffsets(admin, partitions, 'earliest')
  const ends = await readOffsets(admin, partitions, 'latest')
  const each = (offsetOf: (key: string, at: TopicPartition) => bigint) =>
    partitions.map((at) => ({ ...at, offset: offsetOf(keyOf(at), at) }))
  // Kafka's tool also prints its message for an offset that is exactly the start or the end.
  const withinLog = (key: string, offset: bigint) => {
    const [start, end] = [starts.get(key)!, ends.get(key)!]
    if (offset > start && offset < end) return offset
    const [where, bound] =
      offset >= end ? ['higher than latest', end] : ['lower than earliest', start]
    say(`New offset (${offset}) is ${where} offset. Value will be set to ${bound}`)
    return bound
  }
  if (options.has('to-offset')) return each((key) => withinLog(key, options.long('to-offset')!))
  if (options.has('to-latest')) return each((key) => ends.get(key)!)
  if (options.has('shift-by')) {
    const committed = await readCommittedOffsets(admin, options.text('application-id')!)
    const by = options.long('shift-by')!
    return each((key) => withinLog(key, (committed.get(key)?.offset ?? ends.get(key)!) + by))
  }
  if (options.has('to-datetime') || options.has('by-duration')) {
    const found = await readOffsets(admin, partitions, BigInt(resetTime(options, machine)))
    return each((key, { topic, partition }) => {
      if (found.has(key)) return found.get(key)!
      say(
        `Partition ${partition} from topic ${topic} is empty, without a committed record. Falling back to latest known offset.`,
      )
      return ends.get(key)!
    })
  }
  if (options.has('from-file')) {
    const isForKafka = isKafkaScript(machine)
    const plan = readPlan(options.text('from-file')!, partitions, isForKafka)
    const wanted = each((key) => plan.get(key)!)
    if (!isForKafka) refuseBeyondEnd(wanted, { starts, ends })
    return each((key) => withinLog(key, plan.get(key)!))
  }
  return each((key) => starts.get(key)!)
}

/** The file must have an offset for each of these partitions, and for no other. */
function readPlan(
  path: string,
  partitions: readonly TopicPartition[],
  isForKafka: boolean,
): Map<string, bigint> {
  const parse = (text: string) => {
    const table = readTable(text, { isForKafka })
    const rows = readShort(table, '')
    if (rows instanceof ToolError || rows.length === 0) {
      const fault = 'Reset plan CSV file is not following the format `TOPIC,PARTITION,OFFSET`.'
      throw javaError('java.text.ParseException', fault)
    }
    refuseConflicts(table, rows, '')
    const plan = new Map(rows.map((row) => [keyOf(row), row.offset]))
    const keys = new Set(partitions.map(keyOf))
    const missing = [...keys].find((key) => !plan.has(key))
    if (missing !== undefined) throw illegalArgument(`there is no offset for ${missing}`)
    const other = [...plan.keys()].find((key) => !keys.has(key))
    if (other !== undefined) throw illegalArgument(`${other} is no partition of --input-topics`)
    return plan
  }
  return parseNamedFile(path, { parse, unreadable: () => unreadableFile(path) })
}
