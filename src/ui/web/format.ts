import { isDate } from '../../base/is-date.ts'

const two = (value: number) => String(value).padStart(2, '0')

/** In the time zone of the browser. */
export function clockTime(at: number, { withMs = false } = {}): string {
  const date = new Date(at)
  const text = `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`
  return withMs ? `${text}.${String(date.getMilliseconds()).padStart(3, '0')}` : text
}

export function day(at: number): string {
  const date = new Date(at)
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`
}

export const dateTime = (at: number | bigint): string =>
  isDate(at) ? `${day(Number(at))} ${clockTime(Number(at), { withMs: true })}` : String(at)

/** Begins with a capital letter. */
export const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`
