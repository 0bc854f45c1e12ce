import { succeeds } from '../../base/or-null.ts'
import { int, list, own, parseConfig, table } from '../configs.ts'
import type { ErrorName } from '../errors.ts'
import type { Properties } from './effective.ts'
import { distinct } from './validators.ts'

/** The configurations of a subscription to client metrics (KIP-714). */
export const clientMetricsConfigs = table({
  'interval.ms': int(300_000),
  match: list([], distinct),
  metrics: list([], distinct),
})

const intervalMs = { min: 100, max: 3_600_000 } as const
/** The attributes that select clients. */
const matchable = [
  ...['client_instance_id', 'client_id', 'client_software_name', 'client_software_version'],
  ...['client_source_address', 'client_source_port'],
]

/** Kafka's message for an invalid subscription, or null. */
export function clientMetricsFault(
  given: Properties,
): { error: ErrorName; message: string } | null {
  for (const [name, text] of given) {
    const config = own(clientMetricsConfigs, name)
    if (config === undefined) {
      return {
        error: 'INVALID_REQUEST',
        message: `Unknown client metrics configuration: ${name}`,
      }
    }
    const parsed = parseConfig(config, text)
    if (!parsed.ok) return { error: 'INVALID_CONFIG', message: parsed.message }
    if (name === 'interval.ms') {
      const value = Number(parsed.value)
      if (value < intervalMs.min || value > intervalMs.max) {
        const message = `Invalid value ${text} for interval.ms, interval must be between 100 and 3600000 (1 hour)`
        return { error: 'INVALID_REQUEST', message }
      }
    }
    if (name === 'match') {
      const bad = (parsed.value as string[]).find((pattern) => !isPattern(pattern))
      if (bad !== undefined) {
        return { error: 'INVALID_CONFIG', message: `Illegal client matching pattern: ${bad}` }
      }
    }
  }
  return null
}

/** For example `client_id=app.*`. */
function isPattern(text: string): boolean {
  const [name, regex, ...rest] = text.split('=')
  const isComplete = regex !== undefined && rest.length === 0
  return isComplete && matchable.includes(name!.trim()) && isJavaRegex(regex)
}

/**
 * Whether the regular expression can be read. It is in Java's syntax, so this first removes the
 * quotes, flags, atomic groups and possessive quantifiers that only Java has.
 */
function isJavaRegex(text: string): boolean {
  const common = text
    .replace(/\\Q.*?(\\E|$)/gs, 'q')
    .replace(/\(\?[a-zA-Z]*(-[a-zA-Z]+)?\)/g, '')
    .replace(/\(\?(>|[a-zA-Z]*(-[a-zA-Z]+)?:)/g, '(?:')
    .replace(/([*+?}])\+/g, '$1')
  return succeeds(() => new RegExp(common))
}
