/** A total over partitions, some of which may be unknown. */
import { timeText } from '../../base/format.ts'

/** A lower bound of 0 says nothing, so it's shown as unknown. */
export type Figure<T extends number | bigint> = {
  readonly value: T
  readonly isLowerBound: boolean
  /** Never set together with `isLowerBound`. */
  readonly isUpperBound?: boolean
}

/** Null stands for an unknown part, which is never negative. */
export function sumFigure(parts: readonly (bigint | null)[]): Figure<bigint> {
  const value = parts.reduce<bigint>((sum, part) => sum + (part ?? 0n), 0n)
  return { value, isLowerBound: parts.includes(null) }
}

export function maxFigure(parts: readonly (number | null)[]): Figure<number> {
  const value = parts.reduce<number>((most, part) => Math.max(most, part ?? 0), 0)
  return { value, isLowerBound: parts.includes(null) }
}

/** Null if nothing is known. */
export const getKnown = <T extends number | bigint>({ value, isLowerBound }: Figure<T>) =>
  isLowerBound && Number(value) === 0 ? null : value

/** For a table: `81`, `81+` or `?`. */
export function formatCell<T>(
  value: T | null,
  isLowerBound: boolean | undefined,
  format: (value: T) => string,
): string {
  if (value === null) return '?'
  return isLowerBound ? `${format(value)}+` : format(value)
}

/** For a table: `≤81` if the true figure may be lower. */
export const markUpperBound = (text: string, isUpperBound: boolean | undefined): string =>
  isUpperBound ? `≤${text}` : text

/** The words before a figure: `at least `, `up to ` or none. */
export const formatBound = ({ isLowerBound, isUpperBound }: Figure<number | bigint>): string =>
  isLowerBound ? 'at least ' : isUpperBound ? 'up to ' : ''

/** `81`, `at least 81`, `up to 81` or `unknown` */
export function formatLag(lag: Figure<bigint>): string {
  if (getKnown(lag) === null) return 'unknown'
  return `${formatBound(lag)}${lag.value}`
}

/** `2m behind`, `up to 2m behind` or `2m behind or more`. Null if unknown. */
export function formatBehind(timeLagMs: Figure<number>): string | null {
  if (getKnown(timeLagMs) === null) return null
  const text = `${timeText(timeLagMs.value)} behind`
  return timeLagMs.isLowerBound ? `${text} or more` : `${formatBound(timeLagMs)}${text}`
}
