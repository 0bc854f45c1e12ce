/** Builds times and durations from fields, and compares the parsers with those fields. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { isoDuration, readDuration } from '../../src/base/duration.ts'
import { parseMoment } from '../../src/base/moment.ts'

const settings = { seed: 1, numRuns: 3000 }
const pad = (number: number, size = 2) => String(number).padStart(size, '0')
/** Mostly in range, and often at an edge or beyond it. */
const field = (min: number, max: number) =>
  fc.oneof(
    { weight: 6, arbitrary: fc.integer({ min, max }) },
    { weight: 2, arbitrary: fc.constantFrom(0, min, max, max + 1, 99) },
  )

test('a time is accepted exactly if each of its fields is in range', () => {
  const fields = fc.record({
    year: fc.constantFrom(1, 26, 1900, 1970, 2000, 2024, 2026, 9999),
    month: field(1, 12),
    day: fc.oneof(field(1, 31), field(28, 31)),
    hour: field(0, 23),
    minute: field(0, 59),
    second: field(0, 59),
    ms: fc.nat(999),
    zone: fc.option(fc.tuple(fc.constantFrom('+', '-'), field(0, 23), field(0, 59))),
  })
  const verdicts = { accepted: 0, refused: 0 }
  const property = fc.property(fields, ({ year, month, day, hour, minute, second, ms, zone }) => {
    const local = `${pad(year, 4)}-${pad(month)}-${pad(day)}T${pad(hour)}:${pad(minute)}:${pad(second)}.${pad(ms, 3)}`
    const text = zone === null ? local : `${local}${zone[0]}${pad(zone[1])}:${pad(zone[2])}`
    // Date accepts February 30 and 24:00, but prints them as another day.
    const exists = new Date(`${local}Z`).toJSON() === `${local}Z` && !Number.isNaN(Date.parse(text))
    verdicts[exists ? 'accepted' : 'refused']++
    expect(parseMoment(text, 0), text).toBe(exists ? Date.parse(text) : null)
  })
  fc.assert(property, settings)
  expect(Math.min(verdicts.accepted, verdicts.refused)).toBeGreaterThan(500)
})

test('a duration with a fraction has exactly its milliseconds', () => {
  const check = (ms: number) => {
    const thousandths = `${Math.floor(ms / 1000)}.${pad(ms % 1000, 3)}`
    expect(isoDuration(`PT${thousandths}S`)).toBe(ms)
    expect(isoDuration(`PT1M-${thousandths}S`)).toBe(60_000 - ms)
    expect(readDuration(`${thousandths}s`)).toBe(ms)
    expect(readDuration(`${thousandths}h`)).toBe(ms * 3600)
  }
  fc.assert(fc.property(fc.nat(100_000), check), settings)
})

// The results are those of Java 17's Duration.toMillis.
test.each([
  ['PT1.36S', 1360],
  ['PT0.0019S', 1],
  ['PT-0.0019S', -1],
  ['-PT0.0019S', -1],
  ['PT1M-0.0019S', 59_998],
])('%s is %i ms', (text, ms) => {
  expect(isoDuration(text)).toBe(ms)
})
