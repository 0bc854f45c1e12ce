/** Converts a line of `kcat -J` to a record as `readRecordJson` takes it. */
import { isUtf8 } from 'node:buffer'
import { AdvisedError } from './advised-error.ts'
import { elementsOf, membersOf } from './json-text.ts'
import { classifyObject, listMemberNames } from './object-kind.ts'
import { formatPart } from './record-json.ts'

export function convertKcatJson(line: Buffer): string {
  // kcat copies bytes that aren't UTF-8 into its strings. Latin-1 keeps each as one character.
  const encoding = isUtf8(line) ? 'utf8' : 'latin1'
  const text = line.toString(encoding)
  if (classifyObject(listMemberNames(text) ?? []) !== 'kcat') {
    throw new AdvisedError('expected a record as "kcat -J" prints it; --input sets the format')
  }
  const members = new Map(membersOf(text).map((member) => [member.name, member.text]))
  const failed = [...members.keys()].find((name) => name.endsWith('_error'))
  if (failed !== undefined) throw new Error(`kcat couldn't decode it (${failed})`)

  const readBytes = (json: string) =>
    Buffer.from(json.startsWith('"') ? (JSON.parse(json) as string) : json, encoding)
  const convertPart = (json = 'null') =>
    encoding === 'utf8' || json === 'null' ? json : formatPart(readBytes(json))
  const headers = listHeaders(members.get('headers') ?? '[]').map(
    ([name, value]) =>
      `{"key":${JSON.stringify(readBytes(name).toString())},"value":${convertPart(value)}}`,
  )
  const [key, value] = ['key', 'payload'].map((name) => convertPart(members.get(name)))
  const place = `"partition":${members.get('partition')},"timestamp":${members.get('ts') ?? -1}`
  return `{${place},"key":${key},"value":${value},"headers":[${headers.join(',')}]}`
}

/** kcat 1.7 prints names and values in one flat list. Later versions print an object. */
function listHeaders(json: string): (readonly [name: string, value: string])[] {
  if (json.startsWith('{'))
    return membersOf(json).map(({ name, text }) => [JSON.stringify(name), text])
  const flat = json.startsWith('[') ? elementsOf(json) : null
  if (flat === null || flat.length % 2 === 1)
    throw new Error('"headers" must list names and values')
  return flat.flatMap((name, i) => (i % 2 === 0 ? [[name, flat[i + 1]!] as const] : []))
}
