/** The running reassignments, which `topics describe` can do without. */
import { listPartitionReassignments, type Reassignment } from '../../../client/admin/cluster.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { within } from '../../../client/within.ts'
import { pause } from '../../../host/clock.ts'
import { KafkaError } from '../../../protocol/errors.ts'

// Like Kafka's tool, leaves the reassignments out if the broker does not support or allow the
// request.
const ignored = ['UNSUPPORTED_VERSION', 'CLUSTER_AUTHORIZATION_FAILED']

const lateMs = 1500
const pipedWaitMs = 10_000
/** A long answer takes several requests, and the later ones are behind this one. */
const aheadMsMax = 5000
/** With ZooKeeper, the request needs a connection to the controller. */
const roundTripsAllowed = 8

/**
 * Null if the controller doesn't answer in time, which counts from the end of `ahead`, the request
 * before this one. Only a screen can mark what is missing, so other output waits for a failover.
 */
export async function readReassignments(
  cluster: Cluster,
  { ahead, isScreen }: { readonly ahead: Promise<unknown>; readonly isScreen: boolean },
): Promise<Reassignment[] | null> {
  const { outages, settings } = cluster
  if (outages.isWaitingFutile) return null
  const { clock } = settings.host
  // A broker answers in order, so the other requests go first.
  if (outages.isReport) await pause(clock, 0)
  const request = new AbortController()
  const listing = listPartitionReassignments(cluster, null, { signal: request.signal }).catch(
    (error) => {
      if (error instanceof KafkaError && ignored.includes(error.error)) return []
      throw error
    },
  )
  if (!outages.isReport) return listing
  await within(clock, aheadMsMax, Promise.race([ahead, listing]))
  let found = await within(clock, lateMs + roundTripsAllowed * cluster.longestRoundTripMs, listing)
  if (!found.ended && !isScreen) {
    settings.warn("the controller hasn't listed the reassignments yet")
    found = await within(clock, pipedWaitMs, listing)
    if (!found.ended) settings.warn('the reassignments are left out')
  }
  if (found.ended) return found.value
  request.abort()
  return null
}
