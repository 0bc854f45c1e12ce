/** Finds the options that `startKafka` ignores, which plain JavaScript lets through. */
import { joinWords } from '../base/format.ts'
import { nearest } from '../base/nearest.ts'
import type { KafkaOptions, TopicOptions } from './types.ts'

const clusterOptions: Record<keyof KafkaOptions, true> = {
  brokers: true,
  port: true,
  registryPort: true,
  topics: true,
  config: true,
  secure: true,
}
const topicOptions: Record<keyof TopicOptions, true> = {
  partitions: true,
  replicas: true,
  config: true,
}

export function describeUnknownOptions(options: KafkaOptions): string[] {
  const { topics } = options
  const ofTopics = Array.isArray(topics) ? [] : Object.values(topics ?? {})
  return [
    ...describeUnknown('option', options, clusterOptions),
    ...ofTopics.flatMap((given) => describeUnknown('topic option', given, topicOptions)),
  ]
}

function describeUnknown(kind: string, given: unknown, known: object): string[] {
  if (typeof given !== 'object' || given === null) return []
  const names = Object.keys(known)
  return Object.entries(given)
    .filter(([name, value]) => value !== undefined && !names.includes(name))
    .map(([name]) => {
      const similar = nearest(name, names)
      const hint = similar === null ? `it supports ${joinWords(names)}` : `did you mean ${similar}?`
      return `startKafka ignores the unknown ${kind} ${name}; ${hint}`
    })
}
