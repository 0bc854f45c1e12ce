import { describeMissingName, formatSuggestion } from '../../base/missing-name.ts'
import { listNamedOrAll, type TopicListing } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { mayHideNames } from '../../inspect/hidden.ts'
import { code } from '../../protocol/errors.ts'

/** The topics that `--topic` could match. A dot is a wildcard, so it needs the whole list. */
export const listCandidates = (cluster: Cluster, pattern = ''): Promise<TopicListing[]> =>
  listNamedOrAll(cluster, /^[\w-]+(,[\w-]+)*$/.test(pattern) ? pattern.split(',') : [])

/** A list leaves out what the user may not describe. Only a request by name is denied. */
export async function explainUnlisted(
  cluster: Cluster,
  name: string,
  known: readonly string[],
): Promise<string> {
  if (mayHideNames(cluster) && !cluster.settings.imitatesKafka) {
    const { topics } = await cluster.metadata([name])
    if (topics[0]?.errorCode === code('TOPIC_AUTHORIZATION_FAILED'))
      return `you may not describe a topic named ${name}${formatSuggestion(name, known)}`
  }
  return describeMissingName('topic', name, known)
}
