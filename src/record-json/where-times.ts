/**
 * Orders the ISO 8601 dates and times in records against the value of a `--where` condition. A time
 * without a zone is local, on either side.
 */
import { memoizeLast } from '../base/memoize-last.ts'
import { isCalendarDay, momentText, parseMoment } from '../base/moment.ts'
import { type Comparison, listComparisons, tryParseExpression } from './where-syntax.ts'

interface Time {
  /** A month or a day stands for its first moment. */
  readonly unit: 'month' | 'day' | 'time'
  /** The date and the time of day as they're written, in seconds since 1970-01-01T00:00. */
  readonly clockSeconds: number
  /** All digits after the seconds, without trailing zeros, so that they're ordered as text. */
  readonly fraction: string
  /** How far the zone is ahead of UTC. Null without a zone. */
  readonly zoneSeconds: number | null
}

/** The value of a condition. */
interface WantedTime extends Time {
  readonly epochSeconds: number
  /** False for an age or an epoch, which has neither a clock time nor a zone of its own. */
  readonly hasClock: boolean
}

/** Null unless the text is a time, in ISO 8601 or as `--from` takes it. */
export function parseWantedTime(text: string, now: number): WantedTime | null {
  const iso = parseIsoTime(text)
  if (iso !== null && iso.unit !== 'month') {
    const { clockSeconds, zoneSeconds } = iso
    const epochSeconds =
      zoneSeconds === null ? readAsLocal(clockSeconds) : clockSeconds - zoneSeconds
    return { ...iso, epochSeconds, hasClock: true }
  }
  const ms = parseMoment(text, now)
  if (ms === null) return null
  // Appending a zone only gives a valid time if the text has a clock time without one.
  const zoneless = text.replace(/(?<=:\d\d(?:[.,]\d+)?)\s*(?:Z|[+-][\d:]+)$/i, '')
  const clockMs = parseMoment(`${zoneless}Z`, now) ?? parseMoment(`${zoneless} 00:00Z`, now)
  const epochSeconds = Math.floor(ms / 1000)
  const clockSeconds = Math.floor((clockMs ?? ms) / 1000)
  // `parseMoment` keeps only three digits.
  const typed = /:\d\d[.,](\d+)/.exec(text)?.[1]
  return {
    unit: clockMs !== null && !text.includes(':') ? 'day' : 'time',
    clockSeconds,
    fraction: trimZeros(typed ?? String(Math.floor(ms - epochSeconds * 1000)).padStart(3, '0')),
    zoneSeconds: clockMs !== null && zoneless === text ? null : clockSeconds - epochSeconds,
    epochSeconds,
    hasClock: clockMs !== null,
  }
}

export interface TimeContext {
  readonly now: number
  /** Gets a sentence if a field's time was read as local, and would be another instant in UTC. */
  readonly onLocalTime?: ((notice: string) => void) | undefined
}

/**
 * Null unless the comparison's value is a time. The result is negative if the text is an earlier
 * time, and null if it's no time.
 */
export function compileTimeOrder(
  { field, wanted }: Pick<Comparison, 'field' | 'wanted'>,
  { now, onLocalTime }: TimeContext,
): ((text: string) => number | null) | null {
  const other = parseWantedTime(wanted, now)
  if (other === null) return null
  // A user who spells out a date without a zone probably uses the field's zone, whichever it is.
  let notify = other.zoneSeconds === null && /^\d{4}/.test(wanted) ? undefined : onLocalTime
  const findLocalMinute = memoizeLast(readAsLocal)
  return (text) => {
    const time = parseIsoTime(text)
    if (time === null) return null
    const { unit, clockSeconds, zoneSeconds, fraction } = time
    // Two clock times keep their order in the hour that summer time skips or repeats, and a plain
    // date takes the condition's zone.
    const isByClock =
      zoneSeconds === null && other.hasClock && (other.zoneSeconds === null || unit !== 'time')
    let ahead = zoneSeconds ?? 0
    if (zoneSeconds === null && (!isByClock || notify !== undefined)) {
      const minute = Math.floor(clockSeconds / 60) * 60
      ahead = minute - findLocalMinute(minute)
      if (notify !== undefined && ahead !== 0 && unit === 'time') {
        notify(describeLocalTime(field, text, clockSeconds - ahead))
        notify = undefined
      }
    }
    const seconds = isByClock
      ? clockSeconds - other.clockSeconds
      : clockSeconds - ahead - other.epochSeconds
    if (seconds !== 0 || fraction === other.fraction) return seconds
    return fraction < other.fraction ? -1 : 1
  }
}

function describeLocalTime(field: string, text: string, epochSeconds: number): string {
  const zone = momentText(epochSeconds * 1000).slice(-6)
  return `${field} has no time zone, so "${text}" was read as local time (UTC${zone}); if such times are in UTC, set TZ=UTC`
}

/** Whether the local time zone may matter to the condition. Digits alone are usually a number. */
export function mentionsTime(condition: string): boolean {
  const expression = tryParseExpression(condition)
  return (expression === null ? [] : listComparisons(expression)).some(
    ({ operator = '~', wanted }) =>
      !operator.endsWith('~') &&
      /\D/.test(wanted) &&
      (parseWantedTime(wanted, 0) ?? completeTime(wanted)) !== null,
  )
}

/** The comparisons that cover a day such as `2027-01-04` or `today`. Null for any other value. */
export function coverDay(field: string, wanted: string, now: number): string | null {
  const day = parseWantedTime(wanted, now)
  if (day?.unit !== 'day') return null
  const spell = (seconds: number) => new Date(seconds * 1000).toISOString().slice(0, 10)
  return `${field}>=${spell(day.clockSeconds)} and ${field}<${spell(day.clockSeconds + daySeconds)}`
}

/** Whether a field's text is a time that can't be a plain date in another spelling. */
export function hasTimeOfDay(text: string): boolean {
  const time = parseIsoTime(text)
  return time !== null && (time.zoneSeconds !== null || time.clockSeconds % daySeconds !== 0)
}

const timeWord =
  /\b(?:ago|last|next|this|now|noon|midnight|tomorrow|UTC|GMT|(?:to|yester|mon|tues|wednes|thurs|fri|satur|sun)day)\b/i

/** A word alone, as in `$.name>m`, is no sign of a time, and nor are digits in quotes. */
export const mayMeanTime = (wanted: string, isQuoted: boolean): boolean =>
  timeWord.test(wanted) || (!isQuoted && /\d/.test(wanted))

const toShape = (text: string): string => text.replaceAll(/\d/g, '0')

/** Whether the shorter text has its digits and its other characters where the longer one has. */
export function beginsAlike(one: string, other: string): boolean {
  const length = Math.min(one.length, other.length)
  return toShape(one.slice(0, length)) === toShape(other.slice(0, length))
}

/** An ISO time with the digits that a local clock shows for it. Its zone is left as it is. */
export function toLocalDigits(text: string): string {
  const { clockSeconds, zoneSeconds } = parseIsoTime(text)!
  if (zoneSeconds === null) return text
  const epochMs = (clockSeconds - zoneSeconds) * 1000
  const localMs = epochMs - new Date(epochMs).getTimezoneOffset() * 60_000
  if (localMs === clockSeconds * 1000) return text
  const local = new Date(localMs).toISOString()
  // A placeholder such as 9999-12-31T23:59Z may leave the years with four digits.
  if (!/^\d/.test(local)) return text
  const digits = local.slice(0, 16).replaceAll(/\D/g, '')
  let at = 0
  return text.replaceAll(/\d/g, (digit) => digits[at++] ?? digit)
}

const earliestTimes = ['0000-01-01T00:00:00.000', '0000-01-01 00:00:00.000', '00000101T000000']

/** The first time that begins with this text, such as `2027-01`. Null if none has its shape. */
export function completeTime(start: string): string | null {
  const earliest = earliestTimes.find((time) => toShape(time).startsWith(toShape(start)))
  if (earliest === undefined || !/^\d{4}(?:-(?!1[3-9]|[2-9]\d)|\d{4}T)/.test(start)) return null
  return start + earliest.slice(start.length)
}

/** Java appends the zone's name in brackets, as in RFC 9557, and Go writes `+0000 UTC`. */
const isoTime =
  /^\d{4}(?=-\d\d(-|$)|\d{4}[Tt])-?(0[1-9]|1[0-2])(-?\d\d([Tt ]([01]\d|2[0-3]):?[0-5]\d(:?([0-5]\d|60)([.,]\d+)?)?( ?([Zz]|UTC|utc|[+-]([01]\d|2[0-3])(:?[0-5]\d)?)(\[[^\]]+\]| UTC| utc)?)?)?)?$/

const daySeconds = 86_400
/** `Date.UTC` adds 1900 to a year below 100, and the calendar repeats after this many years. */
const cycle = { years: 400, seconds: 146_097 * daySeconds }

/** `date` is such as 20270104. Neighbouring records mostly share it, and `Date.UTC` is slow. */
const findMidnight = memoizeLast((date: number): number | null => {
  const [year, month, day] = [Math.floor(date / 10_000), Math.floor(date / 100) % 100, date % 100]
  if (!isCalendarDay(year, month, day)) return null
  return Date.UTC(year + cycle.years, month - 1, day) / 1000 - cycle.seconds
})

/** The comparisons of a condition, and their steps, read the same value one after the other. */
export const parseIsoTime = memoizeLast((text: string): Time | null => {
  if (!isoTime.test(text)) return null
  const reader = new DigitReader(text)
  const year = reader.readPair() * 100 + reader.readPair()
  const month = reader.readPair('-')
  const unit = text.length === 7 ? 'month' : text.length === 10 ? 'day' : 'time'
  const day = unit === 'month' ? 1 : reader.readPair('-')
  const midnight = findMidnight(year * 10_000 + month * 100 + day)
  if (midnight === null) return null
  if (unit !== 'time') return { unit, clockSeconds: midnight, fraction: '', zoneSeconds: null }
  const hour = reader.readPair('Tt ')
  const clockSeconds = midnight + hour * 3600 + reader.readPair(':') * 60 + reader.readPair(':')
  const fraction = trimZeros(reader.readDigits('.,'))
  reader.skip(' ')
  if (reader.isAtEnd) return { unit, clockSeconds, fraction, zoneSeconds: null }
  const sign = reader.skip('-') ? -1 : 1
  const minutes = reader.readPair('+') * 60 + reader.readPair(':')
  return { unit, clockSeconds, fraction, zoneSeconds: sign * minutes * 60 }
})

/** Reads a text whose syntax has been checked. Capturing its parts would take twice as long. */
class DigitReader {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#text.length
  }

  /** Skips the next character if it's one of these. */
  skip(characters: string): boolean {
    const isThere = !this.isAtEnd && characters.includes(this.#text[this.#at]!)
    if (isThere) this.#at++
    return isThere
  }

  /** Two digits after an optional separator. 0 if the text has none here. */
  readPair(separators = ''): number {
    this.skip(separators)
    if (!this.#isAtDigit) return 0
    return (this.#text.charCodeAt(this.#at++) - 48) * 10 + this.#text.charCodeAt(this.#at++) - 48
  }

  readDigits(separators: string): string {
    this.skip(separators)
    const start = this.#at
    while (this.#isAtDigit) this.#at++
    return this.#text.slice(start, this.#at)
  }

  get #isAtDigit(): boolean {
    const code = this.isAtEnd ? 0 : this.#text.charCodeAt(this.#at)
    return code >= 48 && code <= 57
  }
}

function trimZeros(digits: string): string {
  let end = digits.length
  while (end > 0 && digits[end - 1] === '0') end--
  return digits.slice(0, end)
}

/** The seconds since the epoch at which a local clock shows this time. */
function readAsLocal(clockSeconds: number): number {
  const clock = new Date(clockSeconds * 1000)
  const local = new Date(2000, 0, 1, 12)
  local.setFullYear(clock.getUTCFullYear(), clock.getUTCMonth(), clock.getUTCDate())
  return local.setHours(clock.getUTCHours(), clock.getUTCMinutes(), clock.getUTCSeconds()) / 1000
}
