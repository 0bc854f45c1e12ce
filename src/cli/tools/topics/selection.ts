import { listNamedOrAll } from '../../../client/admin/topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { findShownTopics, listShownTopics } from '../../../inspect/messages/existing-topic.ts'
import { explainUnlisted, listCandidates } from '../../connect/topic-candidates.ts'
import { explainNoMatch, topicPattern } from '../../options/topic-pattern.ts'
import { confirm } from '../../output/confirm.ts'
import type { Run } from '../../run/admin-tool.ts'
import { isKafkaScript } from '../../run/audience.ts'
import { follows } from '../../run/own-command-rules.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { TopicsOption } from './declaration.ts'
import { escapeNames, findListedTopics, type Selection } from './listed-topics.ts'

type Lookup = Pick<Run<TopicsOption>, 'options' | 'cluster' | 'machine'>

export async function findTopics({ options, cluster, machine }: Lookup): Promise<string[]> {
  const text = options.text('topic')
  const candidates = await listCandidates(cluster, text)
  const pattern =
    text !== undefined && follows('takeNamesLiterally', machine) ? escapeNames(text) : text
  return matchingTopics(
    candidates.map(({ name }) => name),
    { pattern, excludeInternal: options.has('exclude-internal') },
  )
}

export async function findTopicsOrFail(run: Lookup): Promise<string[]> {
  const { options, cluster } = run
  const found = await findTopics(run)
  const pattern = options.text('topic') ?? ''
  if (found.length > 0 || options.has('if-exists') || pattern === '') return found
  const known = [...cluster.cache.topics.values()].flatMap(({ name, error }) =>
    error === 'UNKNOWN_TOPIC_OR_PARTITION' ? [] : name,
  )
  const sentence = /^[\w.-]+$/.test(pattern)
    ? await explainUnlisted(cluster, pattern, known)
    : explainNoMatch(pattern)
  throw illegalArgument(`Topic '${pattern}' does not exist as expected`, sentence)
}

const words = {
  alter: { question: 'Alter', nothing: 'nothing was altered' },
  delete: { question: 'Delete', nothing: 'nothing was deleted' },
} as const

interface Chosen {
  readonly names: string[]
  /** The IDs that the topics had when a person was asked about them. Empty without a question. */
  readonly topicIds: ReadonlyMap<string, string>
}

/**
 * The topics that a command alters or deletes. A person is asked if only a pattern matches them, or
 * if a coordinator would lose its state.
 */
export async function chooseTopicsToChange(
  action: keyof typeof words,
  run: Run<TopicsOption>,
): Promise<Chosen> {
  const { options, cluster, machine, presentation } = run
  const text = options.text('topic') ?? ''
  const { topics: found, hasMatches } = await selectTopics(action, text, run)
  const unasked = { names: found, topicIds: new Map() }
  if (found.length === 0) return unasked
  const them = found.length === 1 ? 'it' : 'them'
  const matches = `"${text}" matches ${listed(found)}`
  const isDoubtful = hasMatches && applies('confirmPattern', machine) && !options.has('yes')
  const asksAboutPattern = isDoubtful && applies('confirmChange', machine)
  if (asksAboutPattern) machine.stderr.write(`${matches}\n`)
  else if (isDoubtful && applies('refusePattern', machine))
    throw new ToolError(matches, { hint: `Add --yes to ${action} ${them}.` })
  const losses = listLosses(action, found, run)
  for (const loss of losses) presentation.warn(loss)
  const asksAboutLoss =
    losses.length > 0 && !options.has('yes') && applies('confirmInternalTopic', machine)
  if (!asksAboutPattern && !asksAboutLoss) return unasked
  const { question, nothing } = words[action]
  const shown = listShownTopics(cluster, found)
  if (!(await confirm(machine, `${question} ${them}?`))) throw new ToolError(nothing)
  await findShownTopics(cluster, shown)
  return { names: found, topicIds: new Map(shown.map(({ topic, topicId }) => [topic, topicId])) }
}

async function selectTopics(
  action: keyof typeof words,
  text: string,
  run: Run<TopicsOption>,
): Promise<Selection> {
  const { options, cluster, machine } = run
  if (action === 'delete' && follows('requireEveryName', machine)) {
    const excludeInternal = options.has('exclude-internal')
    return findListedTopics(cluster, text, options.has('if-exists'), (names, pattern) =>
      matchingTopics(names, { pattern, excludeInternal }),
    )
  }
  const named = applies('confirmPattern', machine) ? await findNamedTopics(cluster, text) : null
  return { topics: named ?? (await findTopicsOrFail(run)), hasMatches: named === null }
}

/** For a person, `app.log` is the name of an existing topic, and doesn't also match `app-log`. */
async function findNamedTopics(cluster: Cluster, text: string): Promise<string[] | null> {
  const existing = await listNamedOrAll(cluster, text.split(','))
  return namedTopics(
    existing.map(({ name }) => name),
    text,
  )
}

/** A coordinator finds its state by a hash of the ID, modulo the number of partitions. */
function listLosses(
  action: keyof typeof words,
  names: readonly string[],
  { options, machine }: Run<TopicsOption>,
): string[] {
  if (isKafkaScript(machine) || (action === 'alter' && !options.has('partitions'))) return []
  return [...internalContents]
    .filter(([name]) => names.includes(name))
    .map(([name, contents]) =>
      action === 'delete'
        ? `deleting ${name} loses all ${contents}`
        : `adding partitions to ${name} can lose all ${contents}, because the brokers then look for them in other partitions`,
    )
}

const shownMax = 20

function listed(names: readonly string[]): string {
  const count = names.length === 1 ? 'one topic' : `${names.length} topics`
  const rest = names.length > shownMax ? [`and ${names.length - shownMax} more`] : []
  return `${count}: ${[...names.slice(0, shownMax), ...rest].join(', ')}`
}

const internalContents = new Map([
  ['__consumer_offsets', 'groups and their committed offsets'],
  ['__transaction_state', 'transactional IDs and their open transactions'],
  ['__share_group_state', 'offsets and acknowledgements of share groups'],
])

export const internalTopics = new Set(internalContents.keys())

/** The existing topics that match `--topic`, sorted. Without a pattern, all topics. */
export function matchingTopics(
  names: readonly string[],
  { pattern, excludeInternal }: { pattern: string | undefined; excludeInternal: boolean },
): string[] {
  const visible = names.filter((name) => !(excludeInternal && internalTopics.has(name))).sort()
  if (pattern === undefined) return visible
  const { matches } = topicPattern(pattern)
  return visible.filter(matches)
}

/** The topics in a list with commas. Null if one of them does not exist. */
export function namedTopics(names: readonly string[], text: string): string[] | null {
  const wanted = new Set(text.split(',').map((each) => each.trim()))
  return [...wanted].every((each) => names.includes(each)) ? [...wanted].sort() : null
}
