/** Recognizes input that isn't UTF-8 text, and suggests how to read it. */
import { isUtf8 } from 'node:buffer'
import type { ToolError } from '../compat/tool-error.ts'
import type { Doubt } from './doubt.ts'
import { rejectWithAdvice } from './input-error.ts'
import type { InputOptions } from './options.ts'
import { Utf8Evidence } from './utf8-evidence.ts'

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

const latin =
  /(?<=[a-z])\p{sc=Latn}{1,2}|\p{sc=Latn}{1,2}(?=[a-z])|(?<![^\0-~])[€£°§«»‘’“”–—…\xa0à](?![^\0-~])/giu
const han = /[\p{sc=Han}，。、]/gu

/** Each encoding with the characters that are typical of its text. The first one wins a tie. */
const candidates: readonly (readonly [name: string, typical: RegExp, label?: string])[] = [
  ['windows-1252', latin],
  ['windows-1250', latin],
  ['cp949', /\p{sc=Hangul}/gu, 'euc-kr'],
  ['windows-1251', /(?<!\p{L})[А-ЯЁІ]?[а-яёіїє]+(?!\p{L})/gu],
  ['shift_jis', /[\p{sc=Han}\u3000-\u30ff\uff01-\uff5e]/gu],
  ['gbk', han],
  ['euc-jp', /[\p{sc=Han}\u3000-\u30ff]/gu],
  ['big5', han],
  ['macintosh', latin],
]
const sampleBytesMax = 4096
const shownCharactersMax = 24
const shownEncodingsMax = 3

/** Shows how the first line that isn't UTF-8 would read in the encodings that fit the bytes. */
export function adviseEncoding(bytes: Uint8Array): string {
  const start = bytes.findIndex((byte) => byte > 0x7f)
  const from = Math.max(0, start - shownCharactersMax / 2)
  const sample = bytes.subarray(from, from + sampleBytesMax)
  const isBinary = sample.some((byte) => byte < 0x1b && (byte < 9 || byte > 13))
  // Lone carriage returns are the line ends of classic Mac OS.
  const isFromMac =
    sample.some((byte, at) => byte === 13 && sample[at + 1] !== 10) &&
    !sample.subarray(0, -1).includes(10)
  const readings = (isBinary ? [] : candidates).flatMap(([name, typical, label = name]) => {
    const text = decode(sample, label)
    const count = (part: string) => part.replace(/[\0-\x7f]/g, '').length
    const score = count(text.match(typical)?.join('') ?? '') / count(text)
    const line = /[^\n\r]*[^\0-\x7f][^\n\r]*/.exec(text)?.[0].slice(0, shownCharactersMax)
    const rank = isFromMac && name === 'macintosh' ? Infinity : Math.round(score * 10)
    return line === undefined ? [] : [{ name, line, rank, fits: score > 0.5 }]
  })
  const describe = ({ name, line }: { name: string; line: string }) =>
    `${JSON.stringify(line)} with --input-encoding ${name}`
  const fitting = readings.filter(({ fits }) => fits).sort((a, b) => b.rank - a.rank)
  const shown = fitting
    .filter(({ line }, index) => fitting.findIndex((other) => other.line === line) === index)
    .slice(0, shownEncodingsMax)
  if (shown.length > 0) return `It reads as ${shown.map(describe).join(', or as ')}.`
  const usual = readings.find(({ name }) => name === (isFromMac ? 'macintosh' : 'windows-1252'))
  return usual === undefined
    ? 'Name its encoding with --input-encoding.'
    : `It reads as ${describe(usual)}. If that's wrong, name its encoding instead.`
}

/** Bytes that are invalid in the encoding become U+FFFD, which is typical of no text. */
function decode(bytes: Uint8Array, label: string): string {
  try {
    return new TextDecoder(label).decode(bytes, { stream: true })
  } catch {
    // A Node.js without ICU's tables lacks the encoding.
    return ''
  }
}

/** What else gets the bytes of a line into a record, with the input's other options. */
interface Remedies {
  readonly asBytes?: boolean
  readonly asFile?: boolean
}

/** The messages about a line that isn't UTF-8. Their `bytes` start with that line. */
export class EncodingAdvice {
  readonly #evidence: Utf8Evidence
  readonly #remedies: Remedies

  constructor(evidence = new Utf8Evidence(), remedies: Remedies = {}) {
    this.#evidence = evidence
    this.#remedies = remedies
  }

  reject(line: number, bytes: Uint8Array): ToolError {
    const { asFile } = this.#remedies
    const advice = this.#evidence.isDamaged(bytes)
      ? damageAdvice + this.#bytesAdvice
      : adviseEncoding(bytes) + (asFile ? fileAdvice : '')
    return rejectWithAdvice(`Line ${line} is not UTF-8`, advice)
  }

  doubtReplaced(line: number, bytes: Uint8Array): Doubt {
    const problem = `line ${line} is not UTF-8, so invalid bytes become U+FFFD`
    const cause = this.#evidence.isDamaged(bytes) ? damageAdvice : adviseEncoding(bytes)
    return { kind: 'replaced bytes', problem, advice: cause + this.#bytesAdvice }
  }

  get #bytesAdvice(): string {
    return this.#remedies.asBytes ? ' --input-encoding bytes keeps the bytes as they are.' : ''
  }
}

const damageAdvice =
  'Other text in the input is valid UTF-8, so that line is probably damaged. Correct or remove it.'
const fileAdvice = ' To write binary data as one record, use --input file.'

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
