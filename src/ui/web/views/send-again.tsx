/** Sends chosen records again, such as dead letters to the topics from which they came. */
import { useState } from 'preact/hooks'
import { countText, joinWords, plural } from '../../../base/format.ts'
import type { ResendRequest, ResendResult, ShownRecord } from '../../../inspect/messages/types.ts'
import { addressOf } from '../address.ts'
import { usePreview } from '../answer.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'
import { groups } from '../state.ts'
import { TopicNames, useShownTopics } from './produce.tsx'

const typingMs = 250

export function SendAgain({
  topic,
  topicId,
  records,
  onClose,
  onSent,
}: {
  topic: string
  topicId: string | undefined
  records: readonly ShownRecord[]
  onClose: () => void
  onSent: () => void
}) {
  // The selection ends when the records are sent.
  const [chosen] = useState({ topic, topicId, records })
  const [target, setTarget] = useState('')
  /** More than one if the first attempt has left some records. */
  const [results, setResults] = useState<readonly ResendResult[]>([])
  const last = results.at(-1)
  const { value, error } = usePreview(
    'previewSendBack',
    last === undefined ? { ...chosen, to: target || undefined } : null,
    { delayMs: target === '' ? 0 : typingMs },
  )
  const sent = value?.sent ?? []
  const targets = useShownTopics(target === '' ? sent.map(({ topic }) => topic) : [target], chosen)
  return (
    <Dialog
      title={`Resend ${plural(chosen.records.length, 'record')}`}
      action={last === undefined ? 'Send' : 'Send the rest'}
      canAct={last !== undefined || (value !== null && value.error === null)}
      isDone={last?.left === null}
      onClose={onClose}
      onAction={async () => {
        const to = target === '' ? {} : { to: { topic: target } }
        const request: ResendRequest = last?.left ?? { ...chosen, ...to, targets }
        const result = await call('resend', request)
        // The field may have been edited meanwhile.
        setTarget(target)
        setResults([...results, result])
        onSent()
        const counts = result.sent.map(
          ({ topic, count }) => `${plural(count, 'record')} sent to ${topic}.`,
        )
        const faults = listFaults(result)
        const text =
          [...counts, ...faults, ...describeLeft(result)].join(' ') || 'No records were sent.'
        return { text, hasProblems: faults.length > 0, staysOpen: true }
      }}
    >
      <Field
        label="Target topic"
        hint="Leave this empty to send dead letters back to their original topic and partition, once, and without the failure headers. If you name a topic, it gets an exact copy."
      >
        <input
          list="topics"
          placeholder="original topic"
          value={target}
          disabled={last !== undefined}
          spellcheck={false}
          onInput={(event) => setTarget(event.currentTarget.value)}
        />
        <TopicNames />
      </Field>
      {last === undefined && <Preview result={value} error={error} />}
      {results.map((result, index) => (
        <Outcome key={index} result={result} />
      ))}
      {last?.left && <p role="status">{describeLeft(last)}</p>}
    </Dialog>
  )
}

const groupsShownMax = 10

/** Where the records would go, and who would get them there. */
function Preview({ result, error }: { result: ResendResult | null; error: string | null }) {
  const problems = result === null ? [error ?? 'loading …'] : listFaults(result)
  return (
    <section aria-label="Preview">
      {result?.sent.map(({ topic, count }) => (
        <p key={topic}>
          {plural(count, 'record')} will go to {plain(topic)}. {plain(describeReaders(topic))}
        </p>
      ))}
      {result?.placement !== undefined && <p>{result.placement}</p>}
      {problems.map((problem) => (
        <p key={problem} class="quiet">
          Preview: {plain(problem)}
        </p>
      ))}
    </section>
  )
}

function describeReaders(topic: string): string {
  const ids = groups.value.flatMap(({ id, topics }) => (topics.includes(topic) ? id : []))
  if (ids.length === 0) return 'No group is known to read that topic.'
  const hidden = ids.length - groupsShownMax
  const names = hidden > 0 ? [...ids.slice(0, groupsShownMax), `${hidden} more`] : ids
  return `It is read by ${joinWords(names)}, which will get these records.`
}

function listFaults({
  withoutTarget,
  problems,
  missing,
  error,
  uncertain,
}: ResendResult): string[] {
  return [
    ...problems,
    ...(withoutTarget > 0
      ? [`Skipped ${plural(withoutTarget, 'record')} with no target topic.`]
      : []),
    ...(missing > 0 ? [`Skipped ${plural(missing, 'record')} that had been deleted.`] : []),
    ...(uncertain > 0 ? [`${countText(uncertain)} may or may not have been sent.`] : []),
    ...(error === null ? [] : [error]),
  ]
}

function describeLeft({ left }: ResendResult): string[] {
  const count = left?.records.length ?? 0
  return count === 0
    ? []
    : [`${plural(count, 'record')} ${count === 1 ? 'is' : 'are'} left to send.`]
}

function Outcome({ result }: { result: ResendResult }) {
  return (
    <div role="status">
      {result.sent.map(({ topic, count }) => (
        <p key={topic}>
          {plural(count, 'record')} sent to <a href={addressOf(['topics', topic])}>{topic}</a>.
        </p>
      ))}
      {listFaults(result).map((fault) => (
        <p key={fault} class="error">
          {fault}
        </p>
      ))}
    </div>
  )
}
