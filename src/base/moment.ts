/** Times as people write them. */
import { readDuration } from './duration.ts'

/** What `parseMoment` reads, for messages. */
export const momentForms =
  'a time (2026-11-25T09:00, yesterday, 09:00), how long ago it is (15m, 2h30m, 1d), or milliseconds since the epoch'

const day = /^(today|yesterday)(?:[ T](.+))?$/
const date = /^(\d{4})-(\d\d?)-(\d\d?)(?:[ T](.+))?$/
const clockTime =
  /^(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?\s*(?:(Z)|([+-])(\d\d)(?::?(\d\d))?)?$/i
const seconds = /^\d{9,11}$/
const milliseconds = /^\d{12,15}$/

/**
 * Milliseconds since the epoch, or null if the text is not a time. It may be
 *
 *   2026-11-25, 2026-11-25 09:00, 2026-11-25T09:00:01.5+02:00   ISO 8601, local without a zone
 *   now, today, yesterday, yesterday 09:00, 09:00
 *   15m, 2h30m, 1d, 1d ago                                      before now, see `readDuration`
 *   1764056400, 1764056400000                                   (milli)seconds since the epoch
 */
export function parseMoment(text: string, now: number): number | null {
  if (text === 'now') return now
  const ago = readDuration(text.replace(/^-(?=\d)/, '').replace(/ ago$/, ''))
  if (ago !== null) return now - ago
  if (milliseconds.test(text)) return spellsDate(text) ? null : Number(text)
  if (seconds.test(text)) return Number(text) * 1000
  const today = new Date(now)
  const [, named, timeOfDay] = day.exec(text) ?? (clockTime.test(text) ? ['', 'today', text] : [])
  if (named !== undefined) {
    const back = named === 'yesterday' ? 1 : 0
    return momentOn(today.getFullYear(), today.getMonth(), today.getDate() - back, timeOfDay)
  }
  const [, year, month, dayOfMonth, time] = date.exec(text) ?? []
  if (year === undefined) return null
  return isCalendarDay(+year, +month!, +dayOfMonth!)
    ? momentOn(+year, +month! - 1, +dayOfMonth!, time)
    : null
}

const packedDate = /^(\d{4}(?=\d{10})|20\d\d)(\d\d)(\d\d)(?:[01]\d|2[0-3])(?:[0-5]\d){1,2}$/

/** As milliseconds, `20270104090000` would be in the year 2612, and `202701040900` in 1976. */
export function spellsDate(digits: string): boolean {
  const [, year, month, dayOfMonth] = packedDate.exec(digits) ?? []
  return year !== undefined && isCalendarDay(+year, +month!, +dayOfMonth!)
}

const monthLengths = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]

/** `Date` would turn February 30 into March 2, and month 0 into December. January is 1. */
export function isCalendarDay(year: number, month: number, dayOfMonth: number): boolean {
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0)
  const length = month === 2 && isLeapYear ? 29 : (monthLengths[month - 1] ?? 0)
  return dayOfMonth >= 1 && dayOfMonth <= length
}

function momentOn(year: number, month: number, dayOfMonth: number, time = '00:00'): number | null {
  const match = clockTime.exec(time)
  if (match === null) return null
  const [, hour, minute, second = '0', fraction = '', utc, sign] = match
  const [zoneHours, zoneMinutes] = [Number(match[7] ?? 0), Number(match[8] ?? 0)]
  if (+hour! > 23 || +minute! > 59 || +second > 59 || zoneHours > 23 || zoneMinutes > 59)
    return null
  const ms = Number(fraction.padEnd(3, '0').slice(0, 3))
  // The constructor and `Date.UTC` would add 1900 to a year below 100.
  const moment = new Date(2000, 0, 1, 12)
  if (utc === undefined && sign === undefined) {
    moment.setFullYear(year, month, dayOfMonth)
    return moment.setHours(+hour!, +minute!, +second, ms)
  }
  const ahead = (zoneHours * 60 + zoneMinutes) * (sign === '-' ? -1 : 1)
  moment.setUTCFullYear(year, month, dayOfMonth)
  return moment.setUTCHours(+hour!, +minute! - ahead, +second, ms)
}

/** `2026-11-25T09:00:00+01:00`, in this machine's zone; milliseconds only where there are some. */
export function momentText(at: number): string {
  const ahead = -new Date(at).getTimezoneOffset()
  const two = (value: number) => String(Math.floor(value)).padStart(2, '0')
  const zone = `${ahead < 0 ? '-' : '+'}${two(Math.abs(ahead) / 60)}:${two(Math.abs(ahead) % 60)}`
  const local = new Date(at + ahead * 60_000).toISOString()
  return `${local.replace(/(\.000)?Z$/, '')}${zone}`
}
