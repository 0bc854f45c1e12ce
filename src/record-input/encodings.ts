/** Recognizes input that isn't UTF-8 text, and names the options that read it. */
import { isUtf8 } from 'node:buffer'
import type { ToolError } from '../compat/tool-error.ts'
import type { Doubt } from './doubt.ts'
import { rejectWithAdvice } from './input-error.ts'
import type { InputOptions } from './options.ts'

const archives = [
  ['1f8b', 'compressed with gzip', 'Pipe it through gunzip first.'],
  ['504b0304', 'a ZIP archive or a spreadsheet', 'Unpack it, or export the sheet as CSV.'],
] as const

/** Checks the start of input that is cut into text. Throws if it can't be read as such. */
export function checkStart(bytes: Buffer, options: InputOptions): Doubt | undefined {
  const { format, encoding, skipLines } = options
  if (encoding === 'bytes') return undefined
  // ASCII in UTF-16 is also valid UTF-8, with a zero in every other byte.
  const isUtf16 = /^(?:(?:[^\0]\0){2,}|(?:\0[^\0]){2,})$/.test(bytes.toString('latin1', 0, 16))
  if (isUtf16 && encoding === undefined) {
    throw rejectWithAdvice(
      `The input looks like UTF-16 without a byte-order mark. Add --input-encoding ${bytes[0] === 0 ? 'utf-16be' : 'utf-16le'}, or use --input file to write it as one record`,
    )
  }
  const archive = findArchive(bytes)
  if (archive !== undefined && (format === 'csv' || format === 'tsv') && skipLines === undefined)
    throw rejectWithAdvice(`The input is ${archive[1]}`, archive[2])
  return doubtArchive(bytes)
}

function findArchive(bytes: Uint8Array) {
  const hex = Buffer.from(bytes.subarray(0, 4)).toString('hex')
  return archives.find(([start]) => hex.startsWith(start))
}

/** Undefined unless the bytes are the start of an archive. */
export function doubtArchive(bytes: Uint8Array): Doubt | undefined {
  const [, what, advice] = findArchive(bytes) ?? []
  return what && { kind: 'archive', problem: `the input is ${what}, but is read as text`, advice }
}

/** What else gets the bytes of a line into a record, with the input's other options. */
interface Remedies {
  readonly asBytes?: boolean
  readonly asFile?: boolean
  /** Whether `--input-encoding` has named UTF-8. */
  readonly isNamed?: boolean
}

/** The messages about a line that isn't UTF-8. Only the user knows what it is instead. */
export class EncodingAdvice {
  readonly #fault: string
  readonly #advice: string

  constructor({ asBytes, asFile, isNamed }: Remedies = {}) {
    this.#fault = isNamed ? 'is not valid UTF-8; check --input-encoding' : 'is not UTF-8'
    this.#advice = [
      'Name its encoding with --input-encoding NAME, or correct the line.',
      asFile && 'To write binary data as one record, use --input file.',
      asBytes &&
        '--input-encoding bytes keeps the bytes as they are, but each line is still a record.',
    ]
      .filter(Boolean)
      .join(' ')
  }

  reject(line: number): ToolError {
    return rejectWithAdvice(`Line ${line} ${this.#fault}`, this.#advice)
  }

  doubtReplaced(line: number): Doubt {
    const problem = `line ${line} is not UTF-8, so invalid bytes become U+FFFD`
    return { kind: 'replaced bytes', problem, advice: this.#advice }
  }
}

export const doubtKeptBytes = (line: number): Doubt => ({
  kind: 'kept bytes',
  problem: `line ${line} is not UTF-8; such lines are sent with their own bytes, and the command will exit with 1`,
  advice:
    "Name the input's encoding with --input-encoding NAME, or accept any bytes with --input-encoding bytes.",
})

/** The first line that isn't UTF-8, by the number of lines before it and its position. */
export function findInvalidLine(bytes: Uint8Array): { index: number; start: number } {
  let [index, start] = [0, 0]
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] !== 10 && bytes[at] !== 13) continue
    if (!isUtf8(bytes.subarray(start, at))) break
    if (bytes[at] === 13 && bytes[at + 1] === 10) at++
    start = at + 1
    index++
  }
  return { index, start }
}
