/** Parses a line of `kcat -J`, whose fields are those of `fmt_msg_output_json` in kcat's json.c. */
import { isUtf8 } from 'node:buffer'
import type { Header } from '../protocol/batch/headers.ts'
import { AdvisedError, valuesAdvice } from './advised-error.ts'
import { elementsOf, membersOf } from './json-text.ts'
import { classifyObject, listMemberNames } from './object-kind.ts'
import { readPartJson, readPlace, type WrittenRecord } from './record-json.ts'

const fields = new Set([
  ...['topic', 'partition', 'offset', 'tstype', 'ts', 'broker'],
  ...['headers', 'key', 'payload'],
])

export function readKcatJson(line: Buffer): WrittenRecord {
  // kcat copies bytes that aren't UTF-8 into its strings. Latin-1 keeps each as one character.
  const encoding = isUtf8(line) ? 'utf8' : 'latin1'
  const text = line.toString(encoding)
  const names = listMemberNames(text) ?? []
  if (classifyObject(names) !== 'kcat') {
    throw new AdvisedError('expected a record as "kcat -J" prints it; --input sets the format')
  }
  const unknown = names.find((name) => !fields.has(name))
  if (unknown !== undefined) throw rejectField(unknown)
  const members = new Map(membersOf(text).map((member) => [member.name, member.text]))

  const readBytes = (name: string, json = 'null'): Uint8Array | null =>
    encoding === 'utf8' || json === 'null'
      ? readPartJson(json, name)
      : Buffer.from(json.startsWith('"') ? (JSON.parse(json) as string) : json, encoding)
  const headers = listHeaders(members.get('headers') ?? '[]').map(
    ([name, value]): Header => ({
      key: Buffer.from(readBytes('headers', name)!).toString(),
      value: readBytes('headers', value),
    }),
  )
  return {
    key: readBytes('key', members.get('key')),
    value: readBytes('payload', members.get('payload')),
    headers,
    ...readPlace(members.get('partition'), members.get('ts')),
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
function listHeaders(json: string): (readonly [name: string, value: string])[] {
  const flat = json.startsWith('{')
    ? membersOf(json).flatMap(({ name, text }) => [JSON.stringify(name), text])
    : json.startsWith('[')
      ? elementsOf(json)
      : ['null']
  const isValid = (text: string, i: number) => text[0] === '"' || (i % 2 === 1 && text === 'null')
  if (flat.length % 2 === 1 || !flat.every(isValid)) {
    throw new AdvisedError(
      'its "headers" aren\'t names and values, as "kcat -J" prints them. Convert it to records',
      valuesAdvice,
    )
  }
  return flat.flatMap((name, i) => (i % 2 === 0 ? [[name, flat[i + 1]!] as const] : []))
}
