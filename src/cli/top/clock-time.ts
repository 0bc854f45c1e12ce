import { isDate } from '../../base/is-date.ts'

const time = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' })

/** The local time of day, `16:04:59`. */
export const clockTime = (at: number): string => time.format(at)

/** Adds the date if it is not today: `16:04:59`, `2026-12-01 16:04:59`. */
export function dayTime(at: number, now: number): string {
  const day = dayOf(new Date(at))
  return day === dayOf(new Date(now)) ? clockTime(at) : `${day} ${clockTime(at)}`
}

/** The same with milliseconds for times of today: `16:04:59.123`. */
export function recordTime(timestamp: number | bigint, now: number): string {
  if (!isDate(timestamp)) return String(timestamp)
  const at = Number(timestamp)
  const text = dayTime(at, now)
  if (text !== clockTime(at)) return text
  return `${text}.${String(new Date(at).getMilliseconds()).padStart(3, '0')}`
}

function dayOf(date: Date): string {
  const two = (value: number) => String(value).padStart(2, '0')
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`
}
