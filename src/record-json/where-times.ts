/** Orders the ISO 8601 times in records against the value of a `--where` condition. */
import { isCalendarDay, momentForms, parseMoment } from '../base/moment.ts'
import { UserError } from '../base/user-error.ts'

interface Time {
  /** The date and the time of day as they're written, in seconds since 1970-01-01T00:00. */
  readonly clockSeconds: number
  /** All digits after the seconds, without trailing zeros, so that they're ordered as text. */
  readonly fraction: string
  /** How far the zone is ahead of UTC. Null without a zone. */
  readonly zoneSeconds: number | null
}

/** Negative if the text is an earlier time than the condition's. Null if it's no time. */
export type TimeOrder = (text: string) => number | null

/**
 * Null unless `wanted` is a time. A date or time without a zone is compared with the clock time
 * that the record spells. Any other is an instant, against which a time without a zone is local.
 * A plain date is its midnight, in the zone of `wanted` if that spells a date.
 */
export function compileTimeOrder(wanted: string, now: number): TimeOrder | null {
  const other = parseIsoTime(wanted) ?? parseTypedTime(wanted, now)
  if (other === null) return null
  const orderTime = compileOrder(other, other.zoneSeconds !== null)
  const orderDate = /^\d{4}-|^\d{8}T/.test(wanted) ? compileOrder(other, false) : orderTime
  const isDay = isPlainDate(wanted)
  return (text) => {
    if (!isPlainDate(text)) return orderTime(text)
    // Two dates have the order of their text, which is quicker to find.
    if (isDay) return text === wanted ? 0 : text < wanted ? -1 : 1
    return orderDate(`${text}T00:00`)
  }
}

function compileOrder(other: Time, isInstant: boolean): TimeOrder {
  const otherSeconds = isInstant ? toEpochSeconds(other) : other.clockSeconds
  return (text) => {
    const time = parseIsoTime(text)
    if (time === null) return null
    const seconds = isInstant ? toEpochSeconds(time) : time.clockSeconds
    if (seconds !== otherSeconds || time.fraction === other.fraction) return seconds - otherSeconds
    return time.fraction < other.fraction ? -1 : 1
  }
}

const isPlainDate = (text: string): boolean => text.length === 10 && /^\d{4}-\d\d-\d\d$/.test(text)

/** A record has a time, and the condition has something like `2 days ago` or `09:00 UTC`. */
export class UnreadableTime extends UserError {
  override name = 'UnreadableTime'

  constructor(field: string, text: string, wanted: string) {
    super(
      `${field} is a time, such as "${text}", but "${wanted}" can't be read as one\nUse ${momentForms}.`,
    )
  }
}

const timeWord =
  /\b(?:ago|last|next|this|now|noon|midnight|tomorrow|UTC|GMT|(?:to|yester|mon|tues|wednes|thurs|fri|satur|sun)day)\b/i

/** A word alone, as in `$.name>m`, is no sign of a time, and nor are digits in quotes. */
export const mayMeanTime = (wanted: string, isQuoted: boolean): boolean =>
  timeWord.test(wanted) || (!isQuoted && /\d/.test(wanted))

/**
 * Whether `text` is a date or a time whose order as text against `wanted` would mean nothing. It
 * does mean something if `wanted` is the start of such a time, as `2027-01` is.
 */
export function isMisorderedTime(text: string, wanted: string): boolean {
  if (parseIsoTime(isPlainDate(text) ? `${text}T00:00` : text) === null) return false
  const length = Math.min(text.length, wanted.length)
  const toShape = (whole: string) => whole.slice(0, length).replaceAll(/\d/g, '0')
  const lacksMonth = Number(wanted.slice(5, 7)) > 12
  return lacksMonth || toShape(text) !== toShape(wanted)
}

/** Java appends the zone's name in brackets, as in RFC 9557, and Go writes `+0000 UTC`. */
const isoTime =
  /^(\d{4})(?=-\d\d-|\d{4}T)-?(\d\d)-?(\d\d)[T ]([01]\d|2[0-3]):?([0-5]\d)(?::?([0-5]\d|60)(?:[.,](\d+))?)?(?: ?(Z|UTC|([+-])([01]\d|2[0-3])(?::?([0-5]\d))?)(?:\[[^\]]+\]| UTC)?)?$/i

/** `Date.UTC` adds 1900 to a year below 100, and the calendar repeats after this many years. */
const cycle = { years: 400, seconds: 146_097 * 86_400 }

function parseIsoTime(text: string): Time | null {
  const match = isoTime.exec(text)
  if (match === null) return null
  const [, year, month, day, hour, minute, second = 0, fraction = '', zone, sign] = match
  if (!isCalendarDay(+year!, +month!, +day!)) return null
  const ms = Date.UTC(+year! + cycle.years, +month! - 1, +day!, +hour!, +minute!, +second)
  const ahead = (Number(match[10] ?? 0) * 60 + Number(match[11] ?? 0)) * (sign === '-' ? -60 : 60)
  return {
    clockSeconds: ms / 1000 - cycle.seconds,
    fraction: trimZeros(fraction),
    zoneSeconds: zone === undefined ? null : ahead,
  }
}

function parseTypedTime(text: string, now: number): Time | null {
  // Appending a zone only gives a valid time if the text has none.
  const clockMs = /^\d{4}-/.test(text)
    ? (parseMoment(`${text}Z`, now) ?? parseMoment(`${text} 00:00Z`, now))
    : null
  const ms = clockMs ?? parseMoment(text, now)
  if (ms === null) return null
  const clockSeconds = Math.floor(ms / 1000)
  // `parseMoment` keeps only three digits.
  const typed = /:\d\d[.,](\d+)/.exec(text)?.[1]
  const fraction = typed ?? String(Math.floor(ms - clockSeconds * 1000)).padStart(3, '0')
  return { clockSeconds, fraction: trimZeros(fraction), zoneSeconds: clockMs === null ? 0 : null }
}

function trimZeros(digits: string): string {
  let end = digits.length
  while (end > 0 && digits[end - 1] === '0') end--
  return digits.slice(0, end)
}

function toEpochSeconds({ clockSeconds, zoneSeconds }: Time): number {
  if (zoneSeconds !== null) return clockSeconds - zoneSeconds
  const clock = new Date(clockSeconds * 1000)
  const local = new Date(2000, 0, 1, 12)
  local.setFullYear(clock.getUTCFullYear(), clock.getUTCMonth(), clock.getUTCDate())
  return local.setHours(clock.getUTCHours(), clock.getUTCMinutes(), clock.getUTCSeconds()) / 1000
}
