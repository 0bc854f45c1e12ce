import { expect, test } from 'vitest'
import { systemClock } from '../../../src/host/clock.ts'
import { findSafeLength } from '../../../src/inspect/messages/pattern-cost.ts'
import { PatternGuard } from '../../../src/inspect/messages/pattern-guard.ts'
import type { RecordView } from '../../../src/record-json/record-view.ts'

const record = {} as RecordView
const sentence = 'The quick brown fox jumps over the lazy dog and keeps running far, away'

test.each([
  'ERROR',
  '^(GET|POST) /api',
  'error.*timeout',
  String.raw`\d+-\d+-\d+`,
  String.raw`\w+@\w+\.com`,
  String.raw`(\d{1,3}\.){3}\d{1,3}`,
  '(foo|bar)+x',
  '[(|)*]+x',
])('%s runs without a watchdog on an ordinary record', (source) => {
  expect(findSafeLength(source, 2e9)).toBeGreaterThan(5000)
})

test.each([
  [String.raw`^(\w+\s?)+$`, 'nested repetition'],
  ['(a|a)*b', 'alternatives that overlap'],
  ['(a|ab|b)*c', 'alternatives with the same first character'],
  ['(a+a)+b', 'a repetition that contains what follows it'],
  ['(?=(a*)*b)', 'inside a lookahead'],
  ['(?<=b(a*)*)c', 'inside a lookbehind'],
  [String.raw`(?<x>a*)+\k<x>b`, 'with a backreference'],
  [`${'a?'.repeat(40)}${'a'.repeat(40)}`, 'many optional parts'],
  ['(a?){40}a{40}', 'a counted optional part'],
  [`${'.*'.repeat(12)}x`, 'a high power of the length'],
])('%s is never trusted with 60 characters: %s', (source) => {
  expect(findSafeLength(source, 2e9)).toBeLessThan(60)
})

test('a slow pattern gives way to the event loop, and ends when the signal is aborted', async () => {
  const guard = new PatternGuard(systemClock)
  const pattern = guard.guardPattern(/^(\w+\s?)+$/u)
  const stop = new AbortController()
  const outcome = guard.test(() => pattern.test(sentence), record, stop.signal)
  setImmediate(() => stop.abort())
  expect(await outcome).toBeNull()
})

test('a match that outlasts its time limit still gives its result', async () => {
  let outcome: boolean | Promise<boolean | null> = true
  // Each further pair of letters takes four times as long.
  for (let length = 20; typeof outcome === 'boolean'; length += 2) {
    expect(outcome).toBe(true)
    const fresh = new PatternGuard(systemClock)
    const slow = fresh.guardPattern(/^(?:(a+)+b|(?=a)(a+)\2!)/u)
    outcome = fresh.test(() => slow.test(`${'a'.repeat(length)}!`), record)
  }
  expect(await outcome).toBe(true)
})

test('many quick matches pause when together they have taken long', async () => {
  let now = 0
  const guard = new PatternGuard({ ...systemClock, monotonic: () => (now += 90) })
  const pattern = guard.guardPattern(/a/u)
  const outcomes = [1, 2, 3, 4].map(() => guard.test(() => pattern.test('a'), record))
  expect(outcomes.map((outcome) => outcome instanceof Promise)).toEqual([false, false, false, true])
  expect(await Promise.all(outcomes)).toEqual([true, true, true, true])
})
