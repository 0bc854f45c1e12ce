/** Tries a schema against the earlier versions while somebody writes it, and then registers it. */
import { useEffect, useRef, useState } from 'preact/hooks'
import type { NewSchemaInput, SubjectView, Trial } from '../../api.ts'
import { addressOf } from '../address.ts'
import { usePreview, useUnmountSignal } from '../answer.ts'
import { sentence } from '../format.ts'
import { Dialog } from '../parts/dialog.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'
import { mayChange } from '../state.ts'
import { Rule, typeTitles } from './schema-words.tsx'
import { Changes, Verdicts } from './versions.tsx'

/** The schema is tried when nothing was typed for so long. */
const typingMs = 300

/** What was written for a subject, so that a look at another view does not lose it. */
const drafts = new Map<string, Pick<NewSchemaInput, 'type' | 'text'>>()

interface Outcome {
  readonly value: Trial | null
  readonly error: string | null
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
  /** The subject when the dialog was opened. Only a refusal renews the dialog's trial. */
  const [asking, setAsking] = useState<{ readonly known: SubjectView | null } | null>(null)
  const signal = useUnmountSignal()
  useEffect(() => {
    if (known === null) return
    call('schema', { subject, version: 'latest' }, signal).then(
      (latest) => setText((typed) => typed || latest.text),
      () => {},
    )
  }, [])
  const isEmpty = text.trim() === ''
  const preview = usePreview('trySchema', isEmpty ? null : { subject, type, text }, {
    delayMs: typingMs,
    // The verdict depends on the subject's versions and compatibility level.
    basis: asking === null ? known : asking.known,
  })
  const trial = preview.value
  const isTried = trial !== null || preview.error !== null
  /** The editor keeps the last result, so that typing doesn't make it flicker. */
  const last = useRef<Outcome | null>(null)
  if (isTried || isEmpty) last.current = isTried ? preview : null
  const outcome = last.current
  const changes = outcome?.value?.comparison.changes ?? []
  const fits = trial !== null && trial.faults.length === 0 && trial.same === null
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
              onClick={() => setAsking({ known })}
            >
              Register …
            </button>
          )}
          {changes.length > 0 && <Changes lines={changes} />}
        </section>
      </div>
      {asking !== null && (
        <Dialog
          title={`Register a version of ${plain(subject)}`}
          action="Register"
          canAct={fits}
          isWide
          onClose={() => setAsking(null)}
          onAction={async () => {
            const input = { subject, type, text, latestId: trial!.latestId }
            const { version } = await call('registerSchema', input).finally(onChanged)
            drafts.delete(subject)
            const next = addressOf(['schemas', subject], { version: String(version) })
            return { text: `Registered version ${version} of ${subject}.`, next }
          }}
        >
          <div class="schema">
            {isTried ? <Result outcome={preview} /> : <p class="quiet">Checking the schema …</p>}
            {isTried && changes.length > 0 && <Changes lines={changes} />}
          </div>
          {fits && <p>Producers and consumers can use the new version immediately.</p>}
        </Dialog>
      )}
    </div>
  )
}

function Result({ outcome: { value: trial, error } }: { outcome: Outcome }) {
  if (trial === null) return <p class="error">{plain(error ?? '')}</p>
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
