import { describeError } from '../../protocol/describe-error.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { folded, widthOf } from '../output/characters.ts'
import type { Area, Grid } from './grid.ts'
import { LineInput } from './line-input.ts'
import type { Field, FieldTexts, FormOptions } from './view.ts'

const widthMax = 72
const previewRows = 8

/** A box with fields on top of the view that has opened it. */
export class Form {
  readonly #options: FormOptions
  readonly #redraw: () => void
  /** `followed` is the text that the form has given a field, and null once the user has changed it. */
  readonly #inputs: readonly { readonly field: Field; input: LineInput; followed: string | null }[]
  #active = 0
  #error: string | null = null
  #preview: readonly string[] = []
  #previewed = ''
  #previewCount = 0
  #isSubmitting = false

  constructor(options: FormOptions, redraw: () => void) {
    this.#options = options
    this.#redraw = redraw
    this.#inputs = options.fields.map((field) => ({
      field,
      input: new LineInput(field.text),
      followed: field.text ?? '',
    }))
    this.#updatePreview()
  }

  get #texts(): FieldTexts {
    return Object.fromEntries(this.#inputs.map(({ field, input }) => [field.name, input.text]))
  }

  /** The error of the last attempt. Null after a change. */
  get error(): string | null {
    return this.#error
  }

  get isSubmitting(): boolean {
    return this.#isSubmitting
  }

  /** Resolves with a sentence when the form is done, or with null if it stays open. */
  async press(key: string): Promise<string | null> {
    if (this.#isSubmitting) return null
    const count = this.#inputs.length
    if (key === 'tab' || key === 'down') this.#active = (this.#active + 1) % count
    else if (key === 'back-tab' || key === 'up') this.#active = (this.#active + count - 1) % count
    else if (key === 'enter') return this.#submit()
    else if (this.#inputs[this.#active]!.input.press(key)) this.#handleChange()
    return null
  }

  paste(text: string): void {
    this.#inputs[this.#active]!.input.paste(text)
    this.#handleChange()
  }

  #handleChange(): void {
    this.#error = null
    for (const entry of this.#inputs) {
      if (entry.input.text !== entry.followed) entry.followed = null
      const text = entry.followed === null ? undefined : entry.field.follow?.(this.#texts)
      if (text === undefined || text === entry.followed) continue
      entry.input = new LineInput(text)
      entry.followed = text
    }
    this.#updatePreview()
  }

  async #submit(): Promise<string | null> {
    this.#isSubmitting = true
    try {
      return await this.#options.submit(this.#texts)
    } catch (error) {
      this.#error = errorText(error)
      // The cluster may have changed since the preview.
      this.#previewed = ''
      this.#updatePreview()
      return null
    } finally {
      this.#isSubmitting = false
    }
  }

  #updatePreview(): void {
    const texts = this.#texts
    const asked = JSON.stringify([texts, this.#options.readBasis?.()])
    if (this.#options.preview === undefined || asked === this.#previewed) return
    this.#previewed = asked
    const number = ++this.#previewCount
    const show = (lines: readonly string[]) => {
      // The user has continued to type, so this preview is outdated.
      if (number !== this.#previewCount) return
      this.#preview = lines
      this.#redraw()
    }
    this.#options.preview(texts).then(show, (error) => show([errorText(error)]))
  }

  draw(grid: Grid, { x, y, width, height }: Area): void {
    this.#updatePreview()
    const { title, preview } = this.#options
    const extra = preview === undefined ? 0 : previewRows + 1
    const box = {
      width: Math.min(width, widthMax),
      height: Math.min(height, this.#inputs.length + 5 + extra),
    }
    const left = x + Math.floor((width - box.width) / 2)
    const top = y + Math.max(0, Math.floor((height - box.height) / 2))
    grid.clear({ x: left, y: top, ...box })
    frame(grid, { x: left, y: top, ...box }, title)
    const labelWidth = Math.max(...this.#inputs.map(({ field }) => widthOf(field.label))) + 2
    const inner = { x: left + 2, width: box.width - 4 }
    for (const [i, { field, input }] of this.#inputs.entries()) {
      const row = top + 1 + i
      const isActive = i === this.#active
      grid.put(inner.x, row, field.label, { isBold: isActive })
      const start = inner.x + labelWidth
      const room = inner.width - labelWidth
      if (isActive) input.draw(grid, start, row, room)
      else grid.put(start, row, input.text.slice(0, 2 * room), {}, room)
      if (input.text === '' && field.hint !== undefined) {
        grid.put(start + (isActive ? 2 : 0), row, field.hint, { tone: 'dim' }, room - 2)
      }
    }
    const below = top + this.#inputs.length + 1
    const last = top + box.height - 2
    for (const [i, line] of this.#previewLines(inner.width, last - below - 1).entries()) {
      grid.put(inner.x, below + 1 + i, line, {}, inner.width)
    }
    if (this.#error === null) {
      const keys = this.#isSubmitting
        ? 'working …   Esc: close without cancelling'
        : 'Enter: confirm   Tab: next field   Esc: cancel'
      grid.put(inner.x, last, keys, { tone: 'dim' }, inner.width)
    } else {
      const area = { ...inner, y: below, height: last - below + 1 }
      grid.putAtBottom(area, this.#error, { tone: 'bad' })
    }
  }

  /** If the lines do not fit, the last one says how many are missing. */
  #previewLines(width: number, room: number): string[] {
    const lines = this.#preview.flatMap((line) => folded(line, width))
    if (lines.length <= room) return lines
    if (room < 1) return []
    return [...lines.slice(0, room - 1), `and ${lines.length - room + 1} more lines`]
  }
}

export function frame(grid: Grid, { x, y, width, height }: Area, title: string): void {
  const line = '─'.repeat(Math.max(0, width - 2))
  const style = { tone: 'dim' } as const
  grid.put(x, y, `┌${line}┐`, style, width)
  grid.put(x + 2, y, ` ${title} `, { isBold: true }, width - 4)
  for (let row = y + 1; row < y + height - 1; row++) {
    grid.put(x, row, '│', style)
    grid.put(x + width - 1, row, '│', style)
  }
  grid.put(x, y + height - 1, `└${line}┘`, style, width)
}

/** The message for an expected error. Throws other errors, because they are bugs. */
export function errorText(error: unknown): string {
  if (error instanceof TypeError || error instanceof ReferenceError) throw error
  if (error instanceof KafkaError && error.cause instanceof KafkaError) {
    return errorText(error.cause)
  }
  return describeError(error)
}
