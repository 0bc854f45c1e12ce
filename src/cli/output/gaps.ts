/** How every command reports the parts of an answer that the cluster didn't give. */

import { listSome } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { type Gap, toGap } from '../../client/unavailable.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Machine } from '../run/machine.ts'
import { warnAboutData } from './data-warning.ts'

/** An entry of the `missing` field in JSON output. */
export interface Missing extends Gap {
  readonly topic?: string
  readonly partition?: number
  readonly group?: string
  /** Any other part, such as `configs`. With a topic or group, it's a part of that. */
  readonly part?: string
}

type Subject = Omit<Missing, keyof Gap>

export const toMissing = (subject: Subject, error: KafkaError): Missing => ({
  ...subject,
  ...toGap(error),
})

const namesMax = 8
const linesMax = 10

/** One sentence for each cause, such as `no answer for orders-1, orders-4: broker 2 is down`. */
export function describeMissing(missing: readonly Missing[]): string[] {
  const lines = [...groupBy(missing, describeCause)].map(([cause, alike]) => {
    const first = alike[0]!.message
    const message = alike.every((other) => other.message === first) ? first : cause
    const names = [...new Set(alike.map(formatSubject))]
    return `no answer for ${listSome(names, namesMax)}: ${message}`
  })
  if (lines.length <= linesMax) return lines
  return [...lines.slice(0, linesMax), `and ${lines.length - linesMax} more problems`]
}

/** The message of a partition without a leader names it, so several need a shared sentence. */
function describeCause({ reason, partition, brokers, message }: Missing): string {
  if (reason !== 'leaderless' || partition === undefined || brokers.length === 0) return message
  const ids = [...brokers].sort((a, b) => a - b)
  return `each has no leader, and is waiting for broker ${ids.join(' or ')}`
}

function formatSubject({ topic, partition, group, part }: Missing): string {
  const place = topic === undefined || partition === undefined ? topic : `${topic}-${partition}`
  const owner = place ?? (group === undefined ? undefined : `group ${group}`)
  return [part, owner].filter((text) => text !== undefined).join(' of ')
}

/** Collects what a Kafka tool's answer lacks. A script for Kafka gets Kafka's exception instead. */
export class Gaps {
  readonly missing: Missing[] = []
  readonly isStrict: boolean

  constructor(isStrict: boolean) {
    this.isStrict = isStrict
  }

  /** Returns false in a script for Kafka, and if the cluster isn't to blame for the error. */
  readonly accept = (subject: Subject, error: KafkaError): boolean => {
    const missing = toMissing(subject, error)
    if (this.isStrict || missing.reason === 'failed') return false
    this.missing.push(missing)
    return true
  }

  /** Throws an error that it doesn't accept. */
  add(
    subject: Subject,
    error: unknown,
    toException: (error: unknown) => unknown = (same) => same,
  ): Missing {
    const cause = findKafkaError(error)
    if (cause === null || !this.accept(subject, cause)) throw toException(error)
    return this.missing.at(-1)!
  }
}

export function findKafkaError(error: unknown): KafkaError | null {
  if (error instanceof KafkaError) return error
  return error instanceof Error ? findKafkaError(error.cause) : null
}

/** Names what is missing on stderr, and returns the exit code. */
export function reportMissing(
  machine: Pick<Machine, 'stderr' | 'env'>,
  command: string,
  missing: readonly Missing[],
): number {
  for (const line of describeMissing(missing)) warnAboutData(machine, command, line)
  return missing.length === 0 ? 0 : 1
}
