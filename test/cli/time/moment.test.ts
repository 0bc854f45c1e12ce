import { expect, test } from 'vitest'
import { momentText, parseMoment } from '../../../src/base/moment.ts'
import { reportMoment } from '../../../src/cli/time/moment.ts'
import { scriptedMachine } from '../machine.ts'

const now = new Date(2026, 10, 25, 12).getTime()
const second = 1000
const hour = 3600 * second

test.each([
  ['now', now],
  ['90s', now - 90 * second],
  ['-15m', now - hour / 4],
  ['2h30m', now - 2.5 * hour],
  ['1.5d', now - 36 * hour],
  ['250ms', now - 250],
  ['1w', now - 7 * 24 * hour],
  ['1h ago', now - hour],
  ['PT1H', now - hour],
  ['1764056400000', 1764056400000],
  ['1764056400', 1764056400000],
  ['2026-11-25T09:00Z', Date.UTC(2026, 10, 25, 9)],
  ['2020-11-01T00:00:00Z', Date.UTC(2020, 10, 1)],
  ['2020-11-01T00:00:00.000Z', Date.UTC(2020, 10, 1)],
  ['2026-11-25T09:00:01.5+02:00', Date.UTC(2026, 10, 25, 7, 0, 1, 500)],
  ['2026-11-25 09:00 -0330', Date.UTC(2026, 10, 25, 12, 30)],
  // Times without a zone are in the local one.
  ['2026-11-25', new Date(2026, 10, 25).getTime()],
  ['2026-11-25 09:00', new Date(2026, 10, 25, 9).getTime()],
  ['2026-11-25T09:00:00.123456', new Date(2026, 10, 25, 9, 0, 0, 123).getTime()],
  ['20271304090000', 20_271_304_090_000],
  ['today', new Date(2026, 10, 25).getTime()],
  ['yesterday', new Date(2026, 10, 24).getTime()],
  ['yesterday 17:30', new Date(2026, 10, 24, 17, 30).getTime()],
  ['9:05', new Date(2026, 10, 25, 9, 5).getTime()],
])('%s is a time', (text, expected) => {
  expect(parseMoment(text, now)).toBe(expected)
})

test.each([
  '',
  'soon',
  '15',
  '1 hour',
  '2026-13-25',
  '2026-02-30',
  '2026-11-25T25:00',
  '2026-11-25T09:00+1',
  'yesterday noon',
  '20270104090000',
  '202701040900',
])('%j is not a time', (text) => {
  expect(parseMoment(text, now)).toBeNull()
})

test('at a terminal, the tool prints how it understood a time', () => {
  const told = (terminal: boolean) => {
    const machine = scriptedMachine({ terminal })
    reportMoment(machine, 'from', 'today', new Date(2026, 10, 25).getTime())
    return machine.err()
  }
  expect(told(true)).toMatch(/^--from today is 2026-11-25T00:00:00[+-]\d\d:\d\d\n$/)
  expect(told(false)).toBe('')
})

test('a formatted time can be parsed again', () => {
  for (const at of [now, now + 123, Date.UTC(1999, 11, 31)]) {
    expect(parseMoment(momentText(at), now)).toBe(at)
  }
})
