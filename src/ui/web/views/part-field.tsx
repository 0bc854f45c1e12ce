/** The key or the value in the form that produces a record. */
import { useEffect, useId, useRef } from 'preact/hooks'
import { isFormatName } from '../../../base/format-names.ts'
import type { PartFault, PartSchema, Written } from '../../api.ts'
import { findField } from '../find-field.ts'
import { applyEdit, type Control, showIn } from '../line-breaks.ts'
import { Field } from '../parts/parts.tsx'
import { plain } from '../plain.ts'

export const nothing: Written = { text: '', isHex: false }

export function editText(control: Control, written: Written | null, value: string): Written {
  const before = written ?? nothing
  return { ...before, text: applyEdit(control, before.text, value) }
}

export const fillExample = ({ examples }: PartSchema, index = 0): Written => ({
  text: examples[index]!.text,
  isHex: false,
  schema: { message: examples[index]!.message },
})

/** A part of the record that is being copied: its bytes, and its JSON if it has a schema. */
export interface Original {
  readonly raw: Written | null
  readonly decoded: Written | null
  readonly title: string | undefined
}

interface PartFieldOptions {
  readonly label: string
  readonly without: string
  readonly rows: number
  /** Whether it has the focus when its dialog opens. */
  readonly isFirst?: boolean
  /** Whether a line break is more likely a habit of confirming a field. Shift-Enter still adds one. */
  readonly isOneLine?: boolean
  readonly written: Written | null
  readonly schema: PartSchema | null
  /** The format in which the list shows this part. It applies unless the schema does. */
  readonly format: string | null
  readonly original: Original | null
  readonly fault: PartFault | null
  readonly onChange: (written: Written | null) => void
}

export function PartField(options: PartFieldOptions) {
  const { label, without, rows, isOneLine, written, schema, format, original, fault, onChange } =
    options
  const faultId = useId()
  const box = useRef<HTMLTextAreaElement>(null)
  useEffect(() => {
    if (fault === null) return
    const range = fault.path === null ? null : findField(box.current!.value, fault.path)
    if (range !== null) box.current!.setSelectionRange(...range)
    box.current!.focus()
  }, [fault])
  const decoded = original?.decoded ?? null
  // A copy whose data has a schema but no editable JSON can only be written as its bytes.
  const isOpaque = decoded === null && original?.title !== undefined
  const title = decoded !== null ? original!.title : isOpaque ? undefined : schema?.title
  /** The chosen Protobuf message, which stays while the schema is switched off. */
  const message = useRef<string | undefined>(undefined)
  message.current = written?.schema?.message ?? message.current
  const chosen = schema?.examples.findIndex((example) => example.message === message.current) ?? 0
  const example = isOpaque
    ? original.raw
    : (decoded ?? (schema && fillExample(schema, Math.max(0, chosen))))
  const hasEncoding = format !== null && isFormatName(format)
  const first = hasEncoding ? null : example
  /** Typing into a part that is absent adds it, with the schema that the checkbox would give it. */
  const blank = first && { ...first, text: '' }
  /** What the part had before it was switched off. */
  const last = useRef(written)
  last.current = written ?? last.current
  const isEncoded = written?.schema !== undefined
  const toggleSchema = ({ text, isHex }: Written): Written | null => {
    if (isEncoded) return (text === example?.text && original?.raw) || { text, isHex: false }
    return isHex || text === '' ? example : { ...example!, text }
  }
  const lineCount = showIn('textarea', written?.text ?? '').split('\n').length
  const isLaidOut = lineCount > 1 || (isEncoded && /^\s*[[{]/.test(written.text))
  const notation = written?.isHex ? 'hex' : hasEncoding && !isEncoded ? format : null
  // The list also shows 16 bytes as a UUID.
  const notationText = notation === 'uuid' ? 'uuid as text; for 16 bytes, list it as hex' : notation
  const isPlain = written !== null && notation === null && !isEncoded
  return (
    <div class="part">
      <Field label={notation === null ? label : `${label} (${notationText})`}>
        <textarea
          ref={box}
          autofocus={options.isFirst}
          rows={isEncoded || isOneLine ? Math.min(14, Math.max(rows, lineCount)) : rows}
          spellcheck={false}
          placeholder={written === null ? without : undefined}
          aria-invalid={fault !== null}
          aria-describedby={fault === null ? undefined : faultId}
          value={showIn('textarea', written?.text ?? '')}
          onKeyDown={(event) => {
            const isPlainEnter = event.key === 'Enter' && !event.shiftKey && !event.isComposing
            if (isPlainEnter && isOneLine && !isLaidOut) event.preventDefault()
          }}
          onInput={({ currentTarget: { value } }) =>
            onChange(editText('textarea', written ?? blank, value))
          }
        />
      </Field>
      {fault !== null && (
        <p id={faultId} class="error" role="alert">
          {plain(fault.text)}
        </p>
      )}
      <div class="tools">
        <label>
          <input
            type="checkbox"
            checked={written === null}
            onChange={() => onChange(written === null ? (last.current ?? first ?? nothing) : null)}
          />
          {without}
        </label>
        {written !== null && title !== undefined && (
          <label>
            <input
              type="checkbox"
              checked={isEncoded}
              onChange={() => onChange(toggleSchema(written))}
            />
            Encode with <bdi>{plain(title)}</bdi>
          </label>
        )}
        {isEncoded && decoded === null && schema !== null && schema.examples.length > 1 && (
          <select
            aria-label="Protobuf message"
            value={written.schema?.message}
            onChange={({ currentTarget: { selectedIndex } }) => {
              const next = fillExample(schema, selectedIndex)
              const isTyped = written.text !== '' && written.text !== example?.text
              onChange(isTyped ? { ...next, text: written.text } : next)
            }}
          >
            {schema.examples.map(({ message }) => (
              <option key={message}>{message}</option>
            ))}
          </select>
        )}
      </div>
      {isPlain && (title ?? format) !== null && (
        <p class="warning">
          This is written as plain text, so deserializers for the schema will fail.
        </p>
      )}
    </div>
  )
}
