/** Numbers a set of keys, and finds them among many others without copying those. */
import { murmur2 } from './murmur2.ts'

/** With 100,000 keys, nine of ten other keys are ruled out by their hash. */
const hashCount = 2 ** 20

export class KeyIndex {
  /** A key's number is its position here. */
  readonly keys: Buffer[] = []
  readonly #numbers = new Map<string, number>()
  readonly #hasHash = new Uint8Array(hashCount)

  /** Keeps a copy of the key, unless it has one. */
  add(source: Uint8Array, start = 0, end = source.length): void {
    if (this.find(source, start, end) >= 0) return
    const key = Buffer.from(source.subarray(start, end))
    this.#hasHash[murmur2(key) & (hashCount - 1)] = 1
    this.#numbers.set(key.toString('latin1'), this.keys.push(key) - 1)
  }

  /** The number of the key at `source[start, end)`, or −1. */
  find(source: Uint8Array, start: number, end: number): number {
    if (this.#hasHash[murmur2(source, start, end) & (hashCount - 1)] === 0) return -1
    const key = Buffer.from(source.buffer, source.byteOffset + start, end - start)
    return this.#numbers.get(key.toString('latin1')) ?? -1
  }
}
