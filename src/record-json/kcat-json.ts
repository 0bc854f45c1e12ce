/** Parses a line of `kcat -J`, whose fields are those of `fmt_msg_output_json` in kcat's json.c. */
import { isUtf8 } from 'node:buffer'
import { AdvisedError, valuesAdvice } from './advised-error.ts'
import { membersOf } from './json-text.ts'
import { isKcatObject, parseObject } from './object-kind.ts'
import { readPartJson, readPlace, type WrittenRecord } from './record-json.ts'

const fields = new Set([
  ...['topic', 'partition', 'offset', 'tstype', 'ts', 'broker'],
  ...['headers', 'key', 'payload'],
])

export function readKcatJson(line: Buffer): WrittenRecord {
  // kcat copies bytes that aren't UTF-8 into its strings. Latin-1 keeps each as one character.
  const encoding = isUtf8(line) ? 'utf8' : 'latin1'
  const text = line.toString(encoding)
  const object = parseObject(text) ?? {}
  const names = Object.keys(object)
  if (!isKcatObject(names)) {
    throw new AdvisedError('expected a record as "kcat -J" prints it; --input sets the format')
  }
  const unknown = names.find((name) => !fields.has(name))
  if (unknown !== undefined) throw rejectField(unknown)

  const encode = (name: string, part: string): Buffer => {
    if (!/\p{Surrogate}/u.test(part)) return Buffer.from(part, encoding)
    throw new Error(`"${name}" has half of a surrogate pair, which UTF-8 can't store`)
  }
  // Only the text has all digits of a number, and all members of an object with repeated names.
  const findText = (name: string) =>
    membersOf(text).findLast((member) => member.name === name)!.text
  const readPart = (name: string): Uint8Array | null => {
    const part = object[name] ?? null
    if (part === null || typeof part === 'string') return part === null ? null : encode(name, part)
    const json = findText(name)
    return encoding === 'utf8' ? readPartJson(json, name) : Buffer.from(json, encoding)
  }
  const { headers = [], partition, ts } = object
  const flat = Array.isArray(headers) ? headers : flattenHeaders(findText('headers'))
  return {
    key: readPart('key'),
    value: readPart('payload'),
    headers: pairHeaders(flat).map(([name, value]) => ({
      key: encode('headers', name).toString(),
      value: value === null ? null : encode('headers', value),
    })),
    ...readPlace(JSON.stringify(partition), JSON.stringify(ts)),
  }
}

function rejectField(name: string): Error {
  if (name.endsWith('_error')) return new Error(`kcat couldn't decode it (${name})`)
  if (name.endsWith('_schema_id'))
    return new AdvisedError(
      `kcat has decoded it ("${name}"); run kcat without -s to copy its bytes`,
    )
  return new AdvisedError(
    `it resembles the output of "kcat -J", which has no field "${name}". Convert it to records`,
    valuesAdvice,
  )
}

/** kcat 1.7 prints names and values in one flat list. Later versions print an object. */
const flattenHeaders = (json: string): unknown[] =>
  json.startsWith('{')
    ? membersOf(json).flatMap(({ name, text }) => [name, JSON.parse(text) as unknown])
    : [null]

function pairHeaders(flat: readonly unknown[]): (readonly [name: string, value: string | null])[] {
  const pairs: [string, string | null][] = []
  for (let i = 0; i < flat.length; i += 2) {
    const [name, value] = [flat[i], flat[i + 1]]
    if (typeof name !== 'string' || (typeof value !== 'string' && value !== null)) {
      throw new AdvisedError(
        'its "headers" aren\'t names and values, as "kcat -J" prints them. Convert it to records',
        valuesAdvice,
      )
    }
    pairs.push([name, value])
  }
  return pairs
}
