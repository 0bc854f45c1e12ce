/** Selects partitions by --topic, --partitions and --topic-partitions. */

import { javaError, notNumber, runtimeError } from '../../../compat/exceptions.ts'
import { isJavaInteger } from '../../../compat/java/numbers.ts'
import { javaSplit } from '../../../compat/java/text.ts'
import type { Options } from '../../options/options.ts'
import { topicPattern } from '../../options/topic-pattern.ts'
import type { GetOffsetsOption } from './declaration.ts'

export type PartitionFilter = {
  /** Whether the filter can match any partition of the topic. */
  topic(name: string): boolean
  partition(topic: string, partition: number): boolean
}

/** The tool prints the message of this exception without its class. */
export const terseException = 'org.apache.kafka.tools.TerseException'

export function partitionFilter(options: Options<GetOffsetsOption>): PartitionFilter {
  const rules = options.text('topic-partitions')
  if (rules !== undefined) return anyOf(javaSplit(rules, ',').map(parseRule))
  const pattern = options.text('topic')
  const isTopic = pattern === undefined ? () => true : topicPattern(pattern).matches
  const numbers = parsePartitions(options.text('partitions') ?? '')
  return {
    topic: isTopic,
    partition: (topic, partition) =>
      isTopic(topic) && (numbers.size === 0 || numbers.has(partition)),
  }
}

function anyOf(filters: readonly PartitionFilter[]): PartitionFilter {
  return {
    topic: (name) => filters.some((each) => each.topic(name)),
    partition: (topic, partition) => filters.some((each) => each.partition(topic, partition)),
  }
}

function parsePartitions(text: string): ReadonlySet<number> {
  const numbers = javaSplit(text, ',').filter((each) => each !== '')
  if (!numbers.every(isJavaInteger)) {
    throw javaError(
      terseException,
      `--partitions expects a comma separated list of numeric partition ids, but received: ${text}`,
    )
  }
  return new Set(numbers.map(Number))
}

const rule = /^([^:,]*)(?::(?:([0-9]*)|(?:([0-9]*)-([0-9]*))))?$/

/**
 * Parses `orders:1`, `orders:0-3`, `orders:5-`, `orders:-3` or `orders`. The upper bound is
 * exclusive.
 */
export function parseRule(text: string): PartitionFilter {
  const match = rule.exec(text)
  if (match === null) {
    throw runtimeError(javaError(terseException, `Invalid rule specification: ${text}`))
  }
  const [, topic = '', single = '', first = '', end = ''] = match
  const isTopic = topic === '' ? () => true : topicPattern(topic).matches
  const lowest = single === '' ? parseBound(first, 0) : parseBound(single, 0)
  const above = single === '' ? parseBound(end, Number.MAX_SAFE_INTEGER) : lowest + 1
  return {
    topic: isTopic,
    partition: (name, partition) => isTopic(name) && partition >= lowest && partition < above,
  }
}

function parseBound(digits: string, otherwise: number): number {
  if (digits === '') return otherwise
  if (isJavaInteger(digits)) return Number(digits)
  throw notNumber(digits)
}
