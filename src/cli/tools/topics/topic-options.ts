import { repeated } from '../../../base/repeated.ts'
import { configError, illegalArgument, javaError, notNumber } from '../../../compat/exceptions.ts'
import { isJavaInteger } from '../../../compat/java/numbers.ts'
import { javaSplit } from '../../../compat/java/text.ts'
import { refused } from '../../../compat/tool-error.ts'
import { compactionLagFault, valuesFault } from '../../../protocol/configs/rules.ts'
import { topicConfigs } from '../../../protocol/configs/topic.ts'
import { configValue } from '../../../protocol/configs.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import type { Options } from '../../options/options.ts'
import { standsInForKafka } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import { bracketList, parseChanges } from '../configs/changes.ts'
import type { TopicsOption } from './declaration.ts'

/** The options of --create and --alter. */
export type TopicRequest = {
  readonly name: string
  readonly partitions: number | undefined
  readonly replicationFactor: number | undefined
  /** The brokers of each partition, beginning with partition 0. */
  readonly assignment: readonly (readonly number[])[] | undefined
  readonly configs: ReadonlyMap<string, string>
}

/**
 * Parses the options in the order of Kafka's tool, so that the same error is reported if there are
 * several.
 */
export function topicRequest(options: Options<TopicsOption>, machine: Machine): TopicRequest {
  const layout = parseLayout(options)
  return { ...layout, configs: readConfigs(options.all('config'), machine) }
}

function readConfigs(texts: readonly string[], machine: Machine): Map<string, string> {
  if (!applies('alterMore', machine)) return parseTopicConfigs(texts)
  try {
    if (standsInForKafka(machine)) return parseTopicConfigs(texts)
  } catch {
    // What Kafka's tool refuses may be a list of pairs.
  }
  return toTopicConfigs(parseConfigLists(texts))
}

export function parseLayout(options: Options<TopicsOption>): Omit<TopicRequest, 'configs'> {
  const name = options.text('topic') ?? ''
  const partitions = options.integer('partitions')
  const replicationFactor = options.integer('replication-factor')
  const assignmentText = options.text('replica-assignment')
  const assignment = assignmentText ? parseAssignment(assignmentText) : []
  return {
    name,
    partitions,
    replicationFactor,
    // An assignment that consists only of commas counts as none.
    assignment: assignment.length > 0 ? assignment : undefined,
  }
}

/** Parses `1:2,2:3`: the partitions are separated by commas, their brokers by colons. */
export function parseAssignment(text: string): number[][] {
  const assignment: number[][] = []
  for (const [partition, part] of javaSplit(text, ',').entries()) {
    const brokers = javaSplit(part, ':').map((each) => brokerId(each.trim()))
    const twice = [...repeated(brokers)]
    if (twice.length > 0) {
      throw javaError(
        'org.apache.kafka.tools.AdminCommandFailedException',
        `Partition replica lists may not contain duplicate entries: ${twice.join(',')}`,
      )
    }
    assignment.push(brokers)
    if (brokers.length !== assignment[0]!.length) {
      throw javaError(
        'org.apache.kafka.tools.AdminOperationException',
        `Partition ${partition} has different replication factor: [${brokers.join(', ')}]`,
      )
    }
  }
  return assignment
}

function brokerId(text: string): number {
  if (isJavaInteger(text)) return Number(text)
  throw notNumber(text)
}

type ConfigPair = readonly [name: string, value: string]

/** Parses `name=value` as Kafka's tool does. */
function parseConfigPair(text: string): ConfigPair {
  const pair = javaSplit(text, /[ \t\n\v\f\r]*=[ \t\n\v\f\r]*/)
  if (pair.length !== 2) {
    throw illegalArgument(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
      `"${text}" is not name=value`,
    )
  }
  return [pair[0]!.trim(), pair[1]!.trim()]
}

/** Parses `a=1,b=[2,3]`. A single value may have commas without the brackets. */
export function parseConfigLists(texts: readonly string[]): ConfigPair[] {
  return texts.flatMap((text) => {
    const pairs = parseChanges(bracketList(text))
    if (pairs.length === 0) throw refused(`--config must be name=value, not "${text}"`)
    return pairs
  })
}

export const parseTopicConfigs = (texts: readonly string[]): Map<string, string> =>
  toTopicConfigs(texts.map(parseConfigPair))

/** Validates the names and values, before any request is sent. */
function toTopicConfigs(pairs: readonly ConfigPair[]): Map<string, string> {
  const configs = new Map(pairs)
  const unknown = javaHashMapOrder([...configs.keys()]).find(
    (name) => !Object.hasOwn(topicConfigs, name),
  )
  if (unknown !== undefined) {
    throw new KafkaError('INVALID_CONFIG', `Unknown topic config name: ${unknown}`)
  }
  ensureValid(configs)
  return configs
}

function ensureValid(configs: ReadonlyMap<string, string>): void {
  const wrong = valuesFault(topicConfigs, configs)
  if (wrong !== null) throw configError(wrong)
  const lag = (name: 'min.compaction.lag.ms' | 'max.compaction.lag.ms') => {
    const text = configs.get(name)
    return text === undefined ? topicConfigs[name].default! : configValue(topicConfigs[name], text)
  }
  const fault = compactionLagFault(lag('min.compaction.lag.ms'), lag('max.compaction.lag.ms'))
  if (fault !== null) throw new KafkaError('INVALID_CONFIG', fault)
}
