/** Parses `--to-datetime` and `--by-duration`. */
import { runtimeError } from '../../../compat/exceptions.ts'
import { parseDateTime, parseDuration } from '../../../compat/java/time.ts'
import type { Options } from '../../options/options.ts'
import { isForPerson, isKafkaScript } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import { durationMs } from '../../time/duration.ts'
import { momentOf, reportMoment } from '../../time/moment.ts'

/**
 * Milliseconds since the epoch. For scripts, a time in Kafka's format without a zone is in UTC, as
 * for Kafka's tool. For a person, it is in the time zone of this machine.
 */
export function resetTime(options: Options, machine: Machine): number {
  const option = options.has('to-datetime') ? 'to-datetime' : 'by-duration'
  // If --to-datetime is repeated, Kafka's tool uses the first one.
  const text = options.all(option)[0]!
  const now = machine.clock.now()
  // Kafka's parser drops a zone's minutes if they are out of range.
  const hasInvalidZone = /[+-]\d\d:?[6-9]\d$/.test(text) && !isKafkaScript(machine)
  const readOwnForm = (): number => {
    const time =
      option === 'to-datetime' ? momentOf(text, option, now) : now - durationMs(text, option)
    reportMoment(machine, option, text, time)
    return time
  }
  if (isForPerson(machine) || hasInvalidZone) return readOwnForm()
  try {
    return option === 'to-datetime' ? parseDateTime(text) : now - parseDuration(text)
  } catch (cause) {
    if (!isKafkaScript(machine)) return readOwnForm()
    try {
      if (applies('acceptMoreForms', machine)) return readOwnForm()
    } catch {
      // A script recognizes the failure by Kafka's text.
    }
    throw option === 'to-datetime' ? runtimeError(cause) : cause
  }
}

/** Reads the clock once, so that all groups are reset to the same time. */
export function resetTimeOnce(options: Options, machine: Machine): () => number {
  let time: number | undefined
  return () => {
    time ??= resetTime(options, machine)
    return time
  }
}
