import { repeated } from '../../../base/repeated.ts'
import { type ElectionType, electionTypes } from '../../../client/admin/elect-leaders.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { exceptionOf, javaError, runtimeError } from '../../../compat/exceptions.ts'
import {
  jsonArray,
  jsonField,
  jsonInteger,
  jsonObject,
  jsonText,
  notJson,
  tryJson,
} from '../../../compat/java/json.ts'
import { parseNamedFile, unreadableFile } from '../../connect/settings/file.ts'
import type { Options } from '../../options/options.ts'
import type { LeaderElectionOption } from './declaration.ts'

export type ElectionRequest = {
  readonly type: ElectionType
  /** Null stands for all partitions. */
  readonly partitions: readonly TopicPartition[] | null
}

const commandFailed = (message: string) =>
  javaError('org.apache.kafka.tools.AdminCommandFailedException', message)
const operation = 'org.apache.kafka.tools.AdminOperationException'
const wrong = (message: string) => javaError(operation, message)

const places = ['topic', 'all-topic-partitions', 'path-to-json-file'] as const

export function ensureComplete(
  options: Options<LeaderElectionOption>,
  { needsServer }: { needsServer: boolean },
): void {
  const missing = [
    ...(needsServer ? ['bootstrap-server'] : []),
    ...(options.has('election-type') ? [] : ['election-type']),
  ]
  ensureNone(missing)
  if (places.filter((name) => options.has(name)).length !== 1) {
    throw commandFailed(
      `One and only one of the following options is required: ${places.join(', ')}`,
    )
  }
  if (options.has('topic')) ensureNone(options.has('partition') ? [] : ['partition'])
  else if (options.has('partition')) {
    throw commandFailed('Option partition is only allowed if topic is used')
  }
}

function ensureNone(missing: readonly string[]): void {
  if (missing.length > 0) throw commandFailed(`Missing required option(s): ${missing.join(', ')}`)
}

export function electionRequest(options: Options<LeaderElectionOption>): ElectionRequest {
  const type = typeOf(options.text('election-type')!)
  const file = options.text('path-to-json-file')
  if (file !== undefined) return { type, partitions: partitionsOf(file) }
  const topic = options.text('topic')
  if (topic === undefined) return { type, partitions: null }
  return { type, partitions: [{ topic, partition: options.integer('partition')! }] }
}

function typeOf(text: string): ElectionType {
  const name = text.toUpperCase()
  if (Object.hasOwn(electionTypes, name)) return name as ElectionType
  throw javaError(
    'joptsimple.OptionArgumentConversionException',
    `Cannot parse argument '${text}' of option election-type`,
  )
}

// Kafka's tool wraps a JSON error in another exception.
function partitionsOf(path: string): TopicPartition[] {
  const unreadable = () => runtimeError(unreadableFile(path))
  try {
    return parseNamedFile(path, { parse: parsePartitions, unreadable })
  } catch (error) {
    throw exceptionOf(error).startsWith('com.fasterxml.') ? runtimeError(error) : error
  }
}

export function parsePartitions(text: string): TopicPartition[] {
  const json = tryJson(text)
  if (!json.ok) throw notJson(operation, 'Replica election data is empty', json)
  const { partitions } = jsonObject(json.value)
  if (partitions === undefined) throw wrong('Replica election data is missing "partitions" field')
  const found = jsonArray(partitions).map((each) => {
    const fields = jsonObject(each)
    return {
      topic: jsonText(jsonField(fields, 'topic')),
      partition: jsonInteger(jsonField(fields, 'partition')),
    }
  })
  const keys = found.map(keyOf)
  const twice = repeated(keys)
  if (twice.size > 0) {
    throw wrong(`Replica election data contains duplicate partitions: [${[...twice].join(', ')}]`)
  }
  return found
}
