/** What the parsers and the writer of records have in common. */

/** The size of a record's row in `spans`. */
export const spanBytes: usize = 28
/** Up to this size, a loop is faster than a call. */
const shortMax: i32 = 256

export function zigzag(value: i64): u64 {
  return (value << 1) ^ (value >> 63)
}

export function width(value: u64): i32 {
  return value < 0x80 ? 1 : (70 - <i32>clz(value)) / 7
}

export function varint(at: usize, value: u64): usize {
  let rest = value
  while (rest > 0x7f) {
    store<u8>(at++, <u8>(rest | 0x80))
    rest >>= 7
  }
  store<u8>(at++, <u8>rest)
  return at
}

@inline
export function copy(to: usize, from: usize, size: i32): usize {
  if (size > shortMax) memory.copy(to, from, size)
  else for (let done = 0; done < size; done += 16) v128.store(to + done, v128.load(from + done))
  return to + size
}
