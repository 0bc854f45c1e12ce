import type { NewTopic } from '../client/admin/topics.ts'
import type { KafkaOptions, TopicOptions } from './types.ts'

/** Converts the library's `topics` option for the admin client. */
export const listNewTopics = (topics: NonNullable<KafkaOptions['topics']>): NewTopic[] =>
  Array.isArray(topics)
    ? topics.map((name) => ({ name }))
    : Object.entries(topics).map(([name, options]) => ({ name, ...convertOptions(options) }))

function convertOptions(options: number | TopicOptions) {
  if (typeof options === 'number') return { partitions: options }
  const { partitions, replicas, config = {} } = options
  return {
    ...(partitions === undefined ? {} : { partitions }),
    ...(replicas === undefined ? {} : { replicationFactor: replicas }),
    configs: Object.fromEntries(Object.entries(config).map(([name, value]) => [name, `${value}`])),
  }
}
