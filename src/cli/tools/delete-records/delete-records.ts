import { plural } from '../../../base/format.ts'
import { describeTopics } from '../../../client/admin/describe-topics.ts'
import { deleteRecords, listOffsets } from '../../../client/admin/offsets.ts'
import { noSuchTopic } from '../../../client/admin/topics.ts'
import type { Result } from '../../../client/result.ts'
import { orThrow } from '../../../client/result.ts'
import { comparePartitions, keyOf } from '../../../client/topic-partition.ts'
import { javaText } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { formatCommand } from '../../../inspect/connect-options.ts'
import { findShownTopic } from '../../../inspect/messages/existing-topic.ts'
import { ensureNotTruncated, pinOffset } from '../../../operations/shown-offsets.ts'
import type { KafkaError } from '../../../protocol/errors.ts'
import { parseNamedFile, unreadableFile } from '../../connect/settings/file.ts'
import type { Target } from '../../connect/target.ts'
import { refuseTogether, requireOptions } from '../../options/checks.ts'
import { confirm } from '../../output/confirm.ts'
import { adminEvent, adminTopicRefusedEvent } from '../../output/log.ts'
import { type Shown, show } from '../../output/show.ts'
import { type Act, adminTool, type Run } from '../../run/admin-tool.ts'
import { isKafkaScript } from '../../run/audience.ts'
import { failureCode } from '../../run/invocation.ts'
import type { Machine } from '../../run/machine.ts'
import { traced } from '../../run/reports.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { DeleteRecordsOption } from './declaration.ts'
import { deleteRecordsDeclaration } from './declaration.ts'
import { type DeleteBefore, parseOffsets } from './offsets-file.ts'

const act: Act<DeleteRecordsOption> = async ({ options, cluster, machine, form, target }) => {
  const path = options.text('offset-json-file')
  const { wanted, failures = [] }: Selection =
    path === undefined
      ? await selectWholeTopic({ options, cluster, machine })
      : {
          wanted: parseNamedFile(path, {
            parse: parseOffsets,
            unreadable: () => unreadableFile(path),
          }),
        }
  // Kafka's tool prints both lines before it has a response.
  if (form === 'plain') {
    machine.stdout.write(
      'Executing records delete operation\nRecords delete operation completed:\n',
    )
  }
  const outcomes = [...(await deleteRecords(cluster, wanted)), ...failures]
  if (failures.length > 0) outcomes.sort(([a], [b]) => comparePartitions(a, b))
  const results: Results = new Map(outcomes)
  logFailures(results, machine)
  await show(shown(results, target), { form, machine })
  return [...results.values()].some(({ ok }) => !ok) ? failureCode({ options, machine }) : 0
}

export const tool = adminTool(deleteRecordsDeclaration, {
  check(options, { needsServer }) {
    if (needsServer) requireOptions(options, 'bootstrap-server')
    refuseTogether(options, 'offset-json-file', ['topic', 'yes'])
    if (!options.has('topic')) requireOptions(options, 'offset-json-file')
  },
  act,
  failure: (error) => traced(error),
})

interface Selection {
  readonly wanted: readonly DeleteBefore[]
  /** The partitions whose ends couldn't be read before the question. Their records stay. */
  readonly failures?: readonly [DeleteBefore, Result<never>][]
}

async function selectWholeTopic({
  options,
  cluster,
  machine,
}: Pick<Run<DeleteRecordsOption>, 'options' | 'cluster' | 'machine'>): Promise<Selection> {
  const topic = options.text('topic')!
  const described = (await describeTopics(cluster, [topic])).get(topic)!
  if (!described.ok && described.error.error === 'UNKNOWN_TOPIC_OR_PARTITION')
    throw new ToolError(await noSuchTopic(cluster, topic))
  const { partitions, topicId } = orThrow(described)
  const all = partitions.map(({ partition }) => ({ topic, partition, beforeOffset: -1n }))
  if (options.has('yes')) return { wanted: all }
  if (!applies('confirmChange', machine))
    throw new ToolError(`add --yes to delete all records of ${topic}`)
  // Records that arrive while the question is open stay.
  const ends = [
    ...(await listOffsets(
      cluster,
      all.map((at) => ({ ...at, spec: 'latest' as const })),
    )),
  ]
  const shown = ends.flatMap(([at, end]) =>
    end.ok ? pinOffset(cluster, at, end.value.offset) : [],
  )
  const failures = ends.flatMap(([at, end]): [DeleteBefore, Result<never>][] =>
    end.ok ? [] : [[at, end]],
  )
  if (shown.length === 0) return { wanted: [], failures }
  if (!(await confirm(machine, `Delete all records of ${topic}?`)))
    throw new ToolError('nothing was deleted')
  await findShownTopic(cluster, { topic, topicId: topicId ?? undefined })
  await ensureNotTruncated(cluster, shown)
  const wanted = shown.map(({ partition, offset }) => ({ topic, partition, beforeOffset: offset }))
  return { wanted, failures }
}

type Results = ReadonlyMap<DeleteBefore, Result<{ lowWatermark: bigint }>>

// Kafka's admin client logs errors that it does not retry. A person finds them in the table.
function logFailures(results: Results, machine: Machine): void {
  if (!isKafkaScript(machine)) return
  const { stderr, clock } = machine
  const nameless = [...results].flatMap(([{ topic }, result]) =>
    !result.ok && result.error.error === 'INVALID_TOPIC_EXCEPTION' ? [topic] : [],
  )
  for (const topic of new Set(nameless)) {
    stderr.write(adminTopicRefusedEvent(clock, topic, 'INVALID_TOPIC_EXCEPTION'))
  }
  for (const [at, result] of results) {
    if (result.ok || result.error.fate !== 'final' || nameless.includes(at.topic)) continue
    const text = `DeleteRecords request for topic partition ${keyOf(at)} failed due to an unexpected error ${result.error.error}`
    stderr.write(adminEvent(clock, text, { of: 'DeleteRecordsHandler' }))
  }
}

/** The only policy that a broker applies to this request is the topic's cleanup.policy. */
const isCompacted = ({ error }: KafkaError): boolean => error === 'POLICY_VIOLATION'

const explainFailure = (error: KafkaError): string =>
  isCompacted(error) ? 'the topic is compacted, and its cleanup.policy lacks delete' : error.message

function adviseCompacted(topic: string, target: Target): string {
  const setPolicy = (policy: string) =>
    formatCommand(
      ['topics', 'alter', topic, '--config', `cleanup.policy=${policy}`],
      target.options,
    )
  return `To add delete, run "${setPolicy('compact,delete')}". Retention then applies too, so once the records are deleted, run "${setPolicy('compact')}".`
}

function shown(results: Results, target: Target): Shown {
  const rows = [...results]
  const compacted = rows.filter(([, result]) => !result.ok && isCompacted(result.error))
  const done = rows.filter(([, result]) => result.ok).length
  return {
    json: () =>
      rows.map(([{ topic, partition }, result]) => ({
        topic,
        partition,
        lowWatermark: result.ok ? result.value.lowWatermark : null,
        error: result.ok ? null : result.error.error,
      })),
    plain: () =>
      rows
        .map(([at, result]) => {
          const became = result.ok
            ? `low_watermark: ${result.value.lowWatermark}`
            : `error: ${javaText(result.error)}`
          return `partition: ${keyOf(at)}\t${became}\n`
        })
        .join(''),
    table: () => ({
      head: ['TOPIC', 'PARTITION', 'BEGINS AT', ''],
      rows: rows.map(([{ topic, partition }, result]) => [
        topic,
        String(partition),
        result.ok ? String(result.value.lowWatermark) : '-',
        result.ok ? '' : explainFailure(result.error),
      ]),
      notes: [...new Set(compacted.map(([{ topic }]) => adviseCompacted(topic, target)))],
      shapes: ['heading', 'right', 'right', 'prose'],
      verdict: `Deleted the records before these offsets in ${plural(done, 'partition')}${done < rows.length ? `, and failed in ${rows.length - done}` : ''}.`,
    }),
  }
}
