import type { Signal } from '@preact/signals'
import { clockTime, day } from '../format.ts'
import { Field } from './parts.tsx'

const hourMs = 3_600_000

/** The text of a field for a time, in the time zone of the browser. */
export const timeInput = (at: number): string => `${day(at)}T${clockTime(at)}`

/** Moments that people mean most often. */
const moments: readonly (readonly [string, () => number])[] = [
  ['1 hour ago', () => Date.now() - hourMs],
  ['midnight', () => new Date().setHours(0, 0, 0, 0)],
  ['yesterday', () => new Date(new Date().setHours(0, 0, 0, 0)).setDate(new Date().getDate() - 1)],
]

export function TimeField({ label, value }: { label: string; value: Signal<string> }) {
  return (
    <div class="time">
      <Field label={label}>
        <input
          type="datetime-local"
          step="1"
          value={value.value}
          onInput={(event) => {
            value.value = event.currentTarget.value
          }}
        />
      </Field>
      {moments.map(([title, at]) => (
        <button
          key={title}
          type="button"
          onClick={() => {
            value.value = timeInput(at())
          }}
        >
          {title}
        </button>
      ))}
    </div>
  )
}
