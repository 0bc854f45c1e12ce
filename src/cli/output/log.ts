import { logTime } from '../../base/format.ts'
import { exceptionText } from '../../compat/exceptions.ts'
import type { Clock } from '../../host/clock.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { type Audience, isKafkaScript } from '../run/audience.ts'
import { commandName, type Machine } from '../run/machine.ts'
import { printProblem } from './messages.ts'

/** A log event in the format of Kafka's tools, `[%d] %p %m (%c)%n`. */
export function logEvent(
  clock: Clock,
  level: 'WARN' | 'ERROR',
  message: string,
  { logger, error }: { logger: string; error?: unknown },
): string {
  const head = `[${logTime(clock.now())}] ${level} ${message} (${logger})\n`
  return error === undefined ? head : head + exceptionText(error)
}

export type Logging = Audience & Pick<Machine, 'clock'>

/** Prints a log event in a script for Kafka, and a sentence anywhere else. */
export function report(
  machine: Logging,
  level: 'WARN' | 'ERROR',
  message: string,
  about: { logger: string; error?: unknown },
): void {
  const { stderr, clock } = machine
  if (isKafkaScript(machine)) return stderr.write(logEvent(clock, level, message, about))
  const reason = about.error === undefined ? '' : `: ${describeError(about.error)}`
  printProblem(machine, commandName('jackdaw', machine), message + reason)
}

const warnings = new WeakMap<object, Set<string>>()

/** For a warning that each of a command's clients would repeat. */
export function warnOnce(machine: Logging, message: string, logger: string): void {
  const given = warnings.get(machine.stderr) ?? new Set()
  if (!given.has(message)) report(machine, 'WARN', message, { logger })
  warnings.set(machine.stderr, given.add(message))
}

const handlers = 'org.apache.kafka.clients.admin.internals.'

/** An error that Kafka's admin client logs about an unexpected response. */
export function adminEvent(
  clock: Clock,
  message: string,
  { of, clientId = 'adminclient-1' }: { of: string; clientId?: string | undefined },
): string {
  const logger = of.includes('.') ? of : `${handlers}${of}`
  return logEvent(clock, 'ERROR', `[AdminClient clientId=${clientId}] ${message}`, { logger })
}

/**
 * What Kafka's admin client logs if the metadata refuses a topic while it looks for the leaders.
 */
export function adminTopicRefusedEvent(
  clock: Clock,
  topic: string,
  error: 'INVALID_TOPIC_EXCEPTION' | 'TOPIC_AUTHORIZATION_FAILED',
): string {
  const what = error === 'INVALID_TOPIC_EXCEPTION' ? 'invalid topic error' : 'authorization failure'
  const text = `Received ${what} for topic ${topic} in \`Metadata\` response`
  const head = adminEvent(clock, text, { of: 'PartitionLeaderStrategy' })
  return head + exceptionText(new KafkaError(error))
}

/**
 * What Kafka's producers and consumers log about topics that the metadata refuses. An empty text
 * for other errors. `client` is such as `Producer clientId=console-producer`.
 */
export function clientTopicsRefusedEvent(clock: Clock, error: unknown, client: string): string {
  if (!(error instanceof KafkaError)) return ''
  const names = /\[.*\]/s.exec(error.message)?.[0]
  const isInvalid = error.error === 'INVALID_TOPIC_EXCEPTION'
  // Without a cause, a broker has refused to read or write a topic that the user may describe.
  const isHidden = error.error === 'TOPIC_AUTHORIZATION_FAILED' && error.cause !== undefined
  if (names === undefined || !(isInvalid || isHidden)) return ''
  const text = isInvalid
    ? 'Metadata response reported invalid topics'
    : 'Topic authorization failed for topics'
  const logger = 'org.apache.kafka.clients.Metadata'
  return logEvent(clock, 'ERROR', `[${client}] ${text} ${names}`, { logger })
}
