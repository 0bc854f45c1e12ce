/**
 * Checks the records of a batch that a producer has sent, in place of `RecordCursor`. V8 does not
 * inline WebAssembly functions, and the calls would take longer than the checks.
 */

/** The highest bit of each byte. It is set in all bytes of a varint but the last one. */
const continues: u64 = ((<u64>0x80808080) << 32) | 0x80808080
/** A length or an offset with more bytes is unusual, and may be no int32. */
const sizeMax: i32 = 4
/** A timestamp delta with more bytes is unusual, and may be no integer that a double can have. */
const timestampSizeMax: i32 = 7

/**
 * Checks records from number `index` on, whose offset deltas must count up from it. Stops at one
 * that is unusual, malformed or does not end before `end`, and returns its number.
 *
 * `result` gets the position after the last checked record, and 1 if a record has no key. It has
 * the smallest and the largest timestamp delta of the records before, and gets those with these
 * records.
 */
export function checkRecords(
  source: usize,
  end: usize,
  index: i32,
  count: i32,
  result: usize,
): i32 {
  let at = source
  let next = index
  let isKeyless = load<i32>(result, 4)
  let least = load<f64>(result, 8)
  let largest = load<f64>(result, 16)
  for (; next < count; next++) {
    let bytes = load<u64>(at)
    let size = varintSize(bytes)
    if (size > sizeMax) break
    let place = at + size
    const recordSize = varintOf(bytes, size)
    // After the last record, the memory has bytes of an earlier batch.
    if (place > end || recordSize < 0 || recordSize > <i64>(end - place)) break
    const recordEnd = place + <usize>recordSize

    // The attributes are one byte, and have no meaning.
    bytes = load<u64>(++place)
    size = varintSize(bytes)
    if (size > timestampSizeMax) break
    const timestampDelta = <f64>varintOf(bytes, size)
    place += size
    bytes = load<u64>(place)
    size = varintSize(bytes)
    if (size > sizeMax || varintOf(bytes, size) !== next) break
    place += size

    const keyEnd = partEnd(place, recordEnd)
    if (keyEnd === 0) break
    const valueEnd = partEnd(keyEnd, recordEnd)
    if (valueEnd === 0) break
    if (headersEnd(valueEnd, recordEnd) !== recordEnd) break

    if (isNegative(place)) isKeyless = 1
    if (timestampDelta < least) least = timestampDelta
    if (timestampDelta > largest) largest = timestampDelta
    at = recordEnd
  }
  store<i32>(result, <i32>(at - source))
  store<i32>(result, isKeyless, 4)
  store<f64>(result, least, 8)
  store<f64>(result, largest, 16)
  return next
}

/** Skips a length and as many bytes; a negative length is null. Returns 0 if they go too far. */
@inline
function partEnd(at: usize, end: usize): usize {
  if (at >= end) return 0
  const bytes = load<u64>(at)
  const size = varintSize(bytes)
  if (size > sizeMax) return 0
  const start = at + size
  const length = varintOf(bytes, size)
  if (start > end || length > <i64>(end - start)) return 0
  return length > 0 ? start + <usize>length : start
}

/** Skips the number of headers, and the headers. Returns 0 if they are malformed. */
@inline
function headersEnd(at: usize, end: usize): usize {
  if (at >= end) return 0
  if (load<u8>(at) === 0) return at + 1
  const bytes = load<u64>(at)
  const size = varintSize(bytes)
  if (size > sizeMax) return 0
  let place = at + size
  const count = varintOf(bytes, size)
  if (count < 0) return 0
  for (let i: i64 = 0; i < count; i++) {
    // A header's key may not be null.
    if (place >= end || isNegative(place)) return 0
    place = partEnd(place, end)
    if (place === 0) return 0
    place = partEnd(place, end)
    if (place === 0) return 0
  }
  return place
}

/** The lowest bit of a varint is its sign. */
@inline
function isNegative(at: usize): bool {
  return (load<u8>(at) & 1) !== 0
}

/** The number of bytes of the varint at the beginning; 9 if it is longer than 8. */
@inline
function varintSize(bytes: u64): i32 {
  // The processor predicts these branches, and can then read on before it knows the size.
  if ((bytes & 0x80) === 0) return 1
  if ((bytes & 0x8000) === 0) return 2
  return (<i32>ctz(~bytes & continues) >> 3) + 1
}

/** The value of a varint of at most 7 bytes. */
@inline
function varintOf(bytes: u64, size: i32): i64 {
  if (size === 1) return signed(bytes & 0x7f)
  if (size === 2) return signed((bytes & 0x7f) | ((bytes >> 1) & 0x3f80))
  let value: u64 = 0
  for (let i = size - 1; i >= 0; i--) value = (value << 7) | ((bytes >> (i << 3)) & 0x7f)
  return signed(value)
}

@inline
function signed(value: u64): i64 {
  return (value >> 1) ^ -(value & 1)
}
