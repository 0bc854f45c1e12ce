/** Finds the fields that must change together, because one repeats another or contains it. */
import { isSmallNumber } from '../judge/fields.ts'
import type { Example, Field } from './example.ts'
import { looksLikeId, numberName, uuid } from './ids.ts'

/** A field's text, cut at the IDs in it: `order-1001` is `order-` and the field `id`. */
export interface Split {
  readonly pieces: readonly (string | Embedded)[]
  readonly ids: readonly Field[]
  /** The piece that can take new values, or -1 if the field only follows its IDs. */
  readonly own: number
}

export interface Embedded {
  readonly id: Field
  /** Zero, unless it has leading zeros, as 42 does in `order-0042`. */
  readonly width: number
}

/** A shorter text occurs in others by coincidence. */
const tellingLengthMin = 3
/** An ID of this length, unless it's a plain number, is recognized without its name. */
const uniqueLengthMin = 6
/** Each of an example's texts is searched for so many of its fields. */
const idsMax = 64

const isKey = ({ steps }: Field): boolean => steps[0] === 'key'

export class Relations {
  readonly #fields: readonly Field[]
  /** By text, so that examples with the same key keep it in common. */
  readonly #splits = new Map<string, Split>()

  constructor(examples: readonly Example[]) {
    this.#fields = examples.flatMap(({ fields }) => fields)
    for (const { fields, record } of examples) {
      const named = fields.filter(looksLikeId)
      for (const field of fields) {
        if (this.#splits.has(field.text) && !isKey(field)) continue
        const candidates = isKey(field) ? [...named, ...fields] : named
        const ids = candidates.filter((id) => mayContain(field, id, record.topic))
        const split = splitText(field, ids.slice(0, idsMax), record.topic)
        if (split.ids.length > 0) this.#splits.set(field.text, split)
      }
    }
  }

  split({ text }: Field): Split {
    return this.#splits.get(text) ?? { pieces: [text], ids: [], own: 0 }
  }

  /** Every text that may be varied. */
  listTexts(): string[] {
    return this.#fields.flatMap((field) =>
      this.split(field).pieces.filter((piece) => typeof piece === 'string'),
    )
  }

  /** The fields, and all that get a new value exactly when they do. */
  listGroup(chosen: readonly Field[]): Field[] {
    const group = new Set(chosen)
    for (const one of group) {
      for (const other of this.#fields)
        if (isCopy(one, other) || this.#follows(one, other) || this.#follows(other, one))
          group.add(other)
    }
    return this.#fields.filter((field) => group.has(field))
  }

  /** The fields, and those that contain one of them. */
  addHolders(fields: readonly Field[]): Field[] {
    const holds = (field: Field): boolean =>
      fields.includes(field) || this.split(field).ids.some(holds)
    return this.#fields.filter(holds)
  }

  /** A key repeats only if all its IDs do. A text that mentions two IDs doesn't tie them. */
  #follows(field: Field, id: Field): boolean {
    const split = this.#splits.get(field.text)
    return split?.own === -1 && (isKey(field) ? split.ids.includes(id) : split.ids.at(-1) === id)
  }
}

/** A quantity may equal a small ID by coincidence. */
const isCopy = (one: Field, other: Field): boolean =>
  one.text === other.text && (!isSmallNumber(one.text) || (looksLikeId(one) && looksLikeId(other)))

/** `order-1` contains the `id` 1 of an order, but `customer-1` doesn't. */
function mayContain(field: Field, id: Field, topic: string): boolean {
  const { text } = field
  if (text === id.text || !text.includes(id.text) || /^-?[\d.]+$/.test(text) || uuid.test(text))
    return false
  const isLong = id.text.length >= tellingLengthMin
  if (!/\d/.test(id.text)) return isLong && isKey(field) && looksLikeId(id)
  const step = id.steps.at(-1)
  const name = nameId(id, topic)
  const words: string[] = text.toLowerCase().match(/\p{L}{3,}/gu) ?? []
  if (words.some((word) => name.includes(word)) && (looksLikeId(id) || words.includes(`${step}`)))
    return true
  // A column or an element has no name to go by.
  return isLong && (looksLikeId(id) || numberName.test(`${step}`) || typeof step === 'number')
}

const nameId = ({ steps, path }: Field, topic: string): string =>
  (/^id$/i.test(`${steps.at(-1)}`) ? `${topic} ${path}` : path).toLowerCase()

/**
 * Fields other than keys and IDs are mostly constants, such as `order.created.v1` or `100.00 EUR`.
 * A number in them is an ID only if its name comes right before it, as in `/orders/1001`.
 */
function isMention(field: Field, at: number, id: Field, topic: string): boolean {
  if (isKey(field) || looksLikeId(field)) return true
  if (id.text.length >= uniqueLengthMin && !/^\d+$/.test(id.text)) return true
  const before = field.text.slice(Math.max(0, at - 64), at).toLowerCase()
  const word = /(\p{L}{3,})[\s/:#=_-]{0,2}$/u.exec(before)?.[1]
  return word !== undefined && nameId(id, topic).includes(word.replace(/s$/, ''))
}

function splitText(field: Field, candidates: readonly Field[], topic: string): Split {
  const longestFirst = [...candidates].sort((a, b) => b.text.length - a.text.length)
  const { text } = field
  const pieces: (string | Embedded)[] = []
  let start = 0
  for (let at = 0; at < text.length && candidates.length > 0; at++) {
    const [match] = longestFirst.flatMap((id) => {
      const length = measureId(text, id.text, at)
      return length > 0 && isMention(field, at, id, topic) ? { id, length } : []
    })
    if (match === undefined) continue
    const { id, length } = match
    pieces.push(text.slice(start, at), { id, width: length > id.text.length ? length : 0 })
    start = at + length
    at = start - 1
  }
  pieces.push(text.slice(start))
  const own = pieces.findLastIndex((piece) => typeof piece === 'string' && /\d/.test(piece))
  const ids = pieces.flatMap((piece) => (typeof piece === 'string' ? [] : piece.id))
  return { pieces, ids, own: isKey(field) ? -1 : own }
}

/** Its length at this position, or 0. `ORD01001` has the ID 1001, but `21001` and `1001f` don't. */
function measureId(text: string, id: string, at: number): number {
  const isNumber = /^\d/.test(id)
  if ((isNumber ? /\d/ : /[\p{L}\d]/u).test(text[at - 1] ?? '')) return 0
  let start = at
  while (isNumber && text[start] === '0' && !text.startsWith(id, start)) start++
  const end = start + id.length
  return text.startsWith(id, start) && !/[\p{L}\d]/u.test(text[end] ?? '') ? end - at : 0
}
