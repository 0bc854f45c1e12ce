/** Writes a record, which may begin as a copy of another one. */
import { useSignal } from '@preact/signals'
import type { PartView } from '../../../inspect/messages/types.ts'
import type { FullRecord, ProduceInput, Written } from '../../api.ts'
import { bytesOf, hexText } from '../hex.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { call } from '../server.ts'
import { topics } from '../state.ts'

const nothing: Written = { text: '', isHex: false }

/** Bytes that are no text would not survive as text. */
const writtenOf = (part: PartView | null): Written | null =>
  part === null
    ? null
    : part.kind === 'binary'
      ? { text: hexText(bytesOf(part)), isHex: true }
      : { text: part.text, isHex: false }

export function Produce({
  topic: firstTopic,
  from = null,
  onClose,
}: {
  topic: string
  from?: FullRecord | null
  onClose: () => void
}) {
  const topic = useSignal(firstTopic)
  const partition = useSignal('')
  const key = useSignal<Written | null>(from === null ? null : writtenOf(from.key))
  const value = useSignal<Written | null>(from === null ? nothing : writtenOf(from.value))
  const headers = useSignal<ProduceInput['headers']>(
    from === null ? [] : from.headers.map((each) => ({ ...each, value: writtenOf(each.value) })),
  )
  const written = useSignal<string | null>(null)
  const setHeader = (index: number, header: ProduceInput['headers'][number] | null) => {
    headers.value = headers.value.flatMap((each, at) =>
      at === index ? (header === null ? [] : [header]) : [each],
    )
  }
  return (
    <Dialog
      title={from === null ? 'Produce a record' : 'Produce a copy of this record'}
      action="Produce"
      isDone={written.value !== null}
      again="Produce another"
      isWide
      onClose={onClose}
      onAction={async () => {
        const input: ProduceInput = {
          topic: topic.value,
          partition: partition.value === '' ? null : Number(partition.value),
          key: key.value,
          value: value.value,
          headers: headers.value,
        }
        const at = await call<{ partition: number; offset: bigint | null }>('produce', input)
        written.value = `Produced to partition ${at.partition}${at.offset === null ? '' : ` at offset ${at.offset}`}.`
        return false
      }}
    >
      <div class="fields">
        <Field label="Topic">
          <input
            list="topics"
            value={topic.value}
            spellcheck={false}
            onInput={(event) => (topic.value = event.currentTarget.value)}
          />
          <TopicNames />
        </Field>
        <Field label="Partition">
          <input
            type="number"
            min={0}
            placeholder="chosen by key"
            value={partition.value}
            onInput={(event) => (partition.value = event.currentTarget.value)}
          />
        </Field>
      </div>
      <PartField label="Key" without="no key" rows={1} part={key} />
      <PartField label="Value" without="no value (a tombstone)" rows={10} part={value} />
      <fieldset class="headers">
        <legend>Headers</legend>
        {headers.value.map((header, index) => (
          <div class="fields" key={index}>
            <input
              aria-label="Header name"
              placeholder="name"
              value={header.key}
              onInput={(event) => setHeader(index, { ...header, key: event.currentTarget.value })}
            />
            <input
              aria-label="Header value"
              placeholder="value"
              value={header.value?.text ?? ''}
              onInput={(event) =>
                setHeader(index, {
                  ...header,
                  value: { ...(header.value ?? nothing), text: event.currentTarget.value },
                })
              }
            />
            <button type="button" aria-label="Remove header" onClick={() => setHeader(index, null)}>
              ×
            </button>
          </div>
        ))}
        <button
          type="button"
          onClick={() => (headers.value = [...headers.value, { key: '', value: nothing }])}
        >
          Add a header
        </button>
      </fieldset>
      {written.value !== null && <p role="status">{written.value}</p>}
    </Dialog>
  )
}

export function TopicNames() {
  return (
    <datalist id="topics">
      {topics.value
        .filter(({ isInternal }) => !isInternal)
        .map(({ name }) => (
          <option key={name} value={name} />
        ))}
    </datalist>
  )
}

function PartField({
  label,
  without,
  rows,
  part,
}: {
  label: string
  without: string
  rows: number
  part: { value: Written | null }
}) {
  const written = part.value
  return (
    <div class="part">
      <Field label={written?.isHex ? `${label} (hex)` : label}>
        <textarea
          rows={rows}
          spellcheck={false}
          disabled={written === null}
          value={written?.text ?? ''}
          onInput={(event) =>
            (part.value = { ...(written ?? nothing), text: event.currentTarget.value })
          }
        />
      </Field>
      <label>
        <input
          type="checkbox"
          checked={written === null}
          onChange={() => (part.value = written === null ? nothing : null)}
        />
        {without}
      </label>
    </div>
  )
}
