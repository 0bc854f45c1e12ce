/** The units in which the name of a config may end. */
import { readDuration } from '../../base/duration.ts'

export interface Unit {
  readonly dimension: 'time' | 'size'
  /** In milliseconds or bytes. NaN if it has no fixed size. */
  readonly size: number
  /** Its letter in a duration such as `30d`. */
  readonly symbol?: string
}

const time = (symbol: string): Unit => ({
  dimension: 'time',
  size: readDuration(`1${symbol}`)!,
  symbol,
})
/** Kafka's sizes are powers of two. */
const size = (power: number): Unit => ({ dimension: 'size', size: 1024 ** power })

/** A lone `m` is more likely a typo of `ms` than minutes. */
const units: readonly (readonly [words: RegExp, unit: Unit])[] = [
  [/^(ms|msecs?|millis|millisec(ond)?s?)$/, time('ms')],
  [/^(s|sec(ond)?s?)$/, time('s')],
  [/^min(ute)?s?$/, time('m')],
  [/^(h|hs|hrs?|hours?)$/, time('h')],
  [/^(d|ds|days?)$/, time('d')],
  [/^(w|ws|wks?|weeks?)$/, time('w')],
  [/^(ns|us|nanos|micros|mos?|months?|y|ys|yrs?|years?)$/, { dimension: 'time', size: NaN }],
  [/^(b|bytes?)$/, size(0)],
  [/^(ki?bs?|k(ilo)?bytes?)$/, size(1)],
  [/^(mi?bs?|m(ega)?bytes?)$/, size(2)],
  [/^(gi?bs?|g(iga)?bytes?)$/, size(3)],
  [/^(ti?bs?|t(era)?bytes?)$/, size(4)],
]

export const findUnit = (word: string): Unit | null =>
  units.find(([words]) => words.test(word))?.[1] ?? null

/**
 * The same amount as a whole `number` of another unit, and as a `duration` if that unit is
 * milliseconds. Null if there is no such number.
 */
export function convert(
  text: string,
  from: Unit,
  to: Unit,
): { number: string; duration?: string } | null {
  // No limit, and zero, are the same in every unit.
  if (text === '-1' || text === '0') return { number: text }
  const isNumber = /^\d+(\.\d+)?$/.test(text)
  // A duration such as `30d` has a unit of its own.
  const duration = isNumber ? from.symbol && text + from.symbol : /^\d/.test(text) && text
  const amount =
    from.dimension === 'time'
      ? readDuration(duration || '')
      : isNumber
        ? Number(text) * from.size
        : null
  if (amount === null || !Number.isSafeInteger(amount / to.size)) return null
  return { number: String(amount / to.size), ...(duration && to.symbol === 'ms' && { duration }) }
}
