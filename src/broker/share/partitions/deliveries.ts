/** Handles DescribeDeliveries, ForgetGivenUp and AdoptGivenUp. */
import type { adoptGivenUp } from '../../../protocol/apis/adopt-given-up.ts'
import type { describeDeliveries } from '../../../protocol/apis/describe-deliveries.ts'
import type { forgetGivenUp } from '../../../protocol/apis/forget-given-up.ts'
import type { RequestOf, SentResponseOf } from '../../../protocol/schema.ts'
import {
  isAvailable,
  isDone,
  offsetAt,
  type RecordRange,
  recordStates,
} from '../../../shares/partition/share-partition.ts'
import type { Broker } from '../../broker.ts'
import { shareGroupConfig } from '../../groups/share-config.ts'
import type { LedGroup } from './led-group.ts'
import { leaderOf } from './share-leader.ts'

type Response = SentResponseOf<typeof describeDeliveries>

export function answerDeliveries(
  broker: Broker,
  { groupId, rangesMax }: RequestOf<typeof describeDeliveries>,
): Response {
  const { groups, notes } = leaderOf(broker)
  const group = groups.get(groupId)
  const max = Math.max(0, rangesMax)
  const { partitions = [], inFlight = [] } = group === undefined ? {} : ledRecords(broker, group)
  const counts = new Map<string, { topic: string; partition: number; count: bigint }>()
  const givenUp: Response['givenUp'][number][] = []
  for (const note of notes.of(groupId).reverse()) {
    const { topicId, partition, first, last, at, reason, deliveryCount, memberId, clientId } = note
    // The notes of a deleted topic are not those of a new one with its name.
    const topic = broker.image.topicsById.get(topicId)?.name
    if (topic === undefined) continue
    const count = last - first + 1
    const key = `${topicId}-${partition}`
    counts.set(key, { topic, partition, count: (counts.get(key)?.count ?? 0n) + BigInt(count) })
    if (givenUp.length >= max) continue
    const range = { topic, partition, offset: BigInt(first), count }
    givenUp.push({ ...range, deliveryCount, memberId, clientId, timestamp: BigInt(at), reason })
  }
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    now: BigInt(broker.clock.now()),
    deliveryCountMax: shareGroupConfig(broker.settings, groupId).deliveryCountLimit,
    partitions,
    inFlight: inFlight
      .sort((a, b) => b.deliveryCount - a.deliveryCount || Number(a.acquiredAt - b.acquiredAt))
      .slice(0, max),
    givenUp,
    givenUpCounts: [...counts.values()],
    isFull: notes.isFull,
  }
}

const isAcquired = ({ state }: RecordRange) => state === recordStates.acquired
const isReleased = (range: RecordRange) => isAvailable(range) && range.deliveryCount > 0

const countOf = (ranges: readonly RecordRange[]): number =>
  ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0)

function ledRecords({ clock }: Broker, group: LedGroup) {
  const partitions: Response['partitions'][number][] = []
  const inFlight: Response['inFlight'][number][] = []
  // Locks use the monotonic clock.
  const shiftMs = clock.now() - clock.monotonic()
  for (const { state, hosted } of group.partitions.values()) {
    if (state === null) continue
    const { topic, partition } = hosted.log
    const [acquired, released] = [state.ranges.filter(isAcquired), state.ranges.filter(isReleased)]
    partitions.push({
      topic,
      partition,
      startOffset: offsetAt(state, state.start),
      doneCount: countOf(state.ranges.filter(isDone)),
      acquiredCount: countOf(acquired),
      releasedCount: countOf(released),
      isAtLimit: state.end - state.start >= group.config().recordLocksMax,
    })
    for (const range of [...acquired, ...released]) {
      const { first, last, deliveryCount, memberId } = range
      const timeOf = (at: number) => (isAcquired(range) ? BigInt(Math.round(at + shiftMs)) : -1n)
      inFlight.push({
        ...{ topic, partition, offset: offsetAt(state, first), count: last - first + 1 },
        ...{ deliveryCount, memberId, clientId: group.clientIdOf(memberId) },
        acquiredAt: timeOf(range.acquiredAt),
        lockedUntil: timeOf(range.lockedUntil),
      })
    }
  }
  return { partitions, inFlight }
}

export function answerForget(
  broker: Broker,
  { groupId, ranges }: RequestOf<typeof forgetGivenUp>,
): SentResponseOf<typeof forgetGivenUp> {
  const known = ranges.flatMap(({ topic, partition, offset, count }) => {
    const topicId = broker.image.topicsByName.get(topic)?.id
    const first = Number(offset)
    const last = first + count - 1
    const isValid = topicId !== undefined && count > 0 && [first, last].every(Number.isSafeInteger)
    return isValid ? [{ topicId, partition, first, last }] : []
  })
  leaderOf(broker).notes.forget(groupId, known)
  return { throttleTimeMs: 0, errorCode: 0 }
}

export function answerAdopt(
  broker: Broker,
  { notes }: RequestOf<typeof adoptGivenUp>,
): SentResponseOf<typeof adoptGivenUp> {
  leaderOf(broker).notes.adopt(
    notes.map(({ first, last, at, reason, ...note }) => ({
      ...note,
      ...{ first: Number(first), last: Number(last), at: Number(at) },
      reason: reason === 'rejected' ? reason : 'delivery-limit',
    })),
  )
  return { throttleTimeMs: 0, errorCode: 0 }
}
