/** Searches for a text in encoded records. */

export interface ByteSearch {
  /** The position of the first match at or after `from`, or infinity. */
  find(bytes: Uint8Array, from: number): number
  /** The length of the last match that `find` has returned. */
  readonly size: number
}

/**
 * Remembers the next match, so that a search in one record after the other reads the bytes only
 * once. Within the same bytes, `from` must not decrease.
 */
abstract class Remembering implements ByteSearch {
  size = 0
  #bytes: Uint8Array | null = null
  /** There is no match between `#from` and the remembered match. */
  #from = 0
  #match = 0

  find(bytes: Uint8Array, from: number): number {
    const isKnown = bytes === this.#bytes && from >= this.#from && from <= this.#match
    if (!isKnown) {
      this.#match = this.search(bytes, from)
      this.#bytes = bytes
      this.#from = from
    }
    return this.#match
  }

  protected abstract search(bytes: Uint8Array, from: number): number
}

class ExactSearch extends Remembering {
  readonly #wanted: Buffer

  constructor(wanted: Buffer) {
    super()
    this.#wanted = wanted
    this.size = wanted.length
  }

  protected search(bytes: Uint8Array, from: number): number {
    const at = bufferOf(bytes).indexOf(this.#wanted, from)
    return at < 0 ? Number.POSITIVE_INFINITY : at
  }
}

/**
 * Searches with a regular expression. The bytes are decoded as Latin-1, in which each byte is one
 * character.
 */
export class PatternSearch extends Remembering {
  readonly #pattern: RegExp

  constructor(source: string) {
    super()
    this.#pattern = new RegExp(source, 'g')
  }

  protected search(bytes: Uint8Array, from: number): number {
    this.#pattern.lastIndex = from
    const match = this.#pattern.exec(latin1Of(bytes))
    this.size = match?.[0].length ?? 0
    return match?.index ?? Number.POSITIVE_INFINITY
  }
}

/** The last decoded bytes. Several searches in the same bytes share the text. */
const last: { bytes: WeakRef<Uint8Array> | null; text: string } = { bytes: null, text: '' }

function latin1Of(bytes: Uint8Array): string {
  if (last.bytes?.deref() !== bytes) {
    last.bytes = new WeakRef(bytes)
    last.text = bufferOf(bytes).toString('latin1')
  }
  return last.text
}

export function byteSearch(text: string, { ignoresCase = false } = {}): ByteSearch {
  if (!ignoresCase || text.toLowerCase() === text.toUpperCase()) {
    return new ExactSearch(Buffer.from(text))
  }
  return new PatternSearch([...text].map(eitherCase).join(''))
}

function eitherCase(character: string): string {
  const forms = new Set([character, character.toLowerCase(), character.toUpperCase()])
  return `(?:${[...forms].map(patternOf).join('|')})`
}

/** The bytes of the text in UTF-8 as a pattern. */
const patternOf = (text: string): string =>
  [...Buffer.from(text)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')

const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
