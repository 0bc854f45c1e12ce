/** The line with which `produce` says what it stored. */

import { exactText, plural } from '../../../base/format.ts'
import type { Reading } from '../../../record-input/reading.ts'
import type { Stage } from '../../../record-input/stages.ts'
import { shows } from '../../output/display.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { Doubts } from './doubts.ts'
import type { ProducePlan } from './plan.ts'

const severalPerLine =
  'One line became several records. To keep each line whole, use --input plain.'
const csvSuggestion =
  'The input looks like CSV. To write each row as a JSON object, use --input csv.'

export class Summary {
  readonly #plan: ProducePlan
  readonly #reading: Reading
  readonly #doubts: Doubts
  #hasSharedLine = false

  constructor(plan: ProducePlan, reading: Reading, doubts: Doubts) {
    this.#plan = plan
    this.#reading = reading
    this.#doubts = doubts
  }

  /** Notices records that start on the same line, unless an option has asked for that reading. */
  makeStage(): Stage | null {
    const { format, reason } = this.#reading
    if (reason === 'option' || format === 'text' || format === 'whole') return null
    let last = 0
    return (taken, findLine) => {
      for (let i = 0; i < taken.slices.count && !this.#hasSharedLine; i++) {
        const line = findLine(i)
        this.#hasSharedLine = line === last
        last = line
      }
      return taken
    }
  }

  /** A script only gets the summary if the reading could surprise. */
  report(
    { deliveredCount, count: failedCount }: { deliveredCount: number; count: number },
    { behaviour, machine }: Invocation,
  ): void {
    const surprise = this.#hasSharedLine ? severalPerLine : this.#reading.surprise
    if (surprise === undefined && !(behaviour.isOwnCommand && shows('remarks', machine))) return
    const total = plural(deliveredCount + failedCount, 'record')
    const records = failedCount === 0 ? total : `${exactText(deliveredCount)} of ${total}`
    const how = deliveredCount + failedCount === 0 ? 'the input has none' : this.#describe()
    const hint = surprise ?? (this.#looksLikeCsv ? csvSuggestion : undefined)
    machine.stderr.write(`Wrote ${records} to ${this.#plan.topic}${how && ` (${how})`}.\n`)
    if (hint !== undefined) machine.stderr.write(`${hint}\n`)
  }

  get #looksLikeCsv(): boolean {
    const reading = this.#reading
    const isLines = reading.format === 'text' || reading.format === 'keyed lines'
    return isLines && reading.table !== null && !this.#doubts.has('quoted field')
  }

  #describe(): string {
    const { formats, input } = this.#plan
    const parts = [
      describeFormat(this.#reading, input.hasSchema),
      describeKeys(this.#reading, this.#plan),
      input.hasSchema && 'encoded with a schema',
      formats.key && `keys as ${formats.key}`,
      formats.value && `values as ${formats.value}`,
    ]
    return parts.filter(Boolean).join(', ')
  }
}

function describeFormat(reading: Reading, hasSchema: boolean): string | null {
  switch (reading.format) {
    case 'argument':
      return null
    case 'whole':
      return 'a whole file as the value'
    case 'lines':
    case 'text':
    case 'keyed lines':
      return 'one per line'
    case 'json lines':
      return 'JSON objects as values'
    case 'json':
      return reading.isArray ? 'the elements of a JSON array as values' : 'JSON objects as values'
    case 'records':
      return hasSchema ? 'JSON' : 'JSON records with their own keys and headers'
    case 'kcat':
      return 'the output of kcat -J'
    case 'csv':
      return `${reading.table?.delimiter === '\t' ? 'TSV' : 'CSV'} rows${hasSchema ? '' : ' as JSON'}`
  }
}

function describeKeys({ key }: Reading, { fixedKey }: ProducePlan): string | null {
  if (key.kind === 'field') return `keys from ${key.name}`
  if (key.kind === 'separator') return `keys before "${key.text}"`
  return key.kind === 'fixed' ? `key ${JSON.stringify(fixedKey)}` : null
}
