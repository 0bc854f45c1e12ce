const slabBytesMax = 32 * 1024 * 1024

/** Keeps copies of many chunks. An allocation for each would keep the garbage collector busy. */
export class Slabs {
  /** The size of all copies. */
  size = 0
  #free = Buffer.alloc(0)

  copy(bytes: Uint8Array): Uint8Array {
    // Each copy starts where any typed array may.
    const size = Math.ceil(bytes.length / 8) * 8
    if (size > this.#free.length)
      this.#free = Buffer.allocUnsafeSlow(Math.max(size, Math.min(4 * this.size, slabBytesMax)))
    const copy = this.#free.subarray(0, bytes.length)
    this.#free = this.#free.subarray(size)
    this.size += size
    copy.set(bytes)
    return copy
  }

  copyNumbers<T extends Int32Array | Float64Array>(numbers: T, count: number): T {
    const size = count * numbers.BYTES_PER_ELEMENT
    const { buffer, byteOffset } = this.copy(
      new Uint8Array(numbers.buffer, numbers.byteOffset, size),
    )
    const Numbers = numbers instanceof Int32Array ? Int32Array : Float64Array
    return new Numbers(buffer as ArrayBuffer, byteOffset, count) as T
  }
}
