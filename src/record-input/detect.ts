/** Recognizes the format of the input by its first item. */
import { plainWord } from '../base/shell-word.ts'
import { invalid, JsonSyntax, skipBlanks } from '../record-json/json-syntax.ts'
import { isJson } from '../record-json/json-text.ts'
import { classifyObject, listMemberNames } from '../record-json/object-kind.ts'
import { DocumentCutter } from './document-cutter.ts'
import type { Doubt } from './doubt.ts'
import { describeInvalidJson } from './invalid-json.ts'
import type { KeySource } from './options.ts'
import { refuseJsonAfterText } from './preamble.ts'
import { kafkaException } from './reader.ts'

export type Detected = {
  /** `text` lines and `value` objects are bare values. `list` is an array of other things. */
  readonly items: 'text' | 'value' | 'record' | 'kcat' | 'list'
  /** Whether items end with their line. Otherwise they end with their closing brace. */
  readonly isLines: boolean
  /** The JSON of the first item, if that is an object. */
  readonly firstObject?: string
}

const text: Detected = { items: 'text', isLines: true }
const list: Detected = { items: 'list', isLines: false }
const records: Detected = { items: 'record', isLines: true }

/** Null if that takes more input than `head`. */
export function detectFormat(head: Buffer, isComplete: boolean, isTyped = false): Detected | null {
  const start = head.findIndex((byte) => !' \t\r\n'.includes(String.fromCharCode(byte)))
  if (start < 0) return isComplete ? records : null
  const first = String.fromCharCode(head[start]!)
  if (first !== '{' && first !== '[') {
    const isWhole = isComplete && head.length <= examinedBytesMax
    refuseJsonAfterText(head.toString('utf8', 0, isWhole ? head.length : beginningBytes), isWhole)
    return text
  }
  const beginning = head.toString('latin1', start, start + beginningBytes)
  // A whole array may be on one line, whose end isn't worth waiting for.
  if (/^\[\s*\{\s*"/.test(beginning)) return detectObjects(head, isComplete)
  const lineEnd = findLineEnd(head, start)
  if (lineEnd === head.length && !isComplete) return null
  const line = head.toString('utf8', start, lineEnd).trim()
  const names = listMemberNames(line)
  if (names !== null) return { items: classify(names), isLines: true, firstObject: line }
  // Only the end of the input would show that this array is all of it.
  if (isTyped && isJson(line) && first === '[') return text
  if (!isComplete && /^(\[\s*\{?|\{|\[\s*\])\s*$/.test(beginning)) return null
  if (/^(\[\s*\{\s*("|\}|$)|\{\s*["}]|\[\s*\]\s*([[{]|$))/.test(beginning)) {
    return detectObjects(head, isComplete)
  }
  // An attempt at JSON, such as a Python dict, shouldn't be taken for text without a word.
  if (/^\{\s*'?(key|value)'?\s*:/.test(line))
    throw kafkaException(describeInvalidJson(head.subarray(0, lineEnd), 1)!)
  if (first === '{') return text
  const isOpen = line === '[' || (line.endsWith(',') && isJson(`${line}0]`))
  if (!isOpen && !isJson(line)) return text
  if (!isOpen && /\S/.test(head.toString('latin1', lineEnd, lineEnd + beginningBytes))) return text
  if (isComplete) return list
  return isOpen ? detectOpenList(head, start) : null
}

/** A stream may never end, so this only waits until its first array has ended or is invalid. */
function detectOpenList(head: Buffer, start: number): Detected | null {
  const end = new JsonSyntax().read(head, start, head.lastIndexOf(0x0a, examinedBytesMax) + 1)
  if (end !== invalid) return end < 0 ? null : list
  // A log may begin with an array as `console.log` prints it. A larger sample isn't from a log.
  const isPrinted = /^\[\s*(\{\s*)?[a-z_$']/i.test(head.toString('latin1', start, start + 1024))
  return isPrinted && head.length < examinedBytesMax ? text : list
}

const beginningBytes = 64 * 1024
/** Text up to this size is examined as a whole. */
const examinedBytesMax = 1024 * 1024

function findLineEnd(head: Buffer, start: number): number {
  let at = start
  while (at < head.length && head[at] !== 0x0a && head[at] !== 0x0d) at++
  return at
}

/** A doubtful object is left to `ValuesOnly`, which rejects it. */
function classify(names: readonly string[]): Detected['items'] {
  const kind = classifyObject(names)
  return kind === 'doubtful' ? 'value' : kind
}

function detectObjects(head: Buffer, isComplete: boolean): Detected | null {
  const cutter = new DocumentCutter({ isRecords: true })
  const [first] = cutter.push(head)
  if (first === undefined) {
    if (!isComplete) return null
    cutter.finish()
    return records
  }
  const bytes = Buffer.from(first.source.subarray(first.bounds[0], first.bounds[1]))
  const firstObject = bytes.toString()
  const names = listMemberNames(firstObject)
  if (names === null) throw kafkaException(describeInvalidJson(bytes, first.numbers[0]!)!)
  return { items: classify(names), isLines: false, firstObject }
}

/** The advice for a first line that is two JSON texts around a separator. */
export function adviseKeySeparator(head: Buffer): string | undefined {
  const start = skipBlanks(head, 0, head.length)
  const lineEnd = findLineEnd(head.subarray(0, start + examinedBytesMax), start)
  const keyEnd = new JsonSyntax().read(head, start, lineEnd)
  if (keyEnd < 0) return undefined
  const rest = head.toString('utf8', keyEnd, lineEnd)
  const [separator] = /^[^\w"{[]{1,4}?(?=-?[\w"{[])/.exec(rest) ?? []
  if (separator === undefined || !isJson(rest.slice(separator.length))) return undefined
  return `If each line is a key and a value, add -K ${plainWord(separator.replaceAll('\t', '\\t'))}.`
}

/** How to write the input anyway, if it turns out not to have the format that it starts with. */
export function adviseFallback(head: Buffer, key: KeySource): Doubt {
  const doubt = { kind: 'format', level: 'hint', problem: 'the format is a guess' } as const
  if (key.kind === 'field')
    return { ...doubt, advice: 'Correct the JSON. --key-field needs a JSON object in each record.' }
  // `--input plain` would cut JSON that spans lines into pieces.
  const start = head.toString('latin1', 0, 4096)
  const isRow = /^\s*\{.*,[ \t]*[\r\n]+\{/.test(start)
  const advice =
    !isRow && /^\s*([[{].*[[{,]|[[{])[ \t]*[\r\n]/.test(start)
      ? 'Correct the JSON, or use --input file to write the input as one record.'
      : 'To write the input as it is, use --input plain (a record per line) or --input file (one record).'
  const keyAdvice = key.kind === 'none' ? adviseKeySeparator(head) : undefined
  return { ...doubt, advice: keyAdvice === undefined ? advice : `${keyAdvice} ${advice}` }
}
