import { deleteShareGroupOffsets } from '../../../client/admin/share-groups.ts'
import { javaText } from '../../../compat/exceptions.ts'
import type { KafkaError } from '../../../protocol/errors.ts'
import { announceOffsetDeletions } from '../../groups/delete-offsets.ts'
import type { Run } from '../../groups/requests.ts'
import { chosenForm, isScreen } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import { failureCode } from '../../run/invocation.ts'

type Row = { readonly topic: string; readonly error: KafkaError | null }

/** `--delete-offsets`: forgets whole topics. */
export async function deleteOffsets(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const topics = [...new Set(options.all('topic'))].sort()
  const { cluster, timeoutMs } = admin
  const group = options.text('group')!
  const result = await deleteShareGroupOffsets(cluster, group, topics, { timeoutMs })
  const rows = topics.map((topic): Row => {
    const outcome = result.ok ? result.value.get(topic)! : result
    return { topic, error: outcome.ok ? null : outcome.error }
  })
  const first = rows.find(({ error }) => error !== null)?.error ?? null
  const form = chosenForm(options, machine)
  if (isScreen(form, machine)) {
    const whole = rows.map((row) => ({ ...row, partition: null }))
    await announceOffsetDeletions(
      group,
      { error: result.ok ? null : result.error, rows: whole },
      run,
    )
  } else
    machine.stdout.write(
      form === 'json'
        ? jsonLine(rows.map(({ topic, error }) => ({ topic, fault: error && javaText(error) })))
        : `${lead(first)}${plainRows(rows)}`,
    )
  return first === null ? 0 : failureCode({ options, machine })
}

const ofGroup: readonly string[] = [
  'INVALID_GROUP_ID',
  'GROUP_ID_NOT_FOUND',
  'GROUP_AUTHORIZATION_FAILED',
  'NON_EMPTY_GROUP',
]
const ofTopic: readonly string[] = ['TOPIC_AUTHORIZATION_FAILED', 'UNKNOWN_TOPIC_OR_PARTITION']

/** Kafka's tool prints an error of the whole group first, and again in each row. */
function lead(error: KafkaError | null): string {
  if (error === null || ofTopic.includes(error.error)) return ''
  if (ofGroup.includes(error.error)) return `\nError: ${error.message}\n`
  return `\nError: Encounter some unknown error: ${javaText(error)}\n`
}

function plainRows(rows: readonly Row[]): string {
  const lines = plainLines(rows, [
    ['TOPIC', { min: 15 }, ({ topic }) => topic],
    ['STATUS', 0, ({ error }) => (error === null ? 'Successful' : `Error: ${error.message}`)],
  ])
  return `\n${lines.join('\n')}\n`
}
