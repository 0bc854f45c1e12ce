import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import { deleteGroupOffsets } from '../../client/admin/group-offsets.ts'
import { noSuchTopic } from '../../client/admin/topics.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { javaText } from '../../compat/exceptions.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { warnAboutData } from '../output/data-warning.ts'
import { chosenForm, isScreen } from '../output/form.ts'
import { jsonLine } from '../output/json.ts'
import { plainLines } from '../output/kafka-tables.ts'
import { announce } from '../output/messages.ts'
import { failureCode } from '../run/invocation.ts'
import { commandName } from '../run/machine.ts'
import { explainRefusal } from './failures.ts'
import type { Admin, Run } from './requests.ts'
import { parseTopicArguments } from './reset/topic-arguments.ts'

type OffsetDeletion = {
  readonly topic: string
  /** Null for a whole topic, such as one that does not exist. */
  readonly partition: number | null
  readonly error: KafkaError | null
}

type OffsetDeletions = {
  /** The error of the whole request, if it failed as a whole. */
  readonly error: KafkaError | null
  readonly rows: readonly OffsetDeletion[]
}

/** `--delete-offsets`: deletes the committed offsets of whole topics or of single partitions. */
export async function deleteOffsets(run: Run, topics = run.options.all('topic')): Promise<number> {
  const { options, admin, machine } = run
  const group = options.text('group')!
  const outcome = await deleteAll(admin, { group, topics })
  const form = chosenForm(options, machine)
  const describe = form === 'table' ? describeError : javaText
  if (isScreen(form, machine)) await announceOffsetDeletions(group, outcome, run)
  else
    machine.stdout.write(
      form === 'json'
        ? jsonLine(offsetDeletionsJson(outcome))
        : `${verdict(group, outcome, describe)}${table(outcome.rows, describe)}`,
    )
  return outcome.rows.some(({ error }) => error !== null) ? failureCode({ options, machine }) : 0
}

/** A row without a partition stands for a whole topic. */
export async function announceOffsetDeletions(
  group: string,
  { error, rows }: OffsetDeletions,
  run: Run,
): Promise<void> {
  const { admin, machine } = run
  const warn = (...lines: [string, ...string[]]) =>
    warnAboutData(machine, commandName('jackdaw', machine), ...lines)
  if (error !== null) return warn(...(await explainRefusal(group, error, run)))
  for (const [topic, own] of groupBy(rows, (row) => row.topic)) {
    for (const [reason, alike] of groupBy(own, (row) => row.error && describeError(row.error))) {
      const isWhole = alike[0]!.partition === null
      const place = isWhole
        ? topic
        : alike.length === 1
          ? `${topic}-${alike[0]!.partition}`
          : `${plural(alike.length, 'partition')} of ${topic}`
      if (reason === null) announce(run, `Deleted the offsets of ${group} in ${place}.`)
      else if (isWhole && alike[0]!.error!.error === 'UNKNOWN_TOPIC_OR_PARTITION')
        warn(await noSuchTopic(admin.cluster, topic))
      else warn(`the offsets of ${group} in ${place} weren't deleted: ${reason}`)
    }
  }
}

async function deleteAll(
  admin: Admin,
  { group, topics }: { group: string; topics: readonly string[] },
): Promise<OffsetDeletions> {
  const { cluster, timeoutMs } = admin
  const wanted = await listPartitions(admin, topics)
  const result = await deleteGroupOffsets(cluster, group, wanted.partitions, { timeoutMs })
  const rows = wanted.partitions.map((at) => {
    const outcome = result.ok ? result.value.get(at)! : result
    return { ...at, error: outcome.ok ? null : outcome.error }
  })
  return { error: result.ok ? null : result.error, rows: [...rows, ...wanted.unknown] }
}

async function listPartitions({ cluster, timeoutMs }: Admin, texts: readonly string[]) {
  const { partitions, topics } = parseTopicArguments(texts)
  const unknown: OffsetDeletion[] = []
  const all: TopicPartition[] = [...partitions]
  const described = await describeTopics(cluster, topics, { timeoutMs })
  for (const [topic, result] of described) {
    if (result.ok)
      all.push(...result.value.partitions.map(({ partition }) => ({ topic, partition })))
    else unknown.push({ topic, partition: null, error: result.error })
  }
  return { partitions: all, unknown }
}

const ofGroup = [
  'INVALID_GROUP_ID',
  'GROUP_ID_NOT_FOUND',
  'GROUP_AUTHORIZATION_FAILED',
  'NON_EMPTY_GROUP',
]

function offsetDeletionsJson({ rows }: OffsetDeletions) {
  return rows.map(({ error, ...at }) => ({ ...at, fault: error === null ? null : javaText(error) }))
}

type Describe = (error: unknown) => string

function verdict(group: string, { error, rows }: OffsetDeletions, describe: Describe): string {
  if (error !== null && ofGroup.includes(error.error)) {
    return `\nError: ${errorTexts[error.error]}\n`
  }
  if (error !== null) return `\nError: Encountered some unknown error: ${describe(error)}\n`
  if (rows.some((row) => row.error !== null && row.partition !== null)) {
    return '\nError: Encountered some partition-level error, see the follow-up details.\n'
  }
  return `Request succeeded for deleting offsets from group ${group}.\n`
}

function table(rows: readonly OffsetDeletion[], describe: Describe): string {
  const key = ({ topic, partition }: OffsetDeletion) => `${topic}${partition ?? '-'}`
  const sorted = [...rows].sort((a, b) => (key(a) < key(b) ? -1 : 1))
  const lines = plainLines(sorted, [
    ['TOPIC', { min: 15 }, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    ['STATUS', 15, ({ error }) => (error === null ? 'Successful' : `Error: ${describe(error)}`)],
  ])
  return `\n${lines.join('\n')}\n`
}
