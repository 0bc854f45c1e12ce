/** Durations as people write them. */
const units = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 } as const

const part = /(\d+)(?:\.(\d+))?(ms|[smhdw])/g
const parts = new RegExp(`^(?:${part.source})+$`)

/**
 * Milliseconds of `500ms`, `90s`, `2h30m`, `1.5d`, or of ISO 8601's `PT2H30M`. Null for any other
 * text.
 */
export function readDuration(text: string): number | null {
  if (/^[-+]?P/i.test(text)) return isoDuration(text)
  if (!parts.test(text)) return null
  // Multiply the digits first: in floating point, 1.005 × 1000 is less than 1005.
  const sizes = [...text.matchAll(part)].map(([, whole, fraction = '', unit]) => {
    const digits = BigInt(whole + fraction) * BigInt(units[unit as keyof typeof units])
    return Number(`${digits}e-${fraction.length}`)
  })
  return sizes.reduce((sum, each) => sum + each, 0)
}

const iso =
  /^([-+]?)P(?:([-+]?\d+)D)?(?:T(?=[-+\d])(?:([-+]?\d+)H)?(?:([-+]?\d+)M)?(?:([-+]?\d+)(?:[.,](\d{0,9}))?S)?)?$/i

/**
 * Milliseconds of an ISO 8601 duration, such as `P1DT2H`, `PT-1.5S` or `-PT1M`, as
 * java.time.Duration reads it. Null for any other text.
 */
export function isoDuration(text: string): number | null {
  const match = iso.exec(text)
  if (match === null || match.slice(2).every((each) => each === undefined)) return null
  const [sign, days = '0', hours = '0', minutes = '0', seconds = '0', fraction = ''] = match.slice(
    1,
  ) as [string, ...(string | undefined)[]]
  const wholeSeconds =
    ((BigInt(days) * 24n + BigInt(hours)) * 60n + BigInt(minutes)) * 60n + BigInt(seconds)
  const nanos = BigInt(fraction.padEnd(9, '0')) * (seconds.startsWith('-') ? -1n : 1n)
  const ms = (wholeSeconds * 1_000_000_000n + nanos) / 1_000_000n
  return Number(sign === '-' ? -ms : ms)
}

/** Two units at most, for people: `850ms`, `12s`, `3m 20s`, `2d 4h`. */
export function durationText(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)}ms`
  const names = ['d', 'h', 'm', 's'] as const
  const sizes = names.map((name) => units[name])
  let left = Math.round(ms / 1000) * 1000
  const at = sizes.findIndex((size) => left >= size)
  const counted = names.slice(at, at + 2).map((name, i) => {
    const size = sizes[at + i]!
    const count = Math.floor(left / size)
    left -= count * size
    return [name, count] as const
  })
  return counted.flatMap(([name, count]) => (count === 0 ? [] : [`${count}${name}`])).join(' ')
}

/** Converts the `7d` of `retention.ms=7d` to milliseconds. Leaves every other value alone. */
export function expandConfigDuration(name: string, value: string): string {
  const ms = /[.-]ms$/.test(name) && /^\d.*[a-z]$/.test(value) ? readDuration(value) : null
  return ms === null ? value : String(Math.round(ms))
}

/** Converts every duration in a list of configs, such as `retention.ms=1d,segment.ms=2h`. */
export const expandConfigDurations = (pairs: string): string =>
  pairs.replace(
    /(?<=^|,)([\w.]+)=(\w[\w.]*)(?=,|$)/g,
    (_, name, text) => `${name}=${expandConfigDuration(name, text)}`,
  )
