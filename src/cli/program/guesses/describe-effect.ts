/**
 * Says what a suggested command deletes or moves. It goes by the options that the tool would get,
 * so it holds for every row of the tables, and for a corrected typo.
 */
import { joinWords } from '../../../base/format.ts'
import type { Options } from '../../options/options.ts'
import type { Bindings } from './placeholders.ts'

export interface ToolCall {
  readonly tool: string
  readonly options: Options
  /** Whether it runs as a short form, which never takes a name for a pattern. */
  readonly isOwnCommand: boolean
}

/** Null if the command deletes and moves nothing. `piped` fills the JSON that is piped into it. */
export function describeEffect(call: ToolCall, piped: Bindings | undefined): string | null {
  const { tool, options } = call
  if (tool === 'delete-records') return `That deletes ${describeRecords(options, piped)}.`
  if (tool === 'topics')
    return options.has('delete') ? `That deletes ${describeTopics(call)}.` : null
  if (!tool.endsWith('-groups')) return null
  const groups = options.has('all-groups') ? 'all groups' : nameAll('group', options.all('group'))
  const hasInternal =
    options.has('delete-all-internal-topics') || options.has('delete-internal-topic')
  const internal = hasInternal ? ' It also deletes internal topics and their records.' : ''
  if (options.has('delete')) return `That deletes ${groups}, with all committed offsets.${internal}`
  const offsets = `the offsets of ${groups} in ${describeScope(options)}`
  if (options.has('delete-offsets')) return `That deletes ${offsets}.`
  if (!options.has('reset-offsets') || !options.has('execute')) return null
  return `That moves ${offsets} ${describeTarget(options)}.${internal}`
}

const nameAll = (noun: string, names: readonly string[]): string =>
  `the ${noun}${names.length === 1 ? '' : 's'} ${joinWords(names)}`

function describeRecords(options: Options, piped: Bindings | undefined): string {
  if (options.has('topic')) return `all records of ${nameAll('topic', options.all('topic'))}`
  if (piped === undefined)
    return `all records before the offsets in ${joinWords(options.all('offset-json-file'))}`
  const { TOPIC = 'TOPIC', PARTITION = 'PARTITION', N = 'N' } = piped
  return `all records before offset ${N} in partition ${PARTITION} of ${TOPIC}, and keeps the one at ${N}`
}

function describeTopics({ options, isOwnCommand }: ToolCall): string {
  const text = options.all('topic').join(',')
  if (!/^[\w.,-]+$/.test(text)) return `every topic that matches ${text}, with all records`
  const topics = `${nameAll('topic', text.split(','))}, with all records`
  // In Kafka's form, a dot matches any character.
  const mayMatch = text.includes('.') && !isOwnCommand
  return mayMatch ? `${topics}. As a pattern, a name with a dot may match other topics` : topics
}

function describeScope(options: Options): string {
  const places = [...options.all('topic'), ...options.all('input-topic')].map((text) => {
    const [topic, ids] = text.split(':')
    if (ids === undefined) return `the topic ${topic}`
    return `partition${ids.includes(',') ? 's' : ''} ${ids} of ${topic}`
  })
  if (places.length > 0) return joinWords(places)
  return options.has('from-file') ? 'the listed partitions' : 'all topics'
}

const targets = [
  ['to-earliest', 'to the oldest record, so that all records are read again'],
  ['to-latest', 'to the end, so that all unread records are skipped'],
  ['to-offset', 'to offset VALUE'],
  ['to-datetime', 'to the first record at or after the time VALUE'],
  ['by-duration', 'to the first record of the last VALUE'],
  ['shift-by', 'by VALUE'],
  ['from-file', 'to the offsets in VALUE'],
] as const

function describeTarget(options: Options): string {
  const [name, text] = targets.find(([option]) => options.has(option)) ?? []
  return name ? text!.replace('VALUE', () => options.all(name).join()) : 'to where they are'
}
