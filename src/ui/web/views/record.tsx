/** One record with all its parts. */
import { useSignal } from '@preact/signals'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { bytesText, plural } from '../../../base/format.ts'
import type { Origin } from '../../../inspect/messages/dead-letter-formats.ts'
import type { HeaderView, PartView } from '../../../inspect/messages/types.ts'
import { noPassage, passageText } from '../../../inspect/why/passage-text.ts'
import type { FormatChoice, FullRecord, RecordPlace, SchemaName } from '../../api.ts'
import { addressOf } from '../address.ts'
import { useAnswer } from '../answer.ts'
import { clockTime, dateTime, day } from '../format.ts'
import { bytesOf, hexDump } from '../hex.ts'
import { Facts } from '../parts/parts.tsx'
import { plain, plainLines } from '../plain.ts'
import { hasGroupPage, mayChange } from '../state.ts'
import { Produce } from './produce.tsx'
import { describeTransaction } from './transaction-state.ts'

export function RecordPanel({
  topic,
  topicId,
  place,
  choice = {},
  onClose,
  onProduced,
}: {
  topic: string
  topicId: string | undefined
  /** `PARTITION-OFFSET` */
  place: string
  choice?: FormatChoice
  onClose: () => void
  onProduced?: (() => void) | undefined
}) {
  const [, partition, offset] = /^(\d+)-(\d+)$/.exec(place) ?? ['', '0', '0']
  // The panel stays with the topic that it was opened for.
  const [input] = useState({
    topic,
    topicId,
    partition: Number(partition),
    offset: BigInt(offset!),
    ...choice,
  })
  const { value: record = null, error } = useAnswer('record', input)
  const isProducing = useSignal(false)
  const parts = [record?.key, record?.value, ...(record?.headers ?? []).map(({ value }) => value)]
  const isCut = parts.some((part) => part?.isCut)
  return (
    <aside
      class="record"
      aria-label="Record"
      onKeyDown={(event) => {
        if (event.key === 'Escape' && !isProducing.value) onClose()
      }}
    >
      <header>
        <h2>Record</h2>
        {record !== null && mayChange.value && (
          <button
            type="button"
            disabled={isCut}
            title={
              isCut
                ? 'This record is too large to edit. Select it in the list to resend it.'
                : undefined
            }
            onClick={() => {
              isProducing.value = true
            }}
          >
            Produce a copy …
          </button>
        )}
        <button type="button" aria-label="Close the record" onClick={onClose}>
          ×
        </button>
      </header>
      {error !== null && <p class="error">{error}</p>}
      {record !== null && <Parts topic={topic} record={record} />}
      {record !== null && isProducing.value && (
        <Produce
          topic={topic}
          topicId={topicId}
          from={record}
          onProduced={onProduced}
          onClose={() => {
            isProducing.value = false
          }}
        />
      )}
    </aside>
  )
}

function Parts({
  topic,
  record: {
    partition,
    offset,
    timestamp,
    key,
    value,
    headers,
    layouts,
    schemas,
    formats,
    problem,
    origin,
    ...flags
  },
}: {
  topic: string
  record: FullRecord
}) {
  const transaction = describeTransaction(flags)
  return (
    <div class="parts">
      <Facts
        facts={[
          ['Time', timestamp < 0n ? '-' : dateTime(timestamp)],
          ['Partition', partition],
          ['Offset', String(offset)],
        ]}
      />
      {transaction !== null && <p class="problems">{transaction.text}</p>}
      {origin !== null && <OriginLink origin={origin} />}
      {problem !== null && <p class="problems">{plain(problem)}.</p>}
      <PartSection
        title="Key"
        part={key}
        layout={layouts.key}
        schema={schemas.key}
        format={formats.key}
      />
      <PartSection
        title="Value"
        part={value}
        layout={layouts.value}
        schema={schemas.value}
        format={formats.value}
      />
      <section>
        <h3>{headers.length === 0 ? 'No headers' : plural(headers.length, 'header')}</h3>
        {headers.length > 0 && <Headers headers={headers} />}
      </section>
      <Passages place={{ topic, partition, offset }} />
    </div>
  )
}

function OriginLink({ origin: { topic, partition, offset } }: { origin: Origin }) {
  const isExact = partition !== null && offset !== null
  return (
    <p>
      Original {isExact ? 'record' : 'topic'}:{' '}
      <a href={addressOf(['topics', topic], { open: isExact ? `${partition}-${offset}` : null })}>
        <bdi>{plain(topic)}</bdi>
        {isExact && ` ${partition}:${offset}`}
      </a>
    </p>
  )
}

/** Where the record went: the groups that have read past it, and those that have not. */
function Passages({ place }: { place: RecordPlace }) {
  const { value, error, at, isAsking, askAgain } = useAnswer('passages', place)
  const timeText = (time: number) => `${day(time)} ${clockTime(time)}`
  return (
    <section aria-label="Read by">
      <h3>
        Read by
        <span class="quiet">{isAsking ? 'loading …' : `as of ${clockTime(at)}`}</span>
        <span class="segments small">
          <button type="button" disabled={isAsking} onClick={askAgain}>
            Refresh
          </button>
        </span>
      </h3>
      {error !== null && <p class="error">{error}</p>}
      {value?.length === 0 && <p class="quiet">{noPassage}</p>}
      {value?.map((each) => (
        <p key={each.group}>
          {hasGroupPage(each.group) ? (
            <a href={addressOf(['groups', each.group])}>
              <bdi>{plain(each.group)}</bdi>
            </a>
          ) : (
            <bdi>{plain(each.group)}</bdi>
          )}{' '}
          {plain(passageText(each, place.offset, timeText))}
        </p>
      ))}
    </section>
  )
}

function Headers({ headers }: { headers: readonly HeaderView[] }) {
  return (
    <table class="headers">
      {headers.map(({ key, value, number }, index) => (
        <tr key={index}>
          <th scope="row">
            <bdi>{plain(key)}</bdi>
          </th>
          <td>
            <HeaderValue text={value === null ? 'null' : (number ?? textOf(value))} />
          </td>
        </tr>
      ))}
    </table>
  )
}

const headerLengthMax = 160
const headerPreviewLength = 80

/** A long value, such as a stack trace, is collapsed to its start. */
function HeaderValue({ text }: { text: string }) {
  if (text.length <= headerLengthMax) return <bdi>{plain(text)}</bdi>
  const [preview = ''] = text.trimStart().slice(0, headerPreviewLength).split(/\r?\n/)
  return (
    <details>
      <summary>
        <bdi>{plain(preview)}</bdi> …
      </summary>
      <pre>{plainLines(text)}</pre>
    </details>
  )
}

/** In pixels, for 16 bytes as digits and as characters. */
const wideHex = 560

type Form = 'json' | 'text' | 'hex'
const titles = { json: 'JSON', text: 'Text', hex: 'Hex' } as const

function PartSection({
  title,
  part,
  layout,
  schema,
  format,
}: {
  title: string
  part: PartView | null
  layout: string | null
  schema: SchemaName | null
  format: string | null
}) {
  const [form, setForm] = useState<Form>(
    layout !== null ? 'json' : part?.kind === 'binary' ? 'hex' : 'text',
  )
  const box = useRef<HTMLElement>(null)
  const [bytesOnLine, setBytesOnLine] = useState(16)
  useLayoutEffect(() => {
    const { clientWidth = 0 } = box.current ?? {}
    setBytesOnLine(clientWidth < wideHex ? 8 : 16)
  }, [form])
  if (part === null) return <h3>No {title.toLowerCase()}</h3>
  const forms: readonly Form[] =
    layout === null
      ? ['text', 'hex']
      : (schema ?? format) === null
        ? ['json', 'text', 'hex']
        : ['json', 'hex']
  const shown = {
    json: () => layout!,
    text: () => textOf(part),
    hex: () => hexDump(bytesOf(part), bytesOnLine),
  }
  return (
    <section ref={box}>
      <h3>
        {title}
        <span class="quiet">
          {schema !== null && <SchemaLink schema={schema} />}
          {bytesText(part.size)}
          {part.isCut && ', truncated'}
        </span>
        <span class="segments small">
          {forms.map((each) => (
            <button
              key={each}
              type="button"
              aria-pressed={form === each}
              onClick={() => setForm(each)}
            >
              {each === 'json' && format !== null ? `As ${format}` : titles[each]}
            </button>
          ))}
          {isSecureContext && (
            <button type="button" onClick={() => void navigator.clipboard.writeText(shown[form]())}>
              Copy
            </button>
          )}
        </span>
      </h3>
      <pre>{form === 'json' ? <Json text={layout!} /> : plainLines(shown[form]())}</pre>
    </section>
  )
}

const SchemaLink = ({ schema: { title, subject, version } }: { schema: SchemaName }) => (
  <>
    <a href={addressOf(['schemas', subject], { version: version?.toString() })}>
      <bdi>{plain(title)}</bdi>
    </a>
    {' · '}
  </>
)

const textOf = (part: PartView): string =>
  part.kind === 'binary' ? new TextDecoder().decode(bytesOf(part)) : part.text

/** The names of members are quieter than their values. */
export function Json({ text }: { text: string }) {
  return (
    <>
      {plainLines(text)
        .split('\n')
        .map((line, index) => {
          const [head = '', name = ''] = /^\s*("(?:\\.|[^"\\])*":)?/.exec(line) ?? []
          return (
            <span key={index}>
              {head.slice(0, head.length - name.length)}
              <i>{name}</i>
              {`${line.slice(head.length)}\n`}
            </span>
          )
        })}
    </>
  )
}
