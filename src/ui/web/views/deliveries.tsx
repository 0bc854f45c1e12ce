/** The records of a share group that are in work, and those that it has given up. */

import { useEffect, useState } from 'preact/hooks'
import { exactText, plural } from '../../../base/format.ts'
import {
  countOf,
  type Deliveries,
  forgottenText,
  type GivenUp,
  type OffsetRange,
  rangeKey,
  type SentGivenUp,
  sameTopicText,
  sentTexts,
  singleRecords,
} from '../../../inspect/groups/deliveries.ts'
import { type Column, givenUpColumns, inFlightColumns } from '../../../inspect/watch/columns.ts'
import type { CallInput } from '../../calls.ts'
import type { Outcome } from '../actions.ts'
import { addressOf, go } from '../address.ts'
import { useAnswer, usePreview } from '../answer.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field, NameLink } from '../parts/parts.tsx'
import { Table } from '../parts/table.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'
import { mayChange } from '../state.ts'
import { TopicNames, useShownTopics } from './produce.tsx'

const recordsMax = 1000

const topicCell = { TOPIC: ({ topic }: OffsetRange) => <NameLink path="topics" name={topic} /> }
const tickColumn: Column<GivenUp> = {
  title: '',
  help: 'Select records to send or forget only those.',
  text: () => '',
  value: () => null,
  rank: 0,
}

const showRecord = ({ topic, partition, offset }: OffsetRange) =>
  go(
    addressOf(['topics', topic], {
      partition: String(partition),
      from: `offset:${offset}`,
      open: `${partition}-${offset}`,
    }),
  )

type Shown = { readonly group: string; readonly deliveries: Deliveries }

export function DeliveryTables({ group, deliveries }: Shown) {
  const { isKnown, missing, inFlight, acquiredCount, releasedCount } = deliveries
  return (
    <>
      <h2>Acquired</h2>
      {missing.map((text) => (
        <p key={text} class={isKnown ? 'problems' : 'quiet'}>
          {text}
        </p>
      ))}
      {isKnown && (
        <>
          <Table
            label={`Records acquired by ${plain(group)}`}
            columns={inFlightColumns}
            cells={topicCell}
            rows={inFlight}
            keyOf={rangeKey}
            onOpen={showRecord}
            rowsMax={8}
            empty={
              acquiredCount + releasedCount === 0 && (
                <p class="quiet">No records are currently acquired.</p>
              )
            }
          />
          <Rest ranges={inFlight} total={acquiredCount + releasedCount} />
          <GivenUpTable key={group} group={group} deliveries={deliveries} />
        </>
      )}
      <DeadLetters group={group} />
    </>
  )
}

function DeadLetters({ group }: { group: string }) {
  const topic = useAnswer('deadLetterTopic', { group }).value
  if (!topic) return null
  return (
    <p class={topic.fault === null ? 'quiet' : 'problems'}>
      Dead-letter topic: <NameLink path="topics" name={topic.name} />
      {topic.fault !== null && `. The broker can't write to it, because ${plain(topic.fault)}.`}
    </p>
  )
}

function Rest({ ranges, total }: { ranges: readonly OffsetRange[]; total: number }) {
  const shown = ranges.reduce((sum, { count }) => sum + count, 0)
  if (shown === 0 || shown >= total) return null
  return (
    <p class="quiet">
      Showing {exactText(shown)} of {plural(total, 'record')}.
    </p>
  )
}

function GivenUpTable({ group, deliveries }: Shown) {
  const [ticked, setTicked] = useState<ReadonlySet<string>>(new Set())
  const [dialog, setDialog] = useState<{ isSending: boolean; wanted: Wanted } | null>(null)
  const rows = singleRecords(deliveries.givenUp, recordsMax)
  const isTicked = (row: GivenUp) => ticked.has(rangeKey(row))
  const toggle = (row: GivenUp) => {
    const next = new Set(ticked)
    if (!next.delete(rangeKey(row))) next.add(rangeKey(row))
    setTicked(next)
  }
  const some = rows.filter(isTicked)
  // After a rollback, another record can get the offset of one that has left the list.
  useEffect(() => {
    if (some.length < ticked.size) setTicked(new Set(some.map(rangeKey)))
  })
  const wanted: Wanted = some.length > 0 ? { group, ranges: some } : { group }
  const which = some.length > 0 ? exactText(some.length) : 'all'
  const tickCell = (row: GivenUp) => (
    <input
      type="checkbox"
      tabIndex={-1}
      aria-label={`Select offset ${row.offset}`}
      checked={isTicked(row)}
      onChange={() => toggle(row)}
    />
  )
  const Action = dialog?.isSending ? Send : Forget
  return (
    <>
      <h2>Archived</h2>
      {mayChange.value && rows.length > 0 && (
        <div class="tools">
          <button type="button" onClick={() => setDialog({ isSending: true, wanted })}>
            Send {which} to a topic …
          </button>
          <button type="button" onClick={() => setDialog({ isSending: false, wanted })}>
            Forget {which} …
          </button>
        </div>
      )}
      <Table
        label={`Records archived by ${plain(group)}`}
        columns={mayChange.value ? [tickColumn, ...givenUpColumns] : givenUpColumns}
        widths={{ '': 32 }}
        cells={{ ...topicCell, '': tickCell }}
        rows={rows}
        keyOf={rangeKey}
        onOpen={showRecord}
        onSelect={toggle}
        isSelected={isTicked}
        rowsMax={8}
        empty={
          deliveries.givenUpCount === 0 && (
            <p class="quiet">
              No archived records. A record is archived when a consumer rejects it, or after{' '}
              {deliveries.deliveryCountMax} delivery attempts.
            </p>
          )
        }
      />
      <Rest ranges={rows} total={deliveries.givenUpCount} />
      {dialog !== null && <Action wanted={dialog.wanted} onClose={() => setDialog(null)} />}
    </>
  )
}

type Wanted = CallInput<'chooseGivenUp'>
type ActionOptions = { readonly wanted: Wanted; readonly onClose: () => void }

/** Fixes the records when the dialog opens. The page itself only holds the newest ones. */
function useChoice(wanted: Wanted) {
  // After a rollback, the selected offsets would stand for other records.
  const isFinal = wanted.ranges !== undefined
  const { value: choice, error } = usePreview('chooseGivenUp', wanted, { isFinal })
  const count = countOf(choice?.ranges ?? [])
  const problems = [...(error === null ? [] : [error]), ...(choice?.missing ?? [])]
  return {
    choice,
    isEmpty: count === 0,
    what: choice === null ? 'records' : plural(count, 'record'),
    problems: problems.map((problem) => (
      <p key={problem} class="error">
        {plain(problem)}
      </p>
    )),
  }
}

function Send({ wanted, onClose }: ActionOptions) {
  const { choice, isEmpty, what, problems } = useChoice(wanted)
  const [text, setText] = useState('')
  const [allowsSameTopic, setAllowsSameTopic] = useState(false)
  const [result, setResult] = useState<SentGivenUp | null>(null)
  const to = text.trim()
  const toId = useShownTopics([to])[0]!.topicId
  const isSameTopic = choice?.ranges.some(({ topic }) => topic === to) ?? false
  return (
    <Dialog
      title={`Send ${what} to a topic`}
      action={result === null ? 'Send' : 'Send the rest'}
      canAct={!isEmpty && to !== '' && (allowsSameTopic || !isSameTopic)}
      isDone={result?.leftCount === 0}
      onClose={onClose}
      onAction={async () => {
        const sent = await call('sendGivenUp', { ...choice!, to, toId, allowsSameTopic })
        // The field may have been edited meanwhile.
        setText(to)
        setAllowsSameTopic(allowsSameTopic)
        setResult(sent)
        return { ...describeOutcome(sentTexts(to, sent), sent), staysOpen: true }
      }}
    >
      {result === null && problems}
      <Field
        label="Target topic"
        hint="Keys, values and headers are unchanged. Sent records are removed from this list."
      >
        <input
          list="topics"
          value={text}
          disabled={result !== null}
          spellcheck={false}
          onInput={(event) => {
            setText(event.currentTarget.value)
            setAllowsSameTopic(false)
          }}
        />
        <TopicNames />
      </Field>
      {isSameTopic && result === null && (
        <>
          <p class="problems">{sameTopicText(to)}</p>
          <label>
            <input
              type="checkbox"
              checked={allowsSameTopic}
              onChange={(event) => setAllowsSameTopic(event.currentTarget.checked)}
            />{' '}
            Send them there anyway
          </label>
        </>
      )}
      {result !== null && (
        <div role="status">
          <p>{sentTexts(to, result).join(' ')}</p>
          {result.problems.map((problem) => (
            <p key={problem} class="error">
              {plain(problem)}
            </p>
          ))}
        </div>
      )}
    </Dialog>
  )
}

const describeOutcome = (
  sentences: readonly string[],
  { problems }: { readonly problems: readonly string[] },
): Outcome => ({ text: [...sentences, ...problems].join(' '), hasProblems: problems.length > 0 })

function Forget({ wanted, onClose }: ActionOptions) {
  const { choice, isEmpty, what, problems } = useChoice(wanted)
  return (
    <Dialog
      title={`Forget ${what}`}
      action="Forget"
      isDangerous
      canAct={!isEmpty}
      onClose={onClose}
      onAction={async () => {
        const result = await call('forgetGivenUp', choice!)
        return describeOutcome([forgottenText(result)], result)
      }}
    >
      {problems}
      <p>
        The records are removed from this list but stay in their topic. They won't be redelivered to
        the group.
      </p>
    </Dialog>
  )
}
