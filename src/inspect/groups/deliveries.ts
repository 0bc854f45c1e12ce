/**
 * What happens to the single records of a share group: which are in work, and which were given up.
 * docs/concepts/share-groups.md has the definitions.
 */

import { exactText, plural } from '../../base/format.ts'
import type { BrokerDeliveries } from '../../client/admin/deliveries.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'

/** Records in a row. */
export interface OffsetRange extends TopicPartition {
  readonly offset: bigint
  readonly count: number
}

interface Delivered extends OffsetRange {
  readonly deliveryCount: number
  /** Of the member that has the records, or had them last. */
  readonly memberId: string | null
  readonly clientId: string | null
}

export interface InFlight extends Delivered {
  /** For how long the member has had them. Both are null if they wait for their next delivery. */
  readonly heldMs: number | null
  readonly lockLeftMs: number | null
}

export interface GivenUp extends Delivered {
  readonly at: number
  readonly agoMs: number
  /** `rejected` or `delivery-limit` */
  readonly reason: string
}

export interface DeliveryCounts {
  readonly acquiredCount: number
  readonly releasedCount: number
  readonly givenUpCount: number
}

export interface PartitionDeliveries extends TopicPartition, DeliveryCounts {
  /** The first offset that the group is not done with. Null while no member reads there. */
  readonly start: bigint | null
  /** The number of later offsets that it is done with. */
  readonly doneCount: number
  /** Whether no new records are handed out until the one at `start` is done. */
  readonly isAtLimit: boolean
}

export interface Deliveries extends DeliveryCounts {
  /** False if the brokers do not tell. The counts and lists are empty then. */
  readonly isKnown: boolean
  /** A sentence for each reason why records may be missing here. */
  readonly missing: readonly string[]
  readonly deliveryCountMax: number | null
  readonly partitions: readonly PartitionDeliveries[]
  /** Those that were delivered most often come first, then the oldest. */
  readonly inFlight: readonly InFlight[]
  /** The newest come first. */
  readonly givenUp: readonly GivenUp[]
}

/** The answer of each broker, by group. Null for a broker that does not answer. */
export type DeliveryAnswers = ReadonlyMap<number, ReadonlyMap<string, BrokerDeliveries> | null>

const notTold =
  "These brokers don't report acquired or archived records. Only local Jackdaw brokers do, to clients on the same machine."

/** `own` are the partitions that the group has. Notes on others are from before a deletion. */
export function deliveriesOf(
  group: string,
  answers: DeliveryAnswers,
  own: readonly TopicPartition[],
): Deliveries {
  const told = [...answers.values()].flatMap((each) => each?.get(group) ?? [])
  const silent = [...answers].flatMap(([id, answer]) => (answer === null ? [id] : []))
  const isUntold = told.length === 0 && silent.length < answers.size
  const keys = new Set(own.map(keyOf))
  const live = new Map(told.flatMap(({ partitions }) => partitions).map((at) => [keyOf(at), at]))
  const givenUpCounts = new Map<string, number>()
  for (const at of told.flatMap((each) => each.givenUpCounts)) {
    givenUpCounts.set(keyOf(at), (givenUpCounts.get(keyOf(at)) ?? 0) + Number(at.count))
  }
  const partitions = (told.length === 0 ? [] : own).map(({ topic, partition }) => {
    const key = keyOf({ topic, partition })
    const { startOffset: start, ...counts } = live.get(key) ?? notRead
    return { topic, partition, start, ...counts, givenUpCount: givenUpCounts.get(key) ?? 0 }
  })
  const sum = (name: keyof DeliveryCounts) => partitions.reduce((all, at) => all + at[name], 0)
  return {
    isKnown: told.length > 0,
    missing: isUntold ? [notTold] : missingTexts(silent, told),
    deliveryCountMax: told[0]?.deliveryCountMax ?? null,
    acquiredCount: sum('acquiredCount'),
    releasedCount: sum('releasedCount'),
    givenUpCount: sum('givenUpCount'),
    partitions,
    inFlight: told
      .flatMap(inFlightOf)
      .sort((a, b) => b.deliveryCount - a.deliveryCount || (b.heldMs ?? 0) - (a.heldMs ?? 0)),
    givenUp: told
      .flatMap(givenUpOf)
      .filter((each) => keys.has(keyOf(each)))
      .sort((a, b) => b.at - a.at),
  }
}

const notRead = {
  startOffset: null,
  doneCount: 0,
  acquiredCount: 0,
  releasedCount: 0,
  isAtLimit: false,
}

function missingTexts(silent: readonly number[], told: readonly BrokerDeliveries[]): string[] {
  return [
    ...silent.map((id) => `Broker ${id} is unreachable, so its records aren't listed.`),
    ...(told.some(({ isFull }) => isFull)
      ? ['A broker reached its limit for tracking archived records and dropped the oldest entries.']
      : []),
  ]
}

const inFlightOf = ({ now, inFlight }: BrokerDeliveries): InFlight[] =>
  inFlight.map(({ acquiredAt, lockedUntil, ...range }) => ({
    ...withMember(range),
    heldMs: acquiredAt < 0n ? null : Math.max(0, Number(now - acquiredAt)),
    lockLeftMs: lockedUntil < 0n ? null : Math.max(0, Number(lockedUntil - now)),
  }))

const givenUpOf = ({ now, givenUp }: BrokerDeliveries): GivenUp[] =>
  givenUp.map(({ timestamp, ...range }) => ({
    ...withMember(range),
    at: Number(timestamp),
    agoMs: Math.max(0, Number(now - timestamp)),
  }))

const withMember = <T extends { memberId: string; clientId: string }>(range: T) => ({
  ...range,
  memberId: range.memberId || null,
  clientId: range.clientId || null,
})

/** One entry for each record, and at most `max` of them. The last record of a range comes first. */
export function singleRecords<T extends OffsetRange>(ranges: readonly T[], max: number): T[] {
  const records: T[] = []
  for (const range of ranges) {
    for (let i = range.count - 1; i >= 0 && records.length < max; i--) {
      records.push({ ...range, offset: range.offset + BigInt(i), count: 1 })
    }
  }
  return records
}

export const rangeKey = (range: OffsetRange): string => `${keyOf(range)}@${range.offset}`

/** `17`, or `17-20` */
export const offsetsText = ({ offset, count }: OffsetRange): string =>
  count === 1 ? String(offset) : `${offset}-${offset + BigInt(count - 1)}`

/** Workers often have the same client id, so the beginning of the member id follows it. */
export const workerText = ({ clientId, memberId }: Delivered): string | null =>
  memberId === null ? null : `${clientId ?? ''} ${memberId.slice(0, 4)}`.trim()

export const reasonText = ({ reason }: GivenUp): string =>
  reason === 'delivery-limit' ? 'over the delivery limit' : reason

/** For JSON. Null if the brokers do not tell. */
export function deliveryCounts(deliveries: Deliveries): DeliveryCounts | null {
  const { isKnown, acquiredCount, releasedCount, givenUpCount } = deliveries
  return isKnown ? { acquiredCount, releasedCount, givenUpCount } : null
}

/** Such as `3 in work, 1 to be delivered again, 2 given up`. */
export function countsText({ acquiredCount, releasedCount, givenUpCount }: DeliveryCounts): string {
  return [
    `${exactText(acquiredCount)} acquired`,
    ...(releasedCount > 0 ? [`${exactText(releasedCount)} awaiting redelivery`] : []),
    `${exactText(givenUpCount)} archived`,
  ].join(', ')
}

export interface SentGivenUp {
  readonly sentCount: number
  /** The records that are no longer in their topic. */
  readonly goneCount: number
  /** The records that are still listed as given up, because of an error. */
  readonly leftCount: number
  /** A sentence for each thing that went wrong. */
  readonly problems: readonly string[]
}

export const sameTopicText = (topic: string): string =>
  `These records came from ${topic}. If you send them there, every other group that consumes ${topic} also receives them again.`

/** The sentences that tell a person the result. */
export function sentTexts(to: string, { sentCount, goneCount, leftCount }: SentGivenUp): string[] {
  return [
    `Sent ${plural(sentCount, 'record')} to ${to}.`,
    ...(goneCount > 0
      ? [`Skipped ${plural(goneCount, 'offset')} whose record no longer exists.`]
      : []),
    ...(leftCount > 0 ? [`${plural(leftCount, 'record')} still listed as archived.`] : []),
  ]
}

export interface ForgottenGivenUp {
  readonly forgottenCount: number
  readonly problems: readonly string[]
}

export const forgottenText = ({ forgottenCount }: ForgottenGivenUp): string =>
  `Removed ${plural(forgottenCount, 'record')} from the list of archived records.`

export const countOf = (ranges: readonly OffsetRange[]): number =>
  ranges.reduce((sum, { count }) => sum + count, 0)
