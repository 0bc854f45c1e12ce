/** The client timeline, which only Jackdaw's brokers record and only serve on their unix socket. */
import { describeTimeline } from '../../protocol/apis/describe-timeline.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Cluster } from '../cluster.ts'
import { requestAtAllBrokers } from './at-all-brokers.ts'

export type BrokerTimeline = ResponseOf<typeof describeTimeline> & { readonly brokerId: number }

export type TimelineOptions = {
  /** Only the activities on these topics, and those without a topic. By default, all. */
  readonly topics?: readonly string[] | null
  readonly includeClients?: boolean
  /** Earlier timelines. The new ones then have only the steps and refusals that came after. */
  readonly after?: readonly BrokerTimeline[]
}

export type Timelines = {
  readonly timelines: BrokerTimeline[]
  /** The brokers that are down or didn't respond. */
  readonly silent: number[]
}

/** Null if the cluster has no timeline, or doesn't serve it on this listener. */
export async function describeTimelines(
  cluster: Cluster,
  { topics = null, includeClients = true, after = [] }: TimelineOptions = {},
): Promise<Timelines | null> {
  if ((await cluster.any()).version(describeTimeline) === null) return null
  const ask = (afterSequence: number) => ({ afterSequence, topics, includeClients })
  const responses = await requestAtAllBrokers(cluster, async (connection, brokerId) => {
    const earlier = after.find((timeline) => timeline.brokerId === brokerId)
    const response = await connection.call(describeTimeline, ask(earlier?.sequence ?? 0))
    if (response.errorCode !== 0) return null
    // A broker that has restarted counts from zero again.
    const hasRestarted = earlier !== undefined && earlier.startedAt !== response.startedAt
    return hasRestarted ? connection.call(describeTimeline, ask(0)) : response
  })
  const entries = [...responses]
  return {
    timelines: entries.flatMap(([brokerId, response]) =>
      response ? { ...response, brokerId } : [],
    ),
    silent: entries.flatMap(([brokerId, response]) => (response ? [] : brokerId)),
  }
}
