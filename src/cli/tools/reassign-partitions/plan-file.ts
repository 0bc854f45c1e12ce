import { repeated } from '../../../base/repeated.ts'
import { keyOf, partitionKey, type TopicPartition } from '../../../client/topic-partition.ts'
import { javaError, notNumber } from '../../../compat/exceptions.ts'
import {
  jsonArray,
  jsonField,
  jsonInteger,
  jsonList,
  jsonObject,
  jsonText,
  notJson,
  tryJson,
} from '../../../compat/java/json.ts'
import { javaSplit } from '../../../compat/java/text.ts'
import type { ToolError } from '../../../compat/tool-error.ts'
import { parseNamedFile, unreadableFile } from '../../connect/settings/file.ts'

export type Target = TopicPartition & {
  readonly replicas: readonly number[]
  /** The log directory of each replica. `any`, or no list at all, lets the broker choose. */
  readonly dirs?: readonly string[]
}

export const commandFailed = (message: string, options?: ErrorOptions): ToolError =>
  javaError('org.apache.kafka.tools.AdminCommandFailedException', message, options)
export const operation = 'org.apache.kafka.tools.AdminOperationException'

/** Reads a JSON file. `parse` is `parseTargets` or `parseTopics`. */
export function readPlan<T>(
  path: string,
  parse: (text: string) => T,
  { onRead }: { onRead?: () => void } = {},
): T {
  return parseNamedFile(path, { parse, onRead, unreadable: () => unreadableFile(path) })
}

/** Parses --reassignment-json-file. `ensureMovable` checks the targets. */
export function parseTargets(text: string): Target[] {
  const root = ensureVersion(text, null)
  const found = root.partitions === undefined ? [] : jsonArray(root.partitions)
  return found.map((each) => {
    const fields = jsonObject(each)
    const topic = jsonText(jsonField(fields, 'topic'))
    const partition = jsonInteger(jsonField(fields, 'partition'))
    const replicas = jsonList(jsonField(fields, 'replicas'), jsonInteger)
    const dirs = fields.log_dirs === undefined ? null : jsonList(fields.log_dirs, jsonText)
    if (dirs === null) return { topic, partition, replicas }
    ensureDirs({ topic, partition, replicas }, dirs)
    return { topic, partition, replicas, dirs }
  })
}

function ensureDirs({ topic, partition, replicas }: Target, dirs: readonly string[]): void {
  if (dirs.length === replicas.length) return
  throw commandFailed(
    `Size of replicas list [${replicas.join(', ')}] is different from size of log dirs list [${dirs.join(', ')}] for partition ${partitionKey(topic, partition)}`,
  )
}

/**
 * `fault` is the message for text that is not JSON. Null stands for the message of Kafka's JSON
 * parser.
 */
function ensureVersion(text: string, fault: string | null) {
  const read = tryJson(text)
  if (!read.ok && fault === null && text.includes('Proposed partition reassignment')) {
    throw javaError(operation, read.fault, {
      sentence: 'this is the whole output of --generate, not a plan',
      hint: 'Keep only its last line, which has the proposed reassignment.',
    })
  }
  if (!read.ok) {
    throw notJson(operation, text === '' ? read.fault : (fault ?? read.fault), read)
  }
  const root = jsonObject(read.value)
  const version = root.version === undefined ? 1 : jsonInteger(root.version)
  if (version !== 1) {
    throw javaError(operation, `Not supported version field value ${version}`)
  }
  return root
}

/** The checks of --execute that need no broker. */
export function ensureMovable(targets: readonly Target[]): void {
  if (targets.length === 0) throw commandFailed('Partition reassignment list cannot be empty')
  if (targets.some(({ replicas }) => replicas.length === 0)) {
    throw commandFailed('Partition replica list cannot be empty')
  }
  const keys = targets.map(keyOf)
  const twice = [...repeated(keys)]
  if (twice.length > 0) {
    throw commandFailed(
      `Partition reassignment contains duplicate topic partitions: ${twice.join(',')}`,
    )
  }
  const faults = targets.flatMap(({ replicas }, index) => {
    const again = [...repeated(replicas)]
    return again.length === 0
      ? []
      : [`${keys[index]} contains multiple entries for ${again.join(',')}`]
  })
  if (faults.length > 0) {
    throw commandFailed(
      `Partition replica lists may not contain duplicate entries: ${faults.join('. ')}`,
    )
  }
}

/** Parses --topics-to-move-json-file. */
export function parseTopics(text: string): string[] {
  const root = ensureVersion(text, 'The input string is not a valid JSON')
  const found = root.topics === undefined ? [] : jsonArray(root.topics)
  const topics = found.map((each) => jsonText(jsonField(jsonObject(each), 'topic')))
  const twice = [...repeated(topics)]
  if (twice.length === 0) return topics
  throw commandFailed(
    `List of topics to reassign contains duplicate entries: [${twice.join(', ')}]`,
  )
}

export function parseBrokers(text: string): number[] {
  const brokers = javaSplit(text, ',').map((each) => {
    if (/^[+-]?\d+$/.test(each)) return Number(each)
    throw notNumber(each)
  })
  const twice = [...repeated(brokers)]
  if (twice.length === 0) return brokers
  throw commandFailed(`Broker list contains duplicate entries: [${twice.join(', ')}]`)
}
