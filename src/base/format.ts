/** Formats numbers, sizes and times for people. */
import { durationText } from './duration.ts'

/** Shown where there is no value. A value that exists but wasn't measured is `?`. */
export const noValue = '-'

const exactMax = 10_000_000
/** Made at the first use: the first format of a process takes 10 ms. */
let short: Intl.NumberFormat | undefined

/**
 * All digits up to ten million, such as `1,234,567`. Larger numbers are rounded, such as `12.3M`.
 */
export function countText(count: number | bigint | null): string {
  if (count === null || count < exactMax) return exactText(count)
  short ??= new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 })
  return short.format(count)
}

/** All digits, in groups of three. */
export const exactText = (count: number | bigint | null): string =>
  count === null ? noValue : count.toLocaleString('en')

/** Writes the whole number in a text such as `≤12000` as `exactText` would. */
export const groupDigits = (text: string): string =>
  text.replace(/\d+/, (digits) => digits.replace(/\B(?=(\d{3})+$)/g, ','))

const byteUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']

/** `512 B`, `1.5 KiB` */
export function bytesText(bytes: number | bigint | null): string {
  if (bytes === null) return noValue
  let value = Number(bytes)
  let unit = 0
  for (; value >= 1024 && unit < byteUnits.length - 1; unit++) value /= 1024
  return `${unit === 0 ? value : value.toFixed(1)} ${byteUnits[unit]}`
}

/** Records per second: `0/s`, `0.5/s`, `1,234/s` */
export function rateText(perSecond: number | null): string {
  if (perSecond === null) return noValue
  if (perSecond >= 10 || perSecond < 0.05) return `${countText(Math.round(perSecond))}/s`
  return `${perSecond.toFixed(1)}/s`
}

export const timeText = (ms: number | null): string => (ms === null ? noValue : durationText(ms))

/**
 * Scales the last `width` values to heights from 0 to 1, for a small line. Null where nothing was
 * measured.
 */
export function heights(
  values: readonly (number | null)[],
  { width, valuesMax }: { width: number; valuesMax: number },
): (number | null)[] {
  const perColumn = Math.ceil(valuesMax / width)
  const columns: (number | null)[] = []
  for (let end = values.length; end > 0 && columns.length < width; end -= perColumn) {
    const known = values.slice(Math.max(0, end - perColumn), end).filter((each) => each !== null)
    columns.unshift(known.length === 0 ? null : known.reduce((a, b) => a + b, 0) / known.length)
  }
  const highest = Math.max(...columns.map((each) => each ?? 0))
  const missing = new Array<null>(width - columns.length).fill(null)
  return [
    ...missing,
    ...columns.map((each) => (each === null ? null : highest === 0 ? 0 : each / highest)),
  ]
}

/** `1 broker`, `3 brokers` */
export const plural = (count: number | bigint, what: string): string =>
  `${exactText(count)} ${what}${Number(count) === 1 ? '' : 's'}`

/** A record count from offsets, which also count transaction markers and compacted records. */
export const formatRecordsMax = (count: bigint): string =>
  `${count === 0n ? '' : 'up to '}${plural(count, 'record')}`

/** Decimal units, for transfers: `512 B`, `1.5 kB` */
export function sizeText(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB']
  let value = bytes
  let unit = 0
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000
    unit++
  }
  return `${unit === 0 ? value.toFixed(0) : value.toFixed(1)} ${units[unit]}`
}

/** For example `2026-01-31 09:05:07,004`, in the local time zone. */
export function logTime(now: number): string {
  const at = new Date(now)
  const two = (value: number) => String(value).padStart(2, '0')
  const date = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`
  const time = `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`
  return `${date} ${time},${String(at.getMilliseconds()).padStart(3, '0')}`
}

/** `a, b and c`. British English has no comma before "and". */
export function joinWords(words: Iterable<string>): string {
  const all = [...words]
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`
}

/** `a, b and 3 more` */
export function joinSome(words: readonly string[], shownMax = 10): string {
  const more = words.length - shownMax
  return joinWords(more > 0 ? [...words.slice(0, shownMax), `${exactText(more)} more`] : words)
}

/** `a, b and 3 more`, but `a, b` if those are all. */
export function listSome(words: readonly string[], shownMax: number): string {
  const more = words.length - shownMax
  return words.slice(0, shownMax).join(', ') + (more > 0 ? ` and ${more} more` : '')
}

/** `broker 1`, `brokers 1, 2 and 3` */
export const nameBrokers = (ids: readonly number[]): string =>
  `${ids.length === 1 ? 'broker' : 'brokers'} ${joinWords(ids.map(String))}`

export const describeLeaderless = (count: number): string =>
  count === 1 ? '1 partition has no leader' : `${count} partitions have no leader`

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)
