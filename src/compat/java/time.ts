import { isoDuration } from '../../base/duration.ts'
import { javaError } from '../exceptions.ts'
import type { ToolError } from '../tool-error.ts'

// As in SimpleDateFormat, blanks may precede each field and the time zone, but no other character.
const field = '[ \\t]*(\\d+)'
const dateTime = new RegExp(
  `^${field}-${field}-${field}T${field}:${field}:${field}\\.${field}[ \\t]*(?:Z|([+-])(\\d\\d)(?::(\\d\\d))?)`,
)

/** The largest offset from UTC that Java's calendar accepts. */
const zoneHoursMax = { '+': 14, '-': 13 } as const

/**
 * Parses `YYYY-MM-DDThh:mm:ss.sss`, with a time zone or in UTC, into milliseconds since the epoch.
 * Milliseconds are required. Like SimpleDateFormat, it ignores text after the time.
 */
export function parseDateTime(text: string): number {
  const second = text.split('T')[1]
  if (second === undefined || second === '') {
    throw parseError(
      "Error parsing timestamp. It does not contain a 'T' according to ISO8601 format",
    )
  }
  const zoned = /[+\-Z]/.test(second) ? text : `${text}Z`
  const match = dateTime.exec(zoned)
  if (match === null) throw unparsable(zoned)
  const [year, month, day, hour, minute, secondOf, millisecond] = match.slice(1, 8).map(Number)
  const at = new Date(0)
  at.setUTCFullYear(year!, month! - 1, day!)
  at.setUTCHours(hour!, minute!, secondOf!, millisecond!)
  const isSame =
    at.getUTCMonth() === month! - 1 &&
    at.getUTCDate() === day &&
    at.getUTCHours() === hour &&
    at.getUTCMinutes() === minute &&
    at.getUTCSeconds() === secondOf &&
    at.getUTCMilliseconds() === millisecond
  const zone = zoneMinutesOf(match[8], Number(match[9] ?? 0), Number(match[10] ?? 0))
  if (!isSame || zone === null) throw unparsable(zoned)
  return at.getTime() - zone * 60_000
}

/**
 * The offset of a time zone from UTC. If hours and minutes together are invalid, Java tries the
 * hours alone.
 */
function zoneMinutesOf(sign = '+', hours: number, minutes: number): number | null {
  const size = hours * 60 + minutes
  const isZone = minutes < 60 && size <= zoneHoursMax[sign as '+' | '-'] * 60
  if (isZone) return sign === '-' ? -size : size
  return minutes === 0 ? null : zoneMinutesOf(sign, hours, 0)
}

function unparsable(text: string): ToolError {
  return parseError(`Unparseable date: "${text}"`)
}

function parseError(message: string): ToolError {
  return javaError('java.text.ParseException', message)
}

/** Parses an ISO 8601 duration into milliseconds. */
export function parseDuration(text: string): number {
  const ms = isoDuration(text)
  if (ms !== null) return ms
  throw javaError('java.time.format.DateTimeParseException', 'Text cannot be parsed to a Duration')
}
