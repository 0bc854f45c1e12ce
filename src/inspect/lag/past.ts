/** The past lag of groups. Only Jackdaw's brokers record the offsets from which it is computed. */
import { endOffsetHistories, groupHistories } from '../../client/admin/history.ts'
import { orThrow } from '../../client/result.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { type MemberEvent, memberEvents } from '../groups/churn.ts'
import type { LagSource } from './offsets.ts'
import { type PastPoint, pastLag } from './past-lag.ts'
import type { RecordedOffsets } from './tracker.ts'

/** The brokers record offsets every 5 s, so a finer resolution would show nothing more. */
const stepMsMin = 5000

export type PastOfGroup = {
  readonly group: string
  readonly points: readonly PastPoint[]
  /** The oldest event comes first. */
  readonly events: readonly MemberEvent[]
  readonly recorded: RecordedOffsets
  /** The partitions whose leader couldn't be asked. */
  readonly failures?: readonly (TopicPartition & { readonly error: KafkaError })[]
}

type PastOptions = {
  readonly from: number
  readonly to: number
  readonly pointsMax: number
  /** Those of the groups that are share groups. */
  readonly shareGroupIds: readonly string[]
  readonly includes?: (at: TopicPartition) => boolean
}

/** Throws UNSUPPORTED_VERSION if the coordinator is not a broker of Jackdaw. */
export async function readPastOfGroups(
  { cluster, timeoutMs }: LagSource,
  groupIds: readonly string[],
  { from, to, pointsMax, shareGroupIds, includes = () => true }: PastOptions,
): Promise<PastOfGroup[]> {
  const histories = await groupHistories(cluster, groupIds, {
    since: from,
    timeoutMs,
    shareGroupIds,
  })
  const known = [...histories].map(([group, result]) => {
    const { events, committed } = orThrow(result)
    return { group, events, committed: committed.filter(includes) }
  })
  const partitions = new Map(
    known.flatMap(({ committed }) => committed).map((trail) => [keyOf(trail), trail]),
  )
  const errors = new Map<string, KafkaError>()
  const ends = await endOffsetHistories(cluster, [...partitions.values()], {
    since: from,
    timeoutMs,
    onFailure: (at, error) => errors.set(keyOf(at), error),
  })
  return known.map(({ group, committed, events: history }) => {
    const events = memberEvents(history)
    const recorded = { committed, ends }
    const failures = committed.flatMap(({ topic, partition }) => {
      const error = errors.get(keyOf({ topic, partition }))
      return error === undefined ? [] : { topic, partition, error }
    })
    const starts = committed.flatMap((trail) => {
      const end = ends.get(keyOf(trail))?.points[0]
      return end === undefined ? [] : [Math.max(trail.points[0]!.at, end.at)]
    })
    if (starts.length === 0) return { group, points: [], events, recorded, failures }
    const first = Math.max(from, Math.min(...starts))
    const steps = Math.max(1, Math.min(pointsMax - 1, Math.floor((to - first) / stepMsMin)))
    const points = pastLag(committed, ends, { from: first, to, steps })
    return { group, points, events, recorded, failures }
  })
}
