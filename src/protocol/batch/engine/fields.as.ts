/**
 * Finds a field in JSON without building the value. Like `JSON.parse`, it checks all the JSON and
 * takes the last of duplicate members. Names with escapes and invalid JSON are left to the caller.
 */
import { spanBytes } from './bytes.as'
import {
  backslash,
  closeBrace,
  closeBracket,
  colon,
  comma,
  openBrace,
  openBracket,
  quote,
  skipBlanks,
  skipString,
  skipValue,
} from './syntax.as'

/** In the order of `FieldSearch` in `engine.ts`. */
enum Search {
  unusual,
  absent,
  found,
}

/** A step of a path: the size of its name, the index that it means or −1, and the name. */
const stepBytes: usize = 8
/** The index of a step that an array answers by itself, which is `length`. */
const unusualIndex: i32 = -2

let end: usize = 0
let pathEnd: usize = 0
/** Free memory for `skipValue`. */
let stack: usize = 0
let depthMax: usize = 0
/** The field, or 0. */
let fieldStart: usize = 0
let fieldEnd: usize = 0

/** `result` gets the start and the end of the field, relative to `start`. */
export function findField(
  start: usize,
  size: usize,
  path: usize,
  pathSize: usize,
  stackStart: usize,
  stackSize: usize,
  result: usize,
): Search {
  stack = stackStart
  depthMax = stackSize
  const outcome = search(start, start + size, path, pathSize)
  store<i32>(result, <i32>(fieldStart - start))
  store<i32>(result, <i32>(fieldEnd - start), 4)
  return outcome
}

/**
 * Sets the key of each record to a field of its value: that of the first path, or else that of the
 * second, if there is one. Returns the first record whose key isn't null or a range of its value.
 */
export function findKeys(
  source: usize,
  spans: usize,
  from: i32,
  count: i32,
  path: usize,
  pathSize: usize,
  otherPath: usize,
  otherPathSize: usize,
  stackStart: usize,
  stackSize: usize,
): i32 {
  stack = stackStart
  depthMax = stackSize
  for (let i = from; i < count; i++) {
    const span = spans + <usize>i * spanBytes
    if (load<i32>(span, 8) < 0) return i
    const start = source + load<i32>(span, 8)
    const stop = source + load<i32>(span, 12)
    let outcome = search(start, stop, path, pathSize)
    if (outcome === Search.absent && otherPathSize > 0)
      outcome = search(start, stop, otherPath, otherPathSize)
    if (outcome !== Search.found) return i
    const first = load<u8>(fieldStart)
    if (first === openBrace || first === openBracket || hasBackslash(fieldStart, fieldEnd)) return i
    const isNull = first === 0x6e
    const quotes = first === quote ? 1 : 0
    store<i32>(span, isNull ? -1 : <i32>(fieldStart - source) + quotes)
    store<i32>(span, isNull ? -1 : <i32>(fieldEnd - source) - quotes, 4)
  }
  return count
}

function search(start: usize, stop: usize, path: usize, pathSize: usize): Search {
  end = stop
  pathEnd = path + pathSize
  fieldStart = 0
  const at = follow(skipBlanks(start, stop), path)
  if (at === 0 || skipBlanks(at, stop) !== stop) return Search.unusual
  return fieldStart === 0 ? Search.absent : Search.found
}

/** Reads a value, and notes what the steps lead to. Returns the address after it, or 0. */
function follow(start: usize, step: usize): usize {
  const stop = end
  if (start >= stop) return 0
  const first = load<u8>(start)
  const isObject = first === openBrace
  if (step === pathEnd || (!isObject && first !== openBracket)) {
    const next = skipValue(start, stop, stack, depthMax)
    fieldStart = step === pathEnd ? start : 0
    fieldEnd = next
    return next
  }
  const nameSize = <usize>load<i32>(step)
  const wantedIndex = load<i32>(step, 4)
  if (!isObject && wantedIndex === unusualIndex) return 0
  const closer = isObject ? closeBrace : closeBracket
  fieldStart = 0
  let at = skipBlanks(start + 1, stop)
  if (at < stop && load<u8>(at) === closer) return at + 1
  for (let index = 0; at < stop; index++) {
    let isWanted = index === wantedIndex
    if (isObject) {
      const name = at
      at = skipString(name, stop)
      if (at === 0 || hasBackslash(name, at)) return 0
      isWanted = at - name === nameSize + 2 && isEqual(name + 1, step + stepBytes, nameSize)
      at = skipBlanks(at, stop)
      if (at >= stop || load<u8>(at) !== colon) return 0
      at = skipBlanks(at + 1, stop)
    }
    if (isWanted) at = follow(at, step + stepBytes + nameSize)
    else if (load<u8>(at) === quote) at = skipString(at, stop)
    else at = skipValue(at, stop, stack, depthMax)
    if (at === 0) return 0
    at = skipBlanks(at, stop)
    if (at >= stop) return 0
    if (load<u8>(at) !== comma) return load<u8>(at) === closer ? at + 1 : 0
    at = skipBlanks(at + 1, stop)
  }
  return 0
}

function isEqual(one: usize, other: usize, size: usize): bool {
  for (let i: usize = 0; i < size; i++) if (load<u8>(one + i) !== load<u8>(other + i)) return false
  return true
}

function hasBackslash(start: usize, stop: usize): bool {
  for (let at = start; at < stop; at += 16) {
    const found = i8x16.bitmask(i8x16.eq(v128.load(at), i8x16.splat(backslash)))
    if (found !== 0) return at + ctz(found) < stop
  }
  return false
}
