/** Times as a terminal shows them, in the local time zone. */
import { logTime } from './format.ts'
import { isDate } from './is-date.ts'

/** The time of day, `16:04:59`. */
export const clockTime = (at: number): string => splitTime(at).time

/** Adds the date if it is not today: `16:04:59`, `2026-12-01 16:04:59`. */
export function dayTime(at: number, now: number): string {
  const { day, time } = splitTime(at)
  return day === splitTime(now).day ? time : `${day} ${time}`
}

/** The same with milliseconds for times of today: `16:04:59.123`. */
export function recordTime(timestamp: number | bigint, now: number): string {
  if (!isDate(timestamp)) return String(timestamp)
  const { day, time, ms } = splitTime(Number(timestamp))
  return day === splitTime(now).day ? `${time}.${ms}` : `${day} ${time}`
}

function splitTime(at: number): { day: string; time: string; ms: string } {
  const [day = '', time = '', ms = ''] = logTime(at).split(/[ ,]/)
  return { day, time, ms }
}
