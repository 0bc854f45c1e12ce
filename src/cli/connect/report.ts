/** What the reports of `topics`, `groups` and `lag` say about the cluster as a whole. */
import type { Cluster } from '../../client/cluster.ts'
import { checkQuorum } from '../../inspect/check-quorum.ts'

/** Names an outage of the metadata quorum on stderr. A script for Kafka gets no such warning. */
export async function warnOfQuorum(cluster: Cluster, { mustAsk = false } = {}): Promise<void> {
  if (cluster.settings.imitatesKafka) return
  cluster.outages.warnOfQuorum((await checkQuorum(cluster, { mustAsk })).outage)
}

/** Runs a report that shows what it can, and then names such an outage, also if it has failed. */
export async function runReport<T>(cluster: Cluster, report: () => Promise<T>): Promise<T> {
  await cluster.outages.beginReport()
  try {
    return await report()
  } finally {
    await warnOfQuorum(cluster)
  }
}
