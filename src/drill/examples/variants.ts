/** Makes new IDs that have the shape of an example's. */

/** The end of a UUID, a ULID or a hash. Digits are valid in all their alphabets. */
const randomEnd = /(?=[a-z]*\d)(?=\d*[a-z])[a-z\d]{12,}$|-[\da-f]{4}-[\da-f]{12}$/i
const fixedWidthMin = 3
const integerLimits = [2n ** 31n, 2n ** 32n, 2n ** 63n, 2n ** 64n]

/** Equal texts get equal variants, so records that share an ID still do in every copy. */
export class Variants {
  readonly #used: Set<string>
  readonly #known = new Map<string, { readonly texts: string[]; step: number }>()

  /** No variant equals one of the `originals`, or another variant. */
  constructor(originals: Iterable<string>) {
    this.#used = new Set(originals)
  }

  /** Variant 0 is the text itself. */
  get(text: string, number: number): string {
    const known = this.#known.get(text) ?? { texts: [text], step: 0 }
    this.#known.set(text, known)
    while (known.texts.length <= number) {
      const variant = shift(text, ++known.step)
      if (!this.#used.has(variant)) known.texts.push(variant)
      this.#used.add(variant)
    }
    return known.texts[number]!
  }
}

function shift(text: string, step: number): string {
  if (randomEnd.test(text.slice(-40))) return text.slice(0, -4) + `${step}`.padStart(4, '0')
  // In the fraction, 0.1 and 0.10 would be the same number.
  const digits = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(text) ? /\d+/ : /\d+(?=\D*$)/
  if (digits.test(text)) return text.replace(digits, (number) => add(number, step))
  // The first word takes the number, so that an email address or a file name stays valid.
  return text.replace(/^[^@.]*/, (word) => `${word}${step}`)
}

/** Keeps the width and the integer type if it can, because a schema or a column may limit them. */
function add(digits: string, step: number): string {
  const sum = BigInt(digits) + BigInt(step)
  const { length } = digits
  const isTooWide =
    (length >= fixedWidthMin && `${sum}`.length > length) ||
    integerLimits.some((limit) => BigInt(digits) < limit && sum >= limit)
  const lower = BigInt(digits) - BigInt(step)
  return `${isTooWide && `${lower}`.length === length ? lower : sum}`.padStart(length, '0')
}

/** A binary key, such as a Java `Long`. Even steps below 0x80 keep a varint's sign and length. */
export function shiftBytes(bytes: Uint8Array, step: number): Buffer {
  const shifted = Buffer.from(bytes)
  const last = shifted.at(-1)!
  shifted[shifted.length - 1] = (last & 0x80) | ((last + 2 * step) & 0x7f)
  return shifted
}
