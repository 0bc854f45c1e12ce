import { listNamedOrAll, type TopicListing } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'

/** The topics that `--topic` could match. A dot is a wildcard, so it needs the whole list. */
export const listCandidates = (cluster: Cluster, pattern = ''): Promise<TopicListing[]> =>
  listNamedOrAll(cluster, /^[\w-]+(,[\w-]+)*$/.test(pattern) ? pattern.split(',') : [])
