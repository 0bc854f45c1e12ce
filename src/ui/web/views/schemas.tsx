/** The subjects of the schema registry: all of them, those of a topic, or one with its versions. */
import { useSignal } from '@preact/signals'
import { useEffect, useRef, useState } from 'preact/hooks'
import { markBorrowed } from '../../../base/borrowed-mark.ts'
import { capitalize, countText, plural } from '../../../base/format.ts'
import { describeNone } from '../../../inspect/hidden.ts'
import type { Column } from '../../../inspect/watch/columns.ts'
import type { SubjectView } from '../../api.ts'
import type { CallInput, CallValue } from '../../calls.ts'
import { toWire } from '../../wire.ts'
import { addressOf, changeQuery, go, path, query } from '../address.ts'
import { useAnswer, useRepeatedAnswer, useUnmountSignal } from '../answer.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Empty, Field, FilterField, Header, NameLink, Tabs } from '../parts/parts.tsx'
import { Table } from '../parts/table.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'
import { cluster, focus, mayChange } from '../state.ts'
import { NewVersion } from './new-version.tsx'
import { typeTitles } from './schema-words.tsx'
import { SubjectActions } from './subject-actions.tsx'
import { NoneFits } from './topics.tsx'
import { Versions } from './versions.tsx'

const column = (
  title: string,
  text: (subject: SubjectView) => string,
  more: Partial<Column<SubjectView>>,
): Column<SubjectView> => ({ title, text, value: () => null, help: '', rank: 0, ...more })

const columns = [
  column('SUBJECT', ({ subject }) => subject, {
    help: 'The subject that the schema is registered under, usually TOPIC-value or TOPIC-key.',
  }),
  column('TYPE', ({ type }) => typeTitles.get(type) ?? type, { rank: 1 }),
  column('LATEST', ({ versions }) => String(versions.at(-1) ?? ''), {
    help: 'The latest version number.',
    isNumber: true,
  }),
  column('COMPATIBILITY', ({ compatibility }) => compatibility, {
    help: 'The compatibility level that new versions must meet.',
    rank: 2,
  }),
]

const cells = { SUBJECT: ({ subject }: SubjectView) => <NameLink path="schemas" name={subject} /> }

export function Schemas() {
  const [, subject] = path.value
  useEffect(() => {
    focus.value = {}
  }, [])
  return subject === undefined ? <Subjects /> : <Subject key={subject} subject={subject} />
}

const refreshMs = 5000

/**
 * The subjects are null until it's also known whose registry they are from. After that, they stay
 * the same object until they change, so that a repeated read disturbs no draft or dialog.
 */
function useSubjects<Name extends 'subjects' | 'summaries'>(name: Name, input: CallInput<Name>) {
  const answer = useRepeatedAnswer(name, input, () => refreshMs)
  const registry = useAnswer('registry', null)
  // A repeated read may have reached another registry.
  useEffect(() => {
    if (answer.isAsking && answer.at !== 0) registry.askAgain()
  }, [answer.isAsking])
  const subjects = useRef<CallValue<Name> | null>(null)
  const fresh = registry.value && answer.value
  if (fresh && toWire(fresh) !== toWire(subjects.current)) subjects.current = fresh
  const owner = useRef(registry.value)
  owner.current = registry.value ?? owner.current
  const error = answer.error ?? registry.error
  return {
    subjects: subjects.current,
    at: answer.at,
    problem: error !== null && (
      <NoRegistry reason={error} isStale={subjects.current !== null} onRetry={answer.askAgain} />
    ),
    isBorrowed: owner.current?.isBorrowed === true,
    mayHide: owner.current?.mayHide === true || cluster.value?.mayHide === true,
    load: answer.askAgain,
  }
}

function Subjects() {
  const { subjects, at, problem, isBorrowed, mayHide } = useSubjects('subjects', {})
  const isNaming = useSignal(false)
  const text = (query.value.get('filter') ?? '').toLowerCase()
  const found = subjects?.filter((subject) => subject.toLowerCase().includes(text)) ?? []
  return (
    <>
      <Header title={markBorrowed('Schemas', isBorrowed)}>
        {subjects !== null && mayChange.value && (
          <button
            type="button"
            class="primary"
            onClick={() => {
              isNaming.value = true
            }}
          >
            Add a schema
          </button>
        )}
      </Header>
      {problem}
      {subjects !== null && (
        <>
          <div class="tools">
            <FilterField label="Filter schemas" onInput={(filter) => changeQuery({ filter })} />
            <span class="quiet" role="status">
              {text !== '' && `${countText(found.length)} of `}
              {plural(subjects.length, 'schema')}
            </span>
          </div>
          <SubjectTable
            subjects={found}
            at={at}
            empty={
              text === '' ? (
                <Empty title={`${capitalize(describeNone('schemas', mayHide))}.`}>
                  <p>Producers that use a schema register it here automatically.</p>
                </Empty>
              ) : (
                <NoneFits what="schema" text={text} />
              )
            }
          />
        </>
      )}
      {isNaming.value && (
        <NameSubject
          onClose={() => {
            isNaming.value = false
          }}
        />
      )}
    </>
  )
}

/** Asks only for what is on the screen, because a registry can have thousands of subjects. */
function SubjectTable({
  subjects,
  at,
  empty,
}: {
  subjects: readonly string[]
  /** When the list was read. Its rows are read again with it. */
  at: number
  empty: preact.ComponentChildren
}) {
  const [known, setKnown] = useState<ReadonlyMap<string, SubjectView>>(new Map())
  const asked = useRef(new Set<string>())
  const reading = useRef({ shown: [] as readonly SubjectView[], pending: 0 }).current
  const signal = useUnmountSignal()
  const show = (rows: readonly SubjectView[]) => {
    reading.shown = rows
    const missing = rows.flatMap(({ subject }) => (asked.current.has(subject) ? [] : [subject]))
    for (const each of missing) asked.current.add(each)
    if (missing.length === 0) return
    const take = (found: readonly SubjectView[]) => {
      reading.pending--
      const others = (all: typeof known) => [...all].filter(([name]) => !missing.includes(name))
      setKnown(
        (all) => new Map([...others(all), ...found.map((each) => [each.subject, each] as const)]),
      )
    }
    reading.pending++
    call('summaries', { subjects: missing }, signal).then(take, () => take([]))
  }
  useEffect(() => {
    if (reading.pending > 0) return
    asked.current.clear()
    show(reading.shown)
  }, [at])
  return (
    <Table
      label="Schemas"
      columns={columns}
      cells={cells}
      rows={subjects.map(
        (subject) =>
          known.get(subject) ?? { subject, type: '', versions: [], latestId: 0, compatibility: '' },
      )}
      keyOf={({ subject }) => subject}
      onShow={show}
      onOpen={({ subject }) => go(addressOf(['schemas', subject]))}
      empty={empty}
    />
  )
}

function NoRegistry({
  reason,
  isStale,
  onRetry,
}: {
  reason: string
  isStale: boolean
  onRetry: () => void
}) {
  if (isStale) return <p class="error">This page may be out of date. {plain(reason)}.</p>
  return (
    <Empty title="The schemas couldn't be loaded.">
      <p>{plain(reason)}.</p>
      <button type="button" onClick={onRetry}>
        Try again
      </button>
    </Empty>
  )
}

function NameSubject({ onClose }: { onClose: () => void }) {
  const name = useSignal('')
  return (
    <Dialog
      title="Add a schema"
      action="Continue"
      canAct={name.value.trim() !== ''}
      onClose={onClose}
      onChoose={() => go(addressOf(['schemas', name.value.trim(), 'new']))}
    >
      <Field
        label="Subject"
        hint="For a topic named orders, clients use the subject orders-value for values and orders-key for keys."
      >
        <input
          value={name.value}
          spellcheck={false}
          autocomplete="off"
          onInput={(event) => (name.value = event.currentTarget.value)}
        />
      </Field>
    </Dialog>
  )
}

export function TopicSchemas({ topic }: { topic: string }) {
  const { subjects, at, problem, isBorrowed, mayHide } = useSubjects('subjects', { topic })
  if (subjects === null) return <>{problem}</>
  return (
    <>
      {problem}
      {isBorrowed && <h2>{markBorrowed('Schemas', isBorrowed)}</h2>}
      <SubjectTable
        subjects={subjects}
        at={at}
        empty={
          <Empty title={`This topic has no schema${mayHide ? ', or you may not see it' : ''}.`}>
            <a href={addressOf(['schemas', `${topic}-value`, 'new'])}>Add a value schema</a>
          </Empty>
        }
      />
    </>
  )
}

const tabs = [
  ['versions', 'Versions'],
  ['new', 'New version'],
] as const

function Subject({ subject }: { subject: string }) {
  const { subjects, at, problem, isBorrowed, load } = useSubjects('summaries', {
    subjects: [subject],
  })
  const [, , tab = 'versions'] = path.value
  const known = subjects?.[0] ?? null
  return (
    <>
      <Header
        title={markBorrowed(plain(subject), isBorrowed)}
        parent={{ name: 'Schemas', path: 'schemas' }}
      >
        {known !== null && (
          <span class="quiet">
            {typeTitles.get(known.type) ?? plain(known.type)} ·{' '}
            {plural(known.versions.length, 'version')} · {plain(known.compatibility)}
          </span>
        )}
        {known !== null && mayChange.value && <SubjectActions known={known} onChanged={load} />}
      </Header>
      {problem}
      {known !== null && <Tabs tabs={tabs} />}
      {subjects !== null && tab === 'new' && (
        <NewVersion subject={subject} known={known} onChanged={load} />
      )}
      {tab !== 'new' && known !== null && <Versions key={known.latestId} known={known} at={at} />}
      {subjects?.length === 0 && tab !== 'new' && (
        <Empty title="Subject not found.">
          <a href={addressOf(['schemas', subject, 'new'])}>Add its first version</a>
          <a href={addressOf(['schemas'])}>Show all schemas</a>
        </Empty>
      )}
    </>
  )
}
