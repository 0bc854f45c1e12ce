/** One record with its headers. */

import { dayTime } from '../../base/clock-time.ts'
import { bytesText, logTime } from '../../base/format.ts'
import { isDate } from '../../base/is-date.ts'
import { decodedView } from '../../inspect/messages/message-view.ts'
import { readDecoded } from '../../inspect/messages/records-at.ts'
import type { MessageView, PartView } from '../../inspect/messages/types.ts'
import { passageLines, passageText } from '../../inspect/why/passage-text.ts'
import { passagesOf } from '../../inspect/why/passages.ts'
import type { RecordDecoder } from '../../record-json/record-view.ts'
import { folded } from '../output/characters.ts'
import { produceForm } from './actions.ts'
import { errorText } from './form.ts'
import type { Area, Grid, Style } from './grid.ts'
import { type Line, Pages } from './pages.ts'
import { partLine, partLines } from './part-text.ts'
import type { Console, KeyHelp, View } from './view.ts'

const partBytesMax = 1024 * 1024

type Of = {
  readonly message: MessageView
  /** Selects the next record in the list, if there is a list of records. */
  readonly step?: (by: number) => MessageView
  /** The group from whose view the record was opened. It stays in focus for the way back. */
  readonly group?: string
  /** Replaces the console's decoder. */
  readonly decoder?: RecordDecoder
}

const stepKeys: readonly KeyHelp[] = [
  { keys: 'n', short: 'next', help: 'show the next record' },
  { keys: 'N', short: 'previous', help: 'show the previous record' },
]
const recordKeys: readonly KeyHelp[] = [
  { keys: 'e', short: 'expand', help: 'expand or collapse long headers' },
  { keys: 'r', short: 'read by', help: 'show which groups have consumed this record, and when' },
  { keys: 'w', isChange: true, short: 'produce copy', help: 'produce a copy of this record' },
]

export class RecordView implements View {
  readonly keys: readonly KeyHelp[]
  readonly #console: Console
  readonly #decoder: RecordDecoder
  readonly #step: Of['step']
  readonly #group: string | null
  #message: MessageView
  #problem: string | null = null
  #passages: readonly string[] = []
  #isExpanded = false
  #pages = new Pages()
  #drawn: { message: MessageView | null; width: number; lines: readonly Line[] } = nothingDrawn

  constructor(console: Console, { message, step, group, decoder }: Of) {
    this.#decoder = decoder ?? console.decoder
    this.#console = console
    this.#step = step
    this.#group = group ?? null
    this.keys = [...(step === undefined ? [] : stepKeys), ...recordKeys]
    this.#message = message
    void this.#readWhole()
  }

  get title(): string {
    return `offset ${this.#message.offset}`
  }

  /**
   * Reads the whole record. The list only has the beginning of long values, and does not say why
   * the schema of a record cannot be used.
   */
  async #readWhole(): Promise<void> {
    const message = this.#message
    const { key, value, headers } = message
    const parts = [key, value, ...headers.map((each) => each.value)]
    this.#problem = null
    if (!parts.some((part) => part?.isCut || part?.kind === 'binary')) return
    try {
      const found = await readDecoded(this.#console.cluster, message, this.#decoder)
      if (found === null || this.#message !== message) return
      const { topicId } = message
      this.#message = { ...decodedView(found.message, found.decoded, partBytesMax), topicId }
      this.#problem = found.problem
    } catch {
      // If the record has been deleted, its beginning stays on the screen.
    }
    this.#console.redraw()
  }

  async #showPassages(): Promise<void> {
    const { topic, partition, offset } = this.#message
    const lines = await passagesOf(this.#console.cluster, { topic, partition, offset }).then(
      (passages) =>
        passageLines(passages, (passage) =>
          passageText(passage, offset, (at) => dayTime(at, this.#console.clock.now())),
        ),
      (error) => [errorText(error)],
    )
    if (this.#message.offset !== offset || this.#message.partition !== partition) return
    this.#passages = lines
    this.#drawn = nothingDrawn
    this.#console.redraw()
  }

  press(key: string): boolean {
    if ((key === 'n' || key === 'N') && this.#step !== undefined) {
      this.#message = this.#step(key === 'n' ? 1 : -1)
      this.#pages = new Pages()
      this.#passages = []
      void this.#readWhole()
    } else if (key === 'e') {
      this.#isExpanded = !this.#isExpanded
      this.#drawn = nothingDrawn
    } else if (key === 'r') {
      void this.#showPassages()
    } else if (key === 'w') {
      const { topic, topicId } = this.#message
      this.#console.showForm(
        produceForm(this.#console, { topic, topicId, like: this.#message, decoder: this.#decoder }),
      )
    } else return this.#pages.press(key)
    return true
  }

  scroll(lines: number): void {
    this.#pages.scroll(lines)
  }

  draw(grid: Grid, area: Area): void {
    const width = area.width - 2
    const { message } = this.#drawn
    // Formatting a large value takes too long to do it each time that the screen is drawn.
    if (message !== this.#message || this.#drawn.width !== width) {
      this.#drawn = {
        message: this.#message,
        width,
        lines: linesOf(
          this.#message,
          { problem: this.#problem, passages: this.#passages, isExpanded: this.#isExpanded },
          width,
        ),
      }
    }
    this.#pages.draw(grid, area, this.#drawn.lines)
  }

  get subject() {
    return this.#message.topic
  }

  focus() {
    return { topics: [this.#message.topic], group: this.#group }
  }
}

const nothingDrawn = { message: null, width: 0, lines: [] }

const dim: Style = { tone: 'dim' }
const nameWidth = 11

function linesOf(
  message: MessageView,
  {
    problem,
    passages,
    isExpanded,
  }: { problem: string | null; passages: readonly string[]; isExpanded: boolean },
  width: number,
): Line[] {
  const { topic, partition, offset, timestamp, isAppendTime, key, value, headers } = message
  /**
   * Long keys and headers continue on the next lines. An example is the stack trace in a dead
   * letter.
   */
  const fact = (name: string, texts: readonly string[]): Line[] =>
    texts
      .flatMap((text) => folded(text, width - nameWidth))
      .map((text, i) => [{ text: (i === 0 ? name : '').padEnd(nameWidth), style: dim }, { text }])
  const part = (shown: PartView | null): string[] =>
    shown === null || shown.kind === 'binary' || shown.text === ''
      ? [partLine(shown)]
      : partLines(shown, width - nameWidth)
  const date = isDate(timestamp) ? logTime(Number(timestamp)).replace(',', '.') : String(timestamp)
  const time = timestamp < 0n ? 'none' : date
  return [
    ...fact('Topic', [`${topic}, partition ${partition}, offset ${offset}`]),
    ...fact('Time', [`${time}${isAppendTime ? ' (set by the broker)' : ''}`]),
    ...(message.isAborted ? fact('State', ['aborted: read_committed consumers skip it']) : []),
    ...fact('Key', key === null ? ['no key'] : part(key)),
    ...headers.flatMap((header, i) => {
      const [first = '', ...others] =
        header.number === undefined ? part(header.value) : [header.number]
      const lines = fact(i === 0 ? 'Headers' : '', [`${header.key}: ${first}`, ...others])
      return isExpanded ? lines : collapse(lines)
    }),
    ...fact('Value', [
      value === null ? 'null (a tombstone, which deletes the key)' : kindText(value),
    ]),
    ...(problem === null ? [] : fact('Schema', [problem])),
    ...fact('Read by', passages),
    [],
    ...(value === null ? [] : partLines(value, width))
      .flatMap((line) => folded(line, width))
      .map((line) => coloured(line, value!.kind === 'json')),
  ]
}

/** A long header, such as a stack trace, must not push the value off the screen. */
const headerLinesMax = 3

function collapse(lines: Line[]): Line[] {
  if (lines.length <= headerLinesMax) return lines
  const shown = lines.slice(0, headerLinesMax - 1)
  const text = `${' '.repeat(nameWidth)}${lines.length - shown.length} more lines, press e to expand`
  return [...shown, [{ text, style: dim }]]
}

const kinds = { json: 'JSON', text: 'text', binary: 'binary' } as const

const kindText = ({ kind, size, isCut, schema }: PartView) =>
  `${schema ?? kinds[kind]}, ${bytesText(size)}${isCut ? '; truncated' : ''}`

const member = /^(\s*)("(?:\\.|[^"\\])*": )(.*)$/

/** Gives the member names of JSON another colour than the values. */
function coloured(text: string, isJson: boolean): Line {
  const found = isJson ? member.exec(text) : null
  if (found === null) return [{ text }]
  return [{ text: found[1]! }, { text: found[2]!, style: { tone: 'good' } }, { text: found[3]! }]
}
