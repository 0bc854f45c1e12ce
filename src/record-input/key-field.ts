/** `--key-field`: takes the key of each record from its JSON value. */
import { isUtf8 } from 'node:buffer'
import { nearest } from '../base/nearest.ts'
import { plainWord } from '../base/shell-word.ts'
import { refused, type ToolError } from '../compat/tool-error.ts'
import { FieldPath, findKeys, type Range } from '../protocol/batch/engine/engine.ts'
import { spanWidth } from '../protocol/batch/spans.ts'
import { fieldPaths, pathSteps } from '../record-json/json-path.ts'
import {
  findJsonEnd,
  openBrace,
  openBracket,
  quote,
  skipBlanks,
} from '../record-json/json-syntax.ts'
import { withoutBlanks } from '../record-json/json-text.ts'
import { EncodingAdvice } from './encodings.ts'
import { rejectWithAdvice } from './input-error.ts'
import { describeInvalidJson } from './invalid-json.ts'
import { type Part, packEach, RecordPacker } from './packed-records.ts'
import { kafkaException } from './reader.ts'
import { readPart, type Stage } from './stages.ts'

const backslash = 0x5c
const namesShownMax = 10

/** The ways to read a name such as `user.id`: as one member first, and then as a path. */
export function listFieldPaths(field: string): string[][] {
  if (field === '') throw refused("--key-field can't be empty")
  const steps = pathSteps(`$${/^\$?[.[]/.test(field) ? field.replace(/^\$/, '') : `.${field}`}`)
  return steps === null || (steps.length === 1 && steps[0] === field) ? [[field]] : [[field], steps]
}

/** `names` are the fields or columns that exist. */
export function suggestField(field: string, names: readonly string[]): string {
  const meant =
    names.find((name) => name.toLowerCase() === field.toLowerCase()) ?? nearest(field, names)
  if (meant !== null) return `Did you mean --key-field ${plainWord(meant)}?`
  const more = names.length > namesShownMax ? ', …' : ''
  return `--key-field takes one of: ${names.slice(0, namesShownMax).join(', ')}${more}`
}

interface Step {
  readonly name: string
  /** The name as JSON usually spells it. */
  readonly json: Buffer
}

/** A string gives its text, null gives no key, and any other value gives its compact JSON. */
export function takeKeyField(field: string): Stage {
  const paths = listFieldPaths(field).map((names) =>
    names.map((name) => ({ name, json: Buffer.from(JSON.stringify(name)) })),
  )
  const enginePaths = listFieldPaths(field).map((names) => new FieldPath(names))
  const packer = new RecordPacker()
  const found = { start: 0, end: 0 }
  return (taken, lines) => {
    const { source, spans } = taken.slices
    let { count } = taken.slices
    let { fault } = taken
    /** The keys that aren't a range of their value. */
    const rewritten = new Map<number, Part>()
    for (let i = 0; i < count; i++) {
      i = findKeys(taken.slices, i, enginePaths)
      if (i === count) break
      const at = i * spanWidth
      const [start, end] = [spans[at + 2]!, spans[at + 3]!]
      try {
        if (!paths.some((steps) => findField(source, start, end, steps, found)))
          throw rejectMissing(field, lines[i]!, readPart(taken.slices, i, 'value'))
        const key = convertKey(source, found, lines[i]!)
        if (key !== undefined) rewritten.set(i, key)
      } catch (error) {
        ;[count, fault] = [i, error]
      }
      spans[at] = found.start
      spans[at + 1] = found.end
    }
    if (rewritten.size === 0) return { ...taken, slices: { ...taken.slices, count }, fault }
    return packEach(packer, { count, fault }, (i) =>
      packer.addFrom(taken, i, lines[i]!, rewritten.get(i)),
    )
  }
}

function findField(
  source: Uint8Array,
  start: number,
  end: number,
  steps: readonly Step[],
  found: Range,
): boolean {
  found.start = skipBlanks(source, start, end)
  found.end = end
  return start >= 0 && steps.every((step) => enter(source, found, step))
}

/**
 * Narrows the range from an object or array to one of its values. As in `JSON.parse`, the last of
 * duplicate members counts, and anything but valid JSON has no members.
 */
function enter(source: Uint8Array, range: Range, step: Step): boolean {
  const { start, end } = range
  const isObject = source[start] === openBrace
  if (!isObject && source[start] !== openBracket) return false
  let isFound = false
  let at = start
  for (let index = 0; at === start || source[at] === 0x2c; index++) {
    at = skipBlanks(source, at + 1, end)
    let isWanted = !isObject && String(index) === step.name
    if (isObject) {
      const nameEnd = source[at] === quote ? findJsonEnd(source, at, end) : -1
      if (nameEnd < 0) return false
      isWanted = isName(source, at, nameEnd, step)
      at = skipBlanks(source, nameEnd, end)
      if (source[at] !== 0x3a) return false
      at = skipBlanks(source, at + 1, end)
    }
    const valueEnd = findJsonEnd(source, at, end)
    if (valueEnd < 0) return false
    if (isWanted) [range.start, range.end, isFound] = [at, valueEnd, true]
    at = skipBlanks(source, valueEnd, end)
    if (at === end) return false
  }
  return (
    isFound && source[at] === (isObject ? 0x7d : 0x5d) && skipBlanks(source, at + 1, end) === end
  )
}

function isName(source: Uint8Array, start: number, end: number, { name, json }: Step): boolean {
  let isSame = end - start === json.length
  for (let at = start; at < end; at++) {
    if (source[at] === backslash) return JSON.parse(readText(source, start, end)) === name
    isSame &&= source[at] === json[at - start]
  }
  return isSame
}

/** Undefined if the key is the range itself, which then excludes a string's quotes. */
function convertKey(source: Uint8Array, range: Range, line: number): Part | undefined {
  const { start, end } = range
  const first = source[start]
  const readKey = () => {
    if (!isUtf8(source.subarray(start, end))) throw new EncodingAdvice().reject(line)
    return readText(source, start, end)
  }
  if (first === openBrace || first === openBracket) return withoutBlanks(readKey())
  if (first !== quote) return first === 0x6e ? null : undefined
  range.start++
  range.end--
  let at = start
  while (at < end && source[at] !== backslash) at++
  if (at === end) return undefined
  const text = JSON.parse(readKey()) as string
  if (!/\p{Surrogate}/u.test(text)) return text
  throw kafkaException(
    `Line ${line} has a key with half of a surrogate pair, which UTF-8 can't store`,
  )
}

const readText = (source: Uint8Array, start: number, end: number): string =>
  Buffer.from(source.buffer, source.byteOffset + start, end - start).toString()

function rejectMissing(field: string, line: number, value: Buffer | null): ToolError {
  const text = value?.toString() ?? ''
  const fault = /^\s*(\[\s*)?\{/.test(text) ? describeInvalidJson(value!, line) : null
  if (fault !== null) return rejectWithAdvice(fault)
  const names = fieldPaths([text]).map((path) => path.replace(/^\$\./, ''))
  if (names.length === 0) {
    return rejectWithAdvice(`Line ${line} is not a JSON object with the field "${field}"`)
  }
  return rejectWithAdvice(
    `Line ${line} has no field "${field}"`,
    suggestField(field.replace(/^\$?\./, ''), names),
  )
}
