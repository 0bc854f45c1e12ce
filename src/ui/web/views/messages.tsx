/** The records of a topic: found by text, key, condition, time and offset, or as they arrive. */
import { type Signal, useSignal } from '@preact/signals'
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import { countText, plural, rateText } from '../../../base/format.ts'
import { isDate } from '../../../base/is-date.ts'
import { isComplete, isFollowing as isLive } from '../../../inspect/messages/coverage.ts'
import { fieldName } from '../../../inspect/messages/field-name.ts'
import type { Match } from '../../../inspect/messages/match.ts'
import { notSearched, topicChangeTexts } from '../../../inspect/messages/not-searched.ts'
import type { MessageQuery } from '../../../inspect/messages/types.ts'
import type { Column } from '../../../inspect/watch/columns.ts'
import type { MessageRow, RowsInput } from '../../api.ts'
import { toWire } from '../../wire.ts'
import { changeQuery, query } from '../address.ts'
import { useAnswer, usePreview } from '../answer.ts'
import { chosenFields, restoreFields } from '../chosen-fields.ts'
import { clockTime, dateTime, day, sentence } from '../format.ts'
import { isFiltered, messageQuery, parseFormatChoice } from '../message-query.ts'
import type { Widths } from '../parts/column-widths.ts'
import { Empty, Example } from '../parts/parts.tsx'
import { Table, TextCell } from '../parts/table.tsx'
import { plain, plainLines } from '../plain.ts'
import { Search, type SearchState } from '../search.ts'
import { mayChange } from '../state.ts'
import { ChooseFields } from './choose-fields.tsx'
import { MessageTools } from './message-tools.tsx'
import { RecordPanel } from './record.tsx'
import { placeOf, SaveRecords } from './save-records.tsx'
import { SendAgain } from './send-again.tsx'
import { describeTransaction } from './transaction-state.ts'

const column = (
  title: string,
  text: (row: MessageRow) => string,
  more: Partial<Column<MessageRow>> = {},
): Column<MessageRow> => ({ title, text, value: () => null, help: '', rank: 0, ...more })

/** A text as wide as the label with its frame. */
function measureLabel(row: MessageRow): string {
  const state = describeTransaction(row)
  return state ? `__${state.label}` : ''
}

const selection = column('', () => '', { help: 'Records to resend' })
/** `fields` are paths such as `$.customer.city`. */
const columnsWith = (fields: readonly string[]): Column<MessageRow>[] => [
  // The transaction's label needs a column that is never left out or cut.
  column('TIME', (row) => timeText(row) + measureLabel(row), { help: "The record's timestamp." }),
  column('PARTITION', ({ partition }) => String(partition), { isNumber: true, rank: 3 }),
  column('OFFSET', ({ offset }) => offset, { isNumber: true, rank: 2 }),
  column('KEY', ({ key }) => key ?? 'no key'),
  ...fields.map((field, index) =>
    column(field, ({ fields }) => fields?.[index] ?? '', { heading: fieldName(field) }),
  ),
  column('VALUE', ({ value }) => value?.slice(0, 80) ?? '', { rank: fields.length === 0 ? 0 : 1 }),
]
const widthsWith = (fields: readonly string[]): Widths => ({
  ...{ '': 16, TIME: 'time', KEY: 'data', VALUE: '1fr' },
  ...Object.fromEntries(fields.map((field) => [field, 'data'])),
})

type Selected = Signal<ReadonlyMap<string, MessageRow>>

const cellsWith = (selected: Selected, fields: readonly string[]) => ({
  '': (row: MessageRow) => (
    <input
      type="checkbox"
      tabIndex={-1}
      aria-label={`Select offset ${row.offset}`}
      checked={selected.value.has(keyOf(row))}
      onChange={() => toggle(selected, row)}
    />
  ),
  TIME: (row: MessageRow) => (
    <>
      <TransactionLabel row={row} />
      {timeCell(row)}
    </>
  ),
  ...Object.fromEntries(
    fields.map((field, index) => [
      field,
      (row: MessageRow) => textCell(row.fields?.[index] ?? null, '-'),
    ]),
  ),
  KEY: ({ key, match }: MessageRow) =>
    match?.part === 'key' ? <Marked match={match} /> : textCell(key, 'no key'),
  VALUE: ({ value, schema, match }: MessageRow) =>
    match === undefined || match.part === 'key' ? (
      textCell(value, 'no value', schema)
    ) : (
      <Marked match={match} schema={schema} />
    ),
})

function TransactionLabel({ row }: { row: Pick<MessageRow, 'isAborted' | 'isUnstable'> }) {
  const state = describeTransaction(row)
  return (
    state && (
      <span class="badge" title={state.text}>
        {state.label}
      </span>
    )
  )
}

const keyOf = ({ partition, offset }: MessageRow): string => `${partition}-${offset}`

function toggle(selected: Selected, row: MessageRow): void {
  const next = new Map(selected.value)
  if (!next.delete(keyOf(row))) next.set(keyOf(row), row)
  selected.value = next
}

/** The day only if it is another one than today. */
function timeText({ timestamp: at, rawTimestamp }: MessageRow): string {
  if (at < 0) return '-'
  if (rawTimestamp !== undefined) return rawTimestamp
  return day(at) === day(Date.now())
    ? clockTime(at, { withMs: true })
    : `${day(at)} ${clockTime(at)}`
}

const timeCell = (row: MessageRow) =>
  row.timestamp < 0 ? (
    '-'
  ) : (
    <time title={row.rawTimestamp ?? dateTime(row.timestamp)}>{timeText(row)}</time>
  )

const textCell = (text: string | null, nothing: string, schema?: string) =>
  text === null ? (
    <span class="quiet">{nothing}</span>
  ) : (
    <span class="data">
      {schema !== undefined && <span class="quiet">{plain(schema)} </span>}
      <TextCell text={text} />
    </span>
  )

/** The part of the record that the search has found, and the text around it. */
function Marked({
  match: { part, before, text, after },
  schema,
}: {
  match: Match
  schema?: string | undefined
}) {
  const lead = part === 'header' ? 'header' : schema
  return (
    <span class="data found">
      {lead !== undefined && <span class="quiet">{plain(lead)} </span>}
      <bdi class="before">
        <span>{plain(before)}</span>
      </bdi>
      <mark>{plain(text)}</mark>
      <bdi class="after">{plain(after)}</bdi>
    </span>
  )
}

/** A search begins when nothing was typed for so long. */
const typingMs = 250

interface MessagesOptions {
  readonly topic: string
  readonly partitions: number
}

export function Messages(options: MessagesOptions) {
  const isReady = useSignal(false)
  useLayoutEffect(() => {
    restoreFields(options.topic)
    isReady.value = true
  }, [])
  return isReady.value ? <Records {...options} /> : null
}

/** So many records say which fields there are. */
const sampleMax = 50

function Records({ topic, partitions }: MessagesOptions) {
  const search = useMemo(() => new Search(), [])
  const selected: Selected = useSignal(new Map())
  const isSending = useSignal(false)
  const isChoosing = useSignal(false)
  /** Another number gives a new table, at its first row. */
  const round = useSignal(0)
  const fields = chosenFields()
  const cells = useMemo(() => cellsWith(selected, fields), [fields.join()])
  const choice = parseFormatChoice(query.value)
  const asked: RowsInput = { ...messageQuery(topic, query.value), ...choice, fields }
  const askedText = toWire(asked)
  const isFirst = useRef(true)
  // A layout effect runs before the next key, which could otherwise open a row of the old search.
  useLayoutEffect(() => {
    selected.value = new Map()
    search.start(asked, isFirst.current ? 0 : typingMs)
    isFirst.current = false
  }, [askedText])
  useEffect(() => {
    search.onRecreated = () => {
      selected.value = new Map()
      changeQuery({ open: null })
    }
    return () => search.stop()
  }, [])
  // A live list gets the records by itself. An open dialog and the record's panel stay.
  const reload = () => isLive(asked) || search.start(asked)
  const open = query.value.get('open')
  const rows = search.rows.value
  // Reading the state draws this again while records arrive that are not shown.
  const { phase, progress } = search.state.value
  const newer = search.isHeld && phase !== 'new' ? search.added - rows.added : 0
  return (
    <div class="messages">
      <MessageTools partitions={partitions} />
      <div class="tools status">
        <Status search={search} asked={asked} />
        {rows.length > 0 && (
          <button
            type="button"
            onClick={() => {
              isChoosing.value = true
            }}
          >
            Columns …
          </button>
        )}
        {newer > 0 && (
          <button
            type="button"
            onClick={() => {
              changeQuery({ open: null })
              round.value++
            }}
          >
            Show {plural(newer, 'newer record')}
          </button>
        )}
        {selected.value.size > 0 && (
          <button
            type="button"
            class="primary"
            onClick={() => {
              isSending.value = true
            }}
          >
            Resend {plural(selected.value.size, 'record')} …
          </button>
        )}
      </div>
      {progress?.uncompared !== undefined && (
        <p class="error advice">{plainLines(progress.uncompared.reason)}</p>
      )}
      <div class="split">
        <Table
          key={`${round.value} ${askedText}`}
          label={`Records in ${topic}`}
          columns={[...(mayChange.value ? [selection] : []), ...columnsWith(fields)]}
          widths={widthsWith(fields)}
          cells={cells}
          rows={rows}
          keyOf={keyOf}
          openKey={open}
          onOpen={(row) => changeQuery({ open: keyOf(row) })}
          onClose={() => changeQuery({ open: null })}
          onAway={(isAway) => search.hold(isAway)}
          {...(mayChange.value
            ? {
                onSelect: (row: MessageRow) => toggle(selected, row),
                isSelected: (row: MessageRow) => selected.value.has(keyOf(row)),
              }
            : {})}
          empty={<Nothing state={search.state.value} asked={asked} />}
        />
        {open !== null && (
          <RecordPanel
            key={`${open} ${toWire(choice)}`}
            choice={choice}
            topic={topic}
            topicId={search.topicId}
            place={open}
            onClose={() => changeQuery({ open: null })}
            onProduced={reload}
          />
        )}
      </div>
      {isChoosing.value && (
        <ChooseFields
          topic={topic}
          records={Array.from({ length: Math.min(sampleMax, rows.length) }, (_, index) =>
            placeOf(rows.at(index)!),
          )}
          onClose={() => {
            isChoosing.value = false
          }}
        />
      )}
      {isSending.value && (
        <SendAgain
          topic={topic}
          topicId={search.topicId}
          records={[...selected.value.values()].map(placeOf)}
          onClose={() => {
            isSending.value = false
          }}
          onSent={() => {
            selected.value = new Map()
            reload()
          }}
        />
      )}
    </div>
  )
}

const browserTimeZone = Intl.DateTimeFormat().resolvedOptions().timeZone

/** How far the search is, and how it goes on. */
function Status({ search, asked }: { search: Search; asked: RowsInput }) {
  const { phase, error, progress, topicChange } = search.state.value
  const isLive = asked.from === 'live'
  if (error !== null && !isLive) return <span class="error">{error}</span>
  const timeZone = progress?.timeZone ?? browserTimeZone
  const missing = progress === null ? [] : notSearched(progress)
  return (
    <>
      {isLive ? <LiveStatus search={search} /> : <Found search={search} asked={asked} />}
      {error !== null && <span class="error">{error}</span>}
      {topicChange !== null && (
        <span class="error">{sentence(topicChangeTexts[topicChange])}.</span>
      )}
      {missing.map((reason) => (
        <span key={reason} class="error">
          {sentence(reason)}.
        </span>
      ))}
      {timeZone !== browserTimeZone && (
        <span class="quiet">
          The filter reads times without a zone in {timeZone}, the server's time zone.
        </span>
      )}
      {progress?.localTimeNotice !== undefined && (
        <span class="quiet">{plain(progress.localTimeNotice)}.</span>
      )}
      {phase === 'running' && (
        <button type="button" onClick={() => search.stop()}>
          {isLive ? 'Pause' : 'Stop'}
        </button>
      )}
      {phase === 'ended' && !isLive && search.added > 0 && (
        <SaveRecords search={search} asked={asked} />
      )}
      {phase === 'ended' && search.canResume && search.isFull && (
        <span class="quiet">
          The list can't hold more than {plural(search.added, 'record')}. To see the others, narrow
          the search.
        </span>
      )}
      {phase === 'ended' && search.canResume && !search.isFull && (
        <button type="button" onClick={() => search.resume()}>
          {isLive ? 'Resume from now' : search.added === 0 ? 'Continue searching' : 'Show more'}
        </button>
      )}
    </>
  )
}

function LiveStatus({ search }: { search: Search }) {
  const { phase, isFollowing, progress, skipped, perSecond } = search.state.value
  const activity = isFollowing ? `Live, ${rateText(Math.round(perSecond))}` : 'Connecting …'
  return (
    <span role="status">
      {phase === 'ended' ? 'Paused' : activity}
      <span class="quiet">
        {progress !== null && ` · ${plural(progress.tested, 'record')} scanned`}
        {skipped > 0 && `, ${countText(skipped)} not shown`}
      </span>
    </span>
  )
}

function Found({ search, asked }: { search: Search; asked: MessageQuery }) {
  const { phase, isContinued, progress, result } = search.state.value
  return (
    <span role="status">
      <span>
        {phase !== 'ended' && search.added === 0 ? 'Searching …' : plural(search.added, 'record')}
      </span>
      {progress !== null && isFiltered(asked) && (
        <span class="quiet">
          {!isContinued &&
            ` · ${countText(progress.tested)} scanned, ${Math.floor(progress.share * 100)}%`}
          {progress.reached !== null &&
            isDate(progress.reached) &&
            phase === 'running' &&
            ` · at ${day(progress.reached)} ${clockTime(progress.reached)}`}
        </span>
      )}
      {result?.isCutAtUntil && (
        <>
          <span class="quiet">
            {' '}
            · only up to the first later record, assuming that timestamps ascend{' '}
          </span>
          <button type="button" onClick={() => changeQuery({ unordered: '1' })}>
            Search the later records
          </button>
        </>
      )}
    </span>
  )
}

const noFilter = {
  filter: null,
  key: null,
  where: null,
  partition: null,
  until: null,
  from: null,
}

function Nothing({
  state: { phase, isFollowing, error, progress, result },
  asked,
}: {
  state: SearchState
  asked: RowsInput
}) {
  if (error !== null) return null
  if (asked.from === 'live') {
    if (phase === 'ended' || !isFollowing) return null
    return (
      <Empty title="Waiting for new records.">
        <p>Records appear here as they are produced.</p>
      </Empty>
    )
  }
  if (phase !== 'ended') return <Empty title="Searching …" />
  const isWhole = progress === null || notSearched(progress).length === 0
  if (!isFiltered(asked)) {
    if (!isWhole) return <Empty title="The records couldn't be read." />
    return <EmptyTopic topic={asked.topic} />
  }
  return (
    <Empty title={isWhole ? 'No matching records.' : 'The search is incomplete.'}>
      <p>
        {result?.why !== 'end'
          ? 'The search was stopped before it finished.'
          : isComplete(result)
            ? 'All records in this range were searched.'
            : "Some records in this range couldn't be searched, and none of the others matches."}
      </p>
      {result !== null && isComplete(result) && <NoMatchReasons asked={asked} />}
      <button type="button" onClick={() => changeQuery(noFilter)}>
        Clear all filters
      </button>
    </Empty>
  )
}

/** They only add to the result, so a failure shows nothing. */
function NoMatchReasons({ asked }: { asked: RowsInput }) {
  const reasons = usePreview('explainNoMatch', asked, { isFinal: true }).value ?? []
  return (
    <>
      {reasons.map((reason) => (
        <p key={reason}>
          {plain(sentence(reason))}
          {reason.endsWith('?') ? '' : '.'}
        </p>
      ))}
    </>
  )
}

function EmptyTopic({ topic }: { topic: string }) {
  const { value: schemas, isAsking } = useAnswer('topicSchemas', { topic })
  const command = schemas?.value
    ? `jackdaw produce ${topic} --schema latest < records.jsonl`
    : `echo hello | jackdaw produce ${topic} --input plain`
  return (
    <Empty title="This topic is empty.">
      {!isAsking && <Example lead="Produce a record here, or from a terminal:">{command}</Example>}
    </Empty>
  )
}
