/** Tries a schema against the earlier versions while somebody writes it, and then registers it. */
import { useSignal } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'
import type { NewSchemaInput, SubjectView, Trial } from '../../api.ts'
import { addressOf } from '../address.ts'
import { useRecovery } from '../answer.ts'
import { sentence } from '../format.ts'
import { Dialog } from '../parts/dialog.tsx'
import { plain } from '../plain.ts'
import { call, messageOf } from '../server.ts'
import { mayChange } from '../state.ts'
import { Rule, typeTitles } from './schema-words.tsx'
import { Changes, Verdicts } from './versions.tsx'

/** The schema is tried when nothing was typed for so long. */
const typingMs = 300

/** What was written for a subject, so that a look at another view does not lose it. */
const drafts = new Map<string, Pick<NewSchemaInput, 'type' | 'text'>>()

interface Outcome {
  readonly input: NewSchemaInput
  /** The verdict depends on the subject's versions and compatibility level. */
  readonly known: SubjectView | null
  readonly trial?: Trial
  readonly error?: string
}

export function NewVersion({
  subject,
  known,
  onChanged,
}: {
  subject: string
  /** Null if this will be the first version. */
  known: SubjectView | null
  onChanged: () => void
}) {
  const [type, setType] = useState(drafts.get(subject)?.type ?? known?.type ?? 'AVRO')
  const [text, setText] = useState(drafts.get(subject)?.text ?? '')
  const [outcome, setOutcome] = useState<Outcome | null>(null)
  const [round, setRound] = useState(0)
  const isAsking = useSignal(false)
  useEffect(() => {
    if (known === null) return
    call('schema', { subject, version: 'latest' }).then(
      (latest) => setText((typed) => typed || latest.text),
      () => {},
    )
  }, [])
  useEffect(() => {
    if (text.trim() === '') return setOutcome(null)
    const input: NewSchemaInput = { subject, type, text }
    let isCurrent = true
    const show = (found: Partial<Outcome>) => isCurrent && setOutcome({ input, known, ...found })
    const timer = setTimeout(
      () =>
        call('trySchema', input).then(
          (trial) => show({ trial }),
          (cause) => show({ error: messageOf(cause) }),
        ),
      typingMs,
    )
    return () => {
      isCurrent = false
      clearTimeout(timer)
    }
  }, [type, text, known, round])
  useRecovery(outcome?.error !== undefined, () => setRound(round + 1))
  const isTried =
    outcome?.input.text === text && outcome.input.type === type && outcome.known === known
  const trial = outcome?.trial ?? null
  const changes = trial?.comparison.changes ?? []
  const fits = isTried && trial !== null && trial.faults.length === 0 && trial.same === null
  return (
    <div class="scrolls schema">
      {known !== null && <Rule level={known.compatibility} />}
      {known?.type !== type && (
        <select
          aria-label="Type"
          value={type}
          onChange={(event) => {
            drafts.set(subject, { type: event.currentTarget.value, text })
            setType(event.currentTarget.value)
          }}
        >
          {[...typeTitles].map(([each, title]) => (
            <option key={each} value={each}>
              {title}
            </option>
          ))}
        </select>
      )}
      <div class="trial">
        <section>
          <textarea
            aria-label="New schema version"
            placeholder="Write or paste a schema"
            spellcheck={false}
            value={text}
            onInput={(event) => {
              drafts.set(subject, { type, text: event.currentTarget.value })
              setText(event.currentTarget.value)
            }}
          />
        </section>
        <section>
          <div role="status">{outcome !== null && <Result outcome={outcome} />}</div>
          {mayChange.value && (
            <button
              type="button"
              class="primary"
              disabled={!fits}
              onClick={() => {
                isAsking.value = true
              }}
            >
              Register …
            </button>
          )}
          {changes.length > 0 && <Changes lines={changes} />}
        </section>
      </div>
      {isAsking.value && (
        <Dialog
          title={`Register a version of ${plain(subject)}`}
          action="Register"
          canAct={fits}
          onClose={() => {
            isAsking.value = false
          }}
          onAction={async () => {
            const input = { subject, type, text, latestId: trial!.latestId }
            // After a refusal, this checks the schema against the versions that exist now.
            const { version } = await call('registerSchema', input).finally(() => {
              onChanged()
              setRound(round + 1)
            })
            drafts.delete(subject)
            const next = addressOf(['schemas', subject], { version: String(version) })
            return { text: `Registered version ${version} of ${subject}.`, next }
          }}
        >
          <p>Producers and consumers can use the new version immediately.</p>
        </Dialog>
      )}
    </div>
  )
}

function Result({ outcome: { trial, error } }: { outcome: Outcome }) {
  if (trial === undefined) return <p class="error">{plain(error ?? '')}</p>
  const { faults, same, comparison } = trial
  if (same !== null)
    return <p>This is identical to version {same}. Edit it to register a new version.</p>
  if (faults.length > 0) {
    return (
      <ul class="verdicts">
        {faults.map((fault) => (
          <li key={fault} class="bad">
            {plain(sentence(fault))}
          </li>
        ))}
      </ul>
    )
  }
  const taken = { text: 'the registry would accept it', faults: [] }
  return <Verdicts verdicts={[taken, ...comparison.verdicts]} />
}
