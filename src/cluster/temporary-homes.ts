/** Recognizes the clusters that end with their owner, such as those of `run` and `drill`. */
import { answeringBrokers, type ClusterHost, isHomeOf } from './brokers.ts'
import { readRecord } from './settings/overrides.ts'
import { searchHomes } from './user-homes.ts'

/** Whether the brokers that a client has reached are those of one of the user's temporary homes. */
export function isTemporaryCluster(
  host: ClusterHost,
  homes: Parameters<typeof searchHomes>[1],
  reached: Parameters<typeof isHomeOf>[2],
): boolean {
  const home = searchHomes(host, homes, (other) => (isHomeOf(host, other, reached) ? other : null))
  return (
    home !== null && answeringBrokers(host, home).some(({ id }) => readRecord(home, id)?.temporary)
  )
}
