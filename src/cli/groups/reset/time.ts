/** Parses `--to-datetime` and `--by-duration`. */
import { parseMoment } from '../../../base/moment.ts'
import { runtimeError } from '../../../compat/exceptions.ts'
import { parseDateTime, parseDuration } from '../../../compat/java/time.ts'
import type { Options } from '../../options/options.ts'
import { isForPerson, isKafkaScript, isOwnCommand } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import { durationMs } from '../../time/duration.ts'
import { momentOf, reportMoment } from '../../time/moment.ts'

/**
 * Milliseconds since the epoch. In Kafka's tools, a time in Kafka's format without a zone is in UTC,
 * whoever reads the output. Any other time, and any in `groups reset`, is local.
 */
export function resetTime(options: Options, machine: Machine): number {
  const time = parseResetTime(options, machine)
  // A broker reads a negative time as a special value, such as the end of the log.
  return isKafkaScript(machine) ? time : Math.max(0, time)
}

function parseResetTime(options: Options, machine: Machine): number {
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
  // It also ignores whatever follows the time, which a person has probably mistyped.
  const isOwnForm =
    isForPerson(machine) && (option === 'by-duration' || parseMoment(text, now) === null)
  if (isOwnCommand(machine) || isOwnForm || hasInvalidZone) return readOwnForm()
  try {
    if (option === 'by-duration') return now - parseDuration(text)
    const time = parseKafkaTime(text)
    if (isForPerson(machine)) reportMoment(machine, option, text, time)
    return time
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

/** Unlike Kafka's parser, this keeps the minutes of a zone such as `+0530`. */
function parseKafkaTime(text: string): number {
  const time = parseDateTime(text)
  const [, clock, sign, hours, minutes] = /^(.+\.\s*\d+\s*)([+-])(\d\d):?([0-5]\d)/.exec(text) ?? []
  if (clock === undefined) return time
  return parseDateTime(clock) - Number(`${sign}1`) * (+hours! * 60 + +minutes!) * 60_000
}

/** Reads the clock once, so that all groups are reset to the same time. */
export function resetTimeOnce(options: Options, machine: Machine): () => number {
  let time: number | undefined
  return () => {
    time ??= resetTime(options, machine)
    return time
  }
}
