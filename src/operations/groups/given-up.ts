/** Sends a share group's archived records to a topic, or removes them from the brokers' lists. */

import { groupBy } from '../../base/group-by.ts'
import { forgetGivenUpRecords } from '../../client/admin/deliveries.ts'
import type { Cluster } from '../../client/cluster.ts'
import { comparePartitions, keyOf } from '../../client/topic-partition.ts'
import {
  countOf,
  type ForgottenGivenUp,
  type OffsetRange,
  type SentGivenUp,
  sameTopicText,
} from '../../inspect/groups/deliveries.ts'
import { readDeliveries } from '../../inspect/groups/read-deliveries.ts'
import {
  findShownTopics,
  listShownTopics,
  type ShownTopic,
} from '../../inspect/messages/existing-topic.ts'
import type { Positions } from '../../inspect/messages/types.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { ensureWritable } from '../messages/produce.ts'
import { findMissingKey, refuseMissingKey } from '../messages/required-keys.ts'
import { resendMessages } from '../messages/resend.ts'
import { ResentTombstones } from '../messages/resent-tombstones.ts'
import { ensureNotTruncated, pinOffset, type ShownOffset } from '../shown-offsets.ts'

/** The number of records that are read, sent and forgotten at once. */
const portionMax = 5000

/** The records that a question was about. Those that are archived later are left alone. */
export interface GivenUpChoice {
  readonly group: string
  readonly ranges: readonly OffsetRange[]
  /** The topics of the ranges. */
  readonly topics: readonly ShownTopic[]
  /** Where the last range of each partition ends. A script has seen none. */
  readonly ends: readonly ShownOffset[] | undefined
  /** A sentence for each reason why records may be missing. */
  readonly missing: readonly string[]
}

/**
 * Those of `ranges` that are still archived, or all archived records. They are in the order of the
 * logs, each record once. Throws if the brokers keep no notes.
 */
export async function chooseGivenUp(
  cluster: Cluster,
  { group, ranges: wanted }: { readonly group: string; readonly ranges?: readonly OffsetRange[] },
): Promise<GivenUpChoice> {
  const { isKnown, missing, givenUp } = await readDeliveries(cluster, group)
  if (!isKnown) throw new KafkaError('UNSUPPORTED_VERSION', missing.join(' '))
  const all = joined(givenUp)
  const ranges = wanted === undefined ? all : common(all, joined(wanted))
  const names = [...new Set(ranges.map(({ topic }) => topic))]
  if (names.length > 0) await cluster.metadata(names)
  const lastRanges = new Map(ranges.map((range) => [keyOf(range), range]))
  const ends = [...lastRanges.values()].map((range) => pinOffset(cluster, range, endOf(range)))
  return { group, ranges, topics: listShownTopics(cluster, names), ends, missing }
}

/** What is left of a choice. */
async function confirmChoice(cluster: Cluster, choice: GivenUpChoice): Promise<GivenUpChoice> {
  await findShownTopics(cluster, choice.topics)
  await ensureNotTruncated(cluster, choice.ends ?? [])
  return chooseGivenUp(cluster, choice)
}

export interface SendGivenUpRequest extends GivenUpChoice {
  readonly to: string
  /** The ID that `to` had when the form showed it. */
  readonly toId?: string | undefined
  /** Whether records may go to the topic in which they are. */
  readonly allowsSameTopic?: boolean
}

/**
 * Copies the records with their keys, values and headers. Then the brokers forget them, so that the
 * next call does not send them again. Stops at the first error.
 */
export async function sendGivenUp(
  cluster: Cluster,
  { to, toId, allowsSameTopic = false, ...choice }: SendGivenUpRequest,
): Promise<SentGivenUp> {
  if (to === '') throw new KafkaError('INVALID_REQUEST', 'specify the topic to send the records to')
  if (toId !== undefined) await findShownTopics(cluster, [{ topic: to, topicId: toId }])
  const { ranges, missing } = await confirmChoice(cluster, choice)
  if (!allowsSameTopic && ranges.some(({ topic }) => topic === to)) {
    throw new KafkaError('INVALID_REQUEST', sameTopicText(to))
  }
  await ensureWritable(cluster, { topic: to })
  const shared = new ResentTombstones(to)
  // Each portion is checked before it's sent, but by then the earlier ones have been.
  const keyProblem = await findMissingKey(cluster, portionsOf(ranges), to, shared.note.bind(shared))
  if (keyProblem !== null) throw refuseMissingKey(keyProblem)
  await shared.lookUp(cluster)
  const problems = new Set(missing)
  let [sentCount, goneCount, leftCount] = [0, 0, countOf(ranges)]
  try {
    for (const { topic, records } of portionsOf(ranges)) {
      const result = await resendMessages(
        cluster,
        { topic, records, to: { topic: to } },
        { shared },
      )
      sentCount += result.sent.reduce((sum, { count }) => sum + count, 0)
      for (const text of [...result.problems, result.error ?? []].flat()) problems.add(text)
      // The result does not say which records got no answer. A copy too many is the smaller harm.
      if (result.uncertain > 0 || result.withoutTarget > 0) break
      const left = new Set(result.left?.records.map(placeKey))
      const settled = records.filter((each) => !left.has(placeKey(each)))
      const forgotten = joined(settled.map((each) => ({ topic, ...each, count: 1 })))
      for (const text of await forget(cluster, choice.group, forgotten)) problems.add(text)
      goneCount += result.missing
      leftCount -= settled.length
      if (result.error !== null) break
    }
  } catch (error) {
    if (!(error instanceof KafkaError) || sentCount === 0) throw error
    problems.add(error.message)
  }
  return {
    sentCount,
    goneCount,
    leftCount,
    problems: [...problems, ...(await shared.listProblems())],
  }
}

/** Removes records from the list of given-up ones. They stay in their topic. */
export async function forgetGivenUp(
  cluster: Cluster,
  choice: GivenUpChoice,
): Promise<ForgottenGivenUp> {
  const { ranges, missing } = await confirmChoice(cluster, choice)
  const problems = [...missing, ...(await forget(cluster, choice.group, ranges))]
  return { forgottenCount: countOf(ranges), problems }
}

async function forget(
  cluster: Cluster,
  groupId: string,
  ranges: readonly OffsetRange[],
): Promise<string[]> {
  const silent = await forgetGivenUpRecords(cluster, { groupId, ranges })
  return silent.map((id) => `Broker ${id} may list some of these records again when it comes back.`)
}

const placeKey = ({ partition, offset }: Positions[number]) => `${partition}:${offset}`

const endOf = ({ offset, count }: OffsetRange): bigint => offset + BigInt(count)

/** Sorts the ranges, and joins those that overlap or touch. */
export function joined(ranges: readonly OffsetRange[]): OffsetRange[] {
  const result: OffsetRange[] = []
  const inOrder = [...ranges].sort((a, b) => comparePartitions(a, b) || Number(a.offset - b.offset))
  for (const { topic, partition, offset, count } of inOrder) {
    const range = { topic, partition, offset, count }
    const last = result.at(-1)
    if (last === undefined || keyOf(last) !== keyOf(range) || endOf(last) < offset) {
      result.push(range)
    } else if (endOf(range) > endOf(last)) {
      result[result.length - 1] = { ...last, count: Number(endOf(range) - last.offset) }
    }
  }
  return result
}

/** The records that are in both lists, which must be `joined`. */
export function common(all: readonly OffsetRange[], wanted: readonly OffsetRange[]): OffsetRange[] {
  const result: OffsetRange[] = []
  for (let [left, right] = [0, 0]; left < all.length && right < wanted.length; ) {
    const [one, other] = [all[left]!, wanted[right]!]
    const order = comparePartitions(one, other)
    const offset = one.offset > other.offset ? one.offset : other.offset
    const endsFirst = endOf(one) < endOf(other)
    const end = endOf(endsFirst ? one : other)
    if (order === 0 && end > offset) result.push({ ...one, offset, count: Number(end - offset) })
    if (order === 0 ? endsFirst : order < 0) left++
    else right++
  }
  return result
}

/** The records of the ranges, in portions of one topic each. */
export function* portionsOf(
  ranges: readonly OffsetRange[],
): Iterable<{ topic: string; records: Positions }> {
  for (const [topic, own] of groupBy(ranges, (range) => range.topic)) {
    let records: Positions[number][] = []
    for (const { partition, offset, count } of own) {
      for (let i = 0; i < count; i++) {
        if (records.push({ partition, offset: offset + BigInt(i) }) < portionMax) continue
        yield { topic, records }
        records = []
      }
    }
    if (records.length > 0) yield { topic, records }
  }
}
