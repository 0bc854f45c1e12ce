import { DataError, type JsonForm } from '../../format.ts'
import { expandZone } from '../../time-zone.ts'

interface Time {
  readonly seconds: number
  readonly nanos: number
}

// From the year 1 to the year 9999.
const timestampSeconds = { min: -62_135_596_800n, max: 253_402_300_799n }
// About 10,000 years.
const durationSecondsMax = 315_576_000_000n

/** `2026-12-24T08:00:00.500Z`, with as many groups of three digits as needed. */
export function timestampText(seconds: bigint, nanos: number): string {
  const { min, max } = timestampSeconds
  if (seconds < min || seconds > max || nanos < 0 || nanos > 999_999_999) {
    throw new DataError(`no time has ${seconds} seconds and ${nanos} nanoseconds`)
  }
  const whole = new Date(Number(seconds) * 1000).toISOString().slice(0, 19)
  return `${whole}${fractionText(nanos)}Z`
}

/** `-1.500s`. */
export function durationText(seconds: bigint, nanos: number): string {
  const isNegative = seconds < 0n || nanos < 0
  const size = seconds < 0n ? -seconds : seconds
  const fraction = Math.abs(nanos)
  const hasTwoSigns = (seconds < 0n && nanos > 0) || (seconds > 0n && nanos < 0)
  if (size > durationSecondsMax || fraction > 999_999_999 || hasTwoSigns) {
    throw new DataError(`no duration has ${seconds} seconds and ${nanos} nanoseconds`)
  }
  return `${isNegative ? '-' : ''}${size}${fractionText(fraction)}s`
}

const timestampForms = {
  standard: /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/,
  plain: /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d(?::?\d\d)?)$/,
}

export function parseTimestamp(text: string, form: JsonForm): Time {
  const match = timestampForms[form].exec(text)
  const [, date, timeOfDay, fraction = '', zone = 'Z'] = match ?? []
  const time = `${date}T${timeOfDay}`
  const utc = Date.parse(`${time}Z`)
  // Date.parse turns February 30 into March 2.
  const isReal = !Number.isNaN(utc) && new Date(utc).toISOString().startsWith(time)
  const moment = Date.parse(`${time}${expandZone(zone)}`)
  if (match === null || !isReal || Number.isNaN(moment)) {
    throw new DataError(`expected a time such as 2026-12-24T08:00:00Z, got ${JSON.stringify(text)}`)
  }
  return { seconds: moment / 1000, nanos: Number(fraction.padEnd(9, '0')) }
}

export function parseDuration(text: string): Time {
  const match = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(text)
  if (match === null || BigInt(match[2]!) > durationSecondsMax) {
    throw new DataError(`expected a duration such as 1.5s, got ${JSON.stringify(text)}`)
  }
  const [, minus, seconds, fraction = ''] = match
  const sign = minus === '' ? 1 : -1
  // Protobuf has no -0 in integers.
  return {
    seconds: sign * Number(seconds) || 0,
    nanos: sign * Number(fraction.padEnd(9, '0')) || 0,
  }
}

/** Nothing, or groups of three digits. */
export function fractionText(nanos: number): string {
  if (nanos === 0) return ''
  return `.${String(nanos)
    .padStart(9, '0')
    .replace(/(000){1,2}$/, '')}`
}
