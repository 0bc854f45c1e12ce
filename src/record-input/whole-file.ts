/** Notices if a file that is written as one record holds several. */
import { isUtf8 } from 'node:buffer'
import { plural } from '../base/format.ts'
import { plainWord } from '../base/shell-word.ts'
import { isJson } from '../record-json/json-text.ts'
import { findClearTable } from './csv/table.ts'
import { DocumentCutter } from './document-cutter.ts'
import type { Doubt } from './doubt.ts'
import { KeySeparator } from './key-separator.ts'
import type { InputOptions } from './options.ts'
import { listPieces } from './pieces.ts'

interface WholeFile {
  /** Undefined for standard input. */
  readonly path: string | undefined
  /** Whether only `--key` has made the file one record, rather than `--file`. */
  readonly isImplied: boolean
  readonly hasKey: boolean
  readonly separator: KeySeparator | null
}

interface Content {
  /** Such as `3 lines`. */
  readonly items: string
  readonly item: string
  /** The option that makes a record of each item. Empty if that is the default. */
  readonly option: string
}

export function doubtWholeFile(
  bytes: Buffer,
  path: string | undefined,
  { origin, key }: InputOptions,
): Doubt | null {
  const isImplied = origin === 'stream'
  const separator = key.kind === 'separator' ? new KeySeparator(key.text) : null
  const file = { path, isImplied, hasKey: key.kind === 'fixed', separator }
  const content = describeContent(bytes, file)
  if (content === null) return null
  const { items, item, option } = content
  const redirect = isImplied
    ? ''
    : `${path === undefined ? '-' : `< ${plainWord(path)}`} instead of --file`
  return {
    kind: 'whole file',
    problem: `${path ?? 'the input'} has ${items}, but is read as one record`,
    advice: `Use ${`${option} ${redirect}`.trim()} for one record per ${item}, or --input file for a single record.`,
  }
}

function describeContent(
  bytes: Buffer,
  { path = '', isImplied, hasKey, separator }: WholeFile,
): Content | null {
  const isUtf16 = bytes[0] === 0xff && bytes[1] === 0xfe
  if (!isUtf16 && bytes.includes(0)) return null
  const encoding = isUtf16 ? 'utf16le' : isUtf8(bytes) ? 'utf8' : 'latin1'
  const text = bytes
    .toString(encoding)
    .replace(/^\ufeff/, '')
    .trim()
  // With --key, a redirected file needs a format to be read piece by piece.
  const [values, plain] = hasKey ? ['--input values', '--input plain'] : ['', '']
  const objectCount = countObjects(text)
  if (objectCount > 1)
    return { items: plural(objectCount, 'JSON object'), item: 'object', option: values }
  const lines = text.split(/\r\n|\r|\n/)
  if (lines.length < 2 || isJson(text)) return null
  if (separator === null && findClearTable({ bytes: Buffer.from(text), isComplete: true }))
    return { items: 'rows of CSV', item: 'row', option: '--input csv' }
  const hasMost = (test: (line: string) => boolean) => lines.filter(test).length > lines.length / 2
  const isKeyed = (line: string) =>
    !/^\s/.test(line) && separator!.find(Buffer.from(line), 0, Buffer.byteLength(line)) >= 0
  const holdsRecords =
    isImplied ||
    /\.(log|jsonl|ndjson|csv|tsv)$/i.test(path) ||
    hasMost((line) => /^[[{]/.test(line) && isJson(line)) ||
    (separator !== null && hasMost(isKeyed))
  return holdsRecords ? { items: plural(lines.length, 'line'), item: 'line', option: plain } : null
}

/** The objects of an array or a sequence. 0 for any other text. */
function countObjects(text: string): number {
  if (!/^[[{]/.test(text)) return 0
  try {
    const items = [...listPieces(Buffer.from(text), new DocumentCutter({ isRecords: true }))].map(
      ({ bytes }) => `${bytes}`,
    )
    return items.every((item) => item.startsWith('{') && isJson(item)) ? items.length : 0
  } catch {
    return 0
  }
}
