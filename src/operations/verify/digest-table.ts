/** Compact storage for the tens of millions of records that a partition can have. */
import { hash } from 'node:crypto'

/** A list of numbers outside the JavaScript heap. */
export class Column<T extends Uint32Array | Float64Array> {
  length = 0
  #values: T
  readonly #type: new (
    length: number,
  ) => T

  constructor(type: new (length: number) => T) {
    this.#type = type
    this.#values = new type(1024)
  }

  push(value: number): void {
    if (this.length === this.#values.length) {
      const larger = new this.#type(2 * this.length)
      larger.set(this.#values)
      this.#values = larger
    }
    this.#values[this.length++] = value
  }

  at(index: number): number {
    return this.#values[index]!
  }

  toArray(): T {
    return this.#values.subarray(0, this.length) as T
  }
}

/** Interns byte strings as integers from 1, keyed by the first 96 bits of their SHA-256. */
export class DigestTable {
  /** Three words for each number. */
  readonly #words = new Column(Uint32Array)
  /** Open addressing. A slot holds a number, or 0 if it's free. */
  #slots = new Uint32Array(1024)

  get size(): number {
    return this.#words.length / 3
  }

  intern(bytes: Uint8Array): number {
    const digest = hash('sha256', bytes, 'binary')
    const [first, second, third] = [readWord(digest, 0), readWord(digest, 4), readWord(digest, 8)]
    const words = this.#words
    const mask = this.#slots.length - 1
    let slot = first & mask
    for (; this.#slots[slot] !== 0; slot = (slot + 1) & mask) {
      const at = 3 * (this.#slots[slot]! - 1)
      if (words.at(at) === first && words.at(at + 1) === second && words.at(at + 2) === third) {
        return this.#slots[slot]!
      }
    }
    words.push(first)
    words.push(second)
    words.push(third)
    this.#slots[slot] = this.size
    if (2 * this.size > mask) this.#grow()
    return this.size
  }

  #grow(): void {
    const slots = new Uint32Array(2 * this.#slots.length)
    const mask = slots.length - 1
    for (let number = 1; number <= this.size; number++) {
      let slot = this.#words.at(3 * (number - 1)) & mask
      while (slots[slot] !== 0) slot = (slot + 1) & mask
      slots[slot] = number
    }
    this.#slots = slots
  }
}

const readWord = (text: string, at: number): number =>
  ((text.charCodeAt(at) << 24) |
    (text.charCodeAt(at + 1) << 16) |
    (text.charCodeAt(at + 2) << 8) |
    text.charCodeAt(at + 3)) >>>
  0
