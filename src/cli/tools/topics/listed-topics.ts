/** The names and patterns that the verbs of `jackdaw topics` take. A legal name is never a pattern. */
import { describeMissingNames, formatSuggestion } from '../../../base/missing-name.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { code } from '../../../protocol/errors.ts'
import { topicNameFault } from '../../../protocol/names.ts'
import { explainNoMatch } from '../../options/topic-pattern.ts'
import { listTopicNames } from './shared.ts'

export interface Selection {
  readonly topics: string[]
  /** Whether some of the topics only match a pattern. */
  readonly hasMatches: boolean
}

/** The pattern in which each name of the list only matches itself. */
export const escapeNames = (list: string): string =>
  splitList(list)
    .map((item) => (isName(item) ? item.replaceAll('.', '\\.') : item))
    .join(',')

/**
 * Looks up every name before any is deleted. Fails if an item of the list is denied, or if it finds
 * no topic and `mayBeMissing` isn't set.
 */
export async function findListedTopics(
  cluster: Cluster,
  list: string,
  mayBeMissing: boolean,
  match: (names: readonly string[], pattern: string) => string[],
): Promise<Selection> {
  const items = splitList(list)
  const hint = items.length > 1 ? 'Nothing was deleted.' : null
  const { existing, denied } = await lookUp(cluster, items.filter(isName))
  const rest = items.filter((item) => !existing.includes(item))
  const known = rest.length === 0 ? [] : await listTopicNames(cluster)
  if (denied !== undefined) {
    const sentence = `you may not describe a topic named ${denied}${formatSuggestion(denied, known)}`
    throw new ToolError(sentence, { hint })
  }
  const matches = rest.map((item) => (isName(item) ? [] : match(known, item)))
  const missing = rest.filter((_, index) => matches[index]!.length === 0)
  if (missing.length > 0 && !mayBeMissing) {
    const pattern = missing.find((item) => !isName(item))
    const sentence =
      pattern === undefined
        ? describeMissingNames('topic', missing, known)
        : explainNoMatch(pattern)
    throw new ToolError(sentence, { hint })
  }
  const topics = [...new Set([...existing, ...matches.flat()])].sort()
  return { topics, hasMatches: topics.length > existing.length }
}

const isName = (item: string): boolean => topicNameFault(item) === null

/** A comma inside brackets, as in `(a,b)-log`, belongs to a pattern. */
function splitList(list: string): string[] {
  const items: string[] = []
  for (const piece of list.split(',').map((text) => text.trim())) {
    const last = items.at(-1) ?? ''
    if (last.split(/[([]/).length > last.split(/[)\]]/).length)
      items.push(`${items.pop()},${piece}`)
    else if (piece !== '') items.push(piece)
  }
  return items.length === 0 ? [list] : [...new Set(items)]
}

/** A list of all topics leaves out the denied ones, so this asks for each name. */
async function lookUp(
  cluster: Cluster,
  names: readonly string[],
): Promise<{ existing: string[]; denied: string | undefined }> {
  const topics = names.length === 0 ? [] : (await cluster.metadata(names)).topics
  const errors = new Map(topics.map(({ name, errorCode }) => [name, errorCode]))
  const unknown = code('UNKNOWN_TOPIC_OR_PARTITION')
  const refused = code('TOPIC_AUTHORIZATION_FAILED')
  return {
    existing: names.filter((name) => ![unknown, refused].includes(errors.get(name) ?? unknown)),
    denied: names.find((name) => errors.get(name) === refused),
  }
}
