/** What the reports of `topics`, `groups` and `lag` say about the cluster as a whole. */
import type { Cluster } from '../../client/cluster.ts'
import { checkQuorum, needsEarlyCheck } from '../../inspect/check-quorum.ts'

/** Names an outage of the metadata quorum on stderr, and returns whether there is one. */
export async function warnOfQuorum(cluster: Cluster, { mustAsk = false } = {}): Promise<boolean> {
  if (cluster.settings.imitatesKafka) return false
  const { outage } = await checkQuorum(cluster, { mustAsk })
  cluster.outages.warnOfQuorum(outage)
  return outage !== null
}

/** Runs a report that shows what it can, and then names such an outage, also if it has failed. */
export async function runReport<T>(cluster: Cluster, report: () => Promise<T>): Promise<T> {
  await cluster.outages.beginReport()
  const running = report()
  let hasWarned = false
  try {
    hasWarned = (await needsEarlyCheck(cluster, running)) && (await warnOfQuorum(cluster))
    return await running
  } finally {
    if (!hasWarned) await warnOfQuorum(cluster)
  }
}
