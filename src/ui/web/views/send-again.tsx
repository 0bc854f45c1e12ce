/** Sends chosen records again, such as dead letters to the topics from which they came. */
import { useState } from 'preact/hooks'
import { countText, plural } from '../../../base/format.ts'
import type { Positions, ResendRequest, ResendResult } from '../../../inspect/messages/types.ts'
import { addressOf } from '../address.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { call } from '../server.ts'
import { TopicNames } from './produce.tsx'

export function SendAgain({
  topic,
  records,
  onClose,
  onSent,
}: {
  topic: string
  records: Positions
  onClose: () => void
  onSent: () => void
}) {
  // The selection ends when the records are sent.
  const [chosen] = useState(records)
  const [target, setTarget] = useState('')
  /** More than one if the first attempt has left some records. */
  const [results, setResults] = useState<readonly ResendResult[]>([])
  const last = results.at(-1)
  return (
    <Dialog
      title={`Send ${plural(chosen.length, 'record')} again`}
      action={last === undefined ? 'Send' : 'Send the rest'}
      isDone={last?.left === null}
      onClose={onClose}
      onAction={async () => {
        const to = target === '' ? {} : { to: { topic: target } }
        const request: ResendRequest = last?.left ?? { topic, records: chosen, ...to }
        setResults([...results, await call<ResendResult>('resend', request)])
        onSent()
        return false
      }}
    >
      <Field
        label="To the topic"
        hint="Keys, values and headers stay as they are. Without a topic, each record goes back to the one that its headers name, as Spring and Kafka Connect write them into dead letters."
      >
        <input
          list="topics"
          placeholder="where it came from"
          value={target}
          disabled={last !== undefined}
          spellcheck={false}
          onInput={(event) => setTarget(event.currentTarget.value)}
        />
        <TopicNames />
      </Field>
      {results.map((result, index) => (
        <Outcome key={index} result={result} />
      ))}
    </Dialog>
  )
}

function Outcome({
  result: { sent, withoutTarget, problems, missing, error, uncertain },
}: {
  result: ResendResult
}) {
  const faults = [
    ...problems,
    ...(withoutTarget > 0 ? [`${plural(withoutTarget, 'record')} without a topic to go to.`] : []),
    ...(missing > 0 ? [`${plural(missing, 'record')} do not exist any more.`] : []),
    ...(uncertain > 0 ? [`${countText(uncertain)} may have been written or not.`] : []),
    ...(error === null ? [] : [error]),
  ]
  return (
    <div role="status">
      {sent.map(({ topic, count }) => (
        <p key={topic}>
          {plural(count, 'record')} written to <a href={addressOf(['topics', topic])}>{topic}</a>.
        </p>
      ))}
      {faults.map((fault) => (
        <p key={fault} class="error">
          {fault}
        </p>
      ))}
    </div>
  )
}
