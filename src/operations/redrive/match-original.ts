/**
 * Decides whether a record is a dead letter's original. Its offset doesn't prove that: a recreated
 * topic has a later record there, and a copied one may have a neighbour.
 */

import { isUtf8 } from 'node:buffer'
import { elementsOf, isJson, membersOf, withoutBlanks } from '../../record-json/json-text.ts'
import { readPrefix } from '../../registry/client/frames.ts'
import { decodeBase64String, findBase64Parts } from './base64-parts.ts'
import { type Content, clockSkewMsMax, type Letter } from './letters.ts'

export type Candidate = Content & { readonly timestamp: number }

/**
 * `similar` and `likely` only hold if no other record nearby matches too. The members that a lossy
 * copy has kept may be the same in many records, and timestamps and keys repeat.
 */
export type Likeness = 'certain' | 'similar' | 'likely' | 'none'

const parts = ['key', 'value'] as const
/** Spring's serializers replace these. */
const typeHeader = /^__(Key_?|Content)?_?TypeId__$/
const depthMax = 32

export const isSame = (one: Uint8Array | null, other: Uint8Array | null): boolean =>
  one === null || other === null ? one === other : Buffer.compare(one, other) === 0

export function matchOriginal(letter: Letter, record: Candidate): Likeness {
  const { format, origin } = letter.failure!
  const encoded = findBase64Parts(letter)
  const isExact = (part: 'key' | 'value') =>
    isSame(letter[part], record[part]) ||
    (letter[part] === null && format.copy !== undefined) ||
    (encoded.includes(part) && isSame(decodeBase64String(letter[part]), record[part]))
  if (!encoded.every(isExact)) return 'none'
  const agrees = (part: 'key' | 'value') => isExact(part) || resembles(letter[part], record[part])
  const hasTimestamp = origin!.timestamp === record.timestamp
  const isTimely =
    origin!.timestamp === null
      ? record.timestamp <= letter.timestamp + clockSkewMsMax
      : hasTimestamp
  const isCopy = letter.value !== null && parts.every(isExact)
  const isAlike = isCopy || (isTimely && parts.every(agrees))
  const hasHeaders = format.copy !== undefined || hasHeadersOf(letter, record)
  if (isAlike && hasHeaders) return parts.every(isExact) ? 'certain' : 'similar'
  if (origin!.timestamp !== null) return hasTimestamp && parts.some(agrees) ? 'likely' : 'none'
  const hasKey = letter.key !== null && isSame(letter.key, record.key)
  const isOlder = record.timestamp <= letter.timestamp
  return hasKey && hasHeaders && isOlder && haveOtherSchemas(letter, record) ? 'likely' : 'none'
}

/** Whether `other` fits the letter as well as the `similar` record does, but has other bytes. */
export const isRival = (letter: Letter, similar: Candidate, other: Candidate): boolean =>
  !contradicts(letter.value, other.value) &&
  !parts.every((part) => isSame(similar[part], other[part])) &&
  ['certain', 'similar'].includes(matchOriginal(letter, other))

/** A shortcut: each letter meets hundreds of neighbours, and this parses each value only once. */
function contradicts(one: Uint8Array | null, other: Uint8Array | null): boolean {
  if (one === null || other === null) return false
  const others = listLeaves(other)
  for (const [path, json] of listLeaves(one)) if ((others.get(path) ?? json) !== json) return true
  return false
}

const leavesByValue = new WeakMap<Uint8Array, Map<string, string>>()

/** The scalars inside a JSON value, by their paths. */
function listLeaves(value: Uint8Array): Map<string, string> {
  if (leavesByValue.has(value)) return leavesByValue.get(value)!
  const leaves = new Map<string, string>()
  const visit = (json: string, path: string, depth: number) => {
    const children = depth < depthMax && listChildren(json)
    if (!children && depth > 0) leaves.set(path, normalize(json))
    for (const [name, child] of children || []) {
      visit(child, `${path}/${JSON.stringify(name)}`, depth + 1)
    }
  }
  const text = Buffer.from(value).toString()
  if (isUtf8(value) && isJson(text)) visit(text.trim(), '', 0)
  leavesByValue.set(value, leaves)
  return leaves
}

/** A service writes the letter with its own version of the schema, so the bytes say nothing. */
function haveOtherSchemas(...records: [Content, Content]): boolean {
  const [one, other] = records.map(({ value }) => value && readPrefix(value, 0, value.length))
  return Boolean(one && other && one.schema !== other.schema)
}

const hasHeadersOf = ({ headers, failure }: Letter, record: Candidate): boolean =>
  record.headers.every(
    ({ key, value }) =>
      typeHeader.test(key) ||
      failure!.format.added.test(key) ||
      headers.some((own) => own.key === key && isSame(own.value, value)),
  )

/** Whether deserializing the original and serializing it again could give the copy. */
function resembles(copy: Uint8Array | null, original: Uint8Array | null): boolean {
  if (copy === null) return false
  // A JSON serializer may write a tombstone as text.
  if (original === null) return isSame(copy, Buffer.from('null'))
  const [one, other] = [Buffer.from(copy).toString(), Buffer.from(original).toString()]
  // A string deserializer replaces invalid bytes, and decoders differ in how many at once.
  const collapse = (text: string) => text.replaceAll(/\uFFFD+/g, '\uFFFD')
  if (!isUtf8(original)) return collapse(one) === collapse(other)
  return isJson(one) && isJson(other) && countAgreements(one.trim(), other.trim(), 0) > 0
}

/**
 * The values that two JSON texts share, or −∞ if they contradict each other. A class drops the
 * members that it doesn't know and adds its own, so only the common ones count.
 */
function countAgreements(one: string, other: string, depth: number): number {
  const [list, otherList] = [one, other].map((json) => depth < depthMax && listChildren(json))
  if (!list || !otherList || one[0] !== other[0]) {
    if (normalize(one) !== normalize(other)) return Number.NEGATIVE_INFINITY
    return one === 'null' ? 0 : 1
  }
  if (one[0] === '[' && list.size !== otherList.size) return Number.NEGATIVE_INFINITY
  return [...list].reduce((sum, [name, json]) => {
    const partner = otherList.get(name)
    return partner === undefined ? sum : sum + countAgreements(json, partner, depth + 1)
  }, 0)
}

function listChildren(json: string): Map<string | number, string> | null {
  if (json[0] === '[') return new Map(elementsOf(json).entries())
  return json[0] === '{' ? new Map(membersOf(json).map(({ name, text }) => [name, text])) : null
}

/** Numbers stay text, because 64-bit IDs would lose digits. */
const normalize = (json: string): string =>
  json[0] === '"'
    ? JSON.stringify(JSON.parse(json))
    : withoutBlanks(json).replace(/^(-?\d+)(?:\.0+|(\.\d*[1-9])0+)$/, '$1$2')
