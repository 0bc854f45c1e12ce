/** The columns of the tables in the terminal and on the page. */

import { compareNames } from '../../base/compare-names.ts'
import { bytesText, countText, exactText, noValue, rateText, timeText } from '../../base/format.ts'
import { listCopying, listOutOfSync } from '../findings/partitions.ts'
import {
  type GivenUp,
  type InFlight,
  offsetsText,
  reasonText,
  workerText,
} from '../groups/deliveries.ts'
import { formatCell, markUpperBound } from '../lag/figure.ts'
import type {
  BrokerView,
  GroupPartitionView,
  GroupSummary,
  GroupView,
  MemberView,
  PartitionView,
  TopicView,
} from '../types.ts'

export type Tone = 'plain' | 'good' | 'warning' | 'bad' | 'dim'

export interface Column<Row> {
  readonly title: string
  /** What `top` and the web UI show instead of the title. */
  readonly heading?: string
  /** One sentence for people who do not know Kafka. */
  readonly help: string
  readonly text: (row: Row) => string
  /** The value by which rows are sorted. Null means "none", and comes last. */
  readonly value: (row: Row) => string | number | bigint | null
  /** Whether the value wasn't measured, or only in part. It may be the worst, so it comes first. */
  readonly isUnknown?: (row: Row) => boolean
  /** Whether the row is of little interest, and follows the others. */
  readonly isMinor?: (row: Row) => boolean
  /** Whether the value is a quantity. It is aligned to the right, and the largest comes first. */
  readonly isNumber?: boolean
  /** Whether the number is an id. The smallest comes first. */
  readonly isId?: boolean
  readonly tone?: (row: Row) => Tone
  /** Draws these values as a small line instead of the text. */
  readonly line?: (row: Row) => readonly (number | null)[]
  /** Draws a value from 0 to 1 as a bar instead of the text. */
  readonly share?: (row: Row) => number
  /**
   * If there is not enough room, the columns with the highest rank are left out first. Rank 0 is
   * always shown.
   */
  readonly rank: number
}

/** A column with a number that is shown as text. */
const number = <Row>(
  title: string,
  value: (row: Row) => number | bigint | null,
  more: Pick<Column<Row>, 'help' | 'rank'> & Partial<Column<Row>>,
): Column<Row> => ({ title, value, text: (row) => countText(value(row)), isNumber: true, ...more })

const text = <Row>(
  title: string,
  value: (row: Row) => string | null,
  more: Pick<Column<Row>, 'help' | 'rank'> & Partial<Column<Row>>,
): Column<Row> => ({ title, value, text: (row) => value(row) ?? noValue, ...more })

const sumOf = (values: readonly (number | null)[]) =>
  values.reduce<number>((sum, each) => sum + (each ?? 0), 0)

export type TopicHealth = Pick<
  TopicView,
  'offline' | 'unreachable' | 'belowMinIsr' | 'underReplicated' | 'unconfirmed'
>

function formatTopicState(health: TopicHealth): string {
  const { offline, unreachable, belowMinIsr, underReplicated, unconfirmed } = health
  if (offline > 0) return `${offline} without a leader`
  if (unreachable) return `${unreachable} unreachable`
  if (belowMinIsr) return `${belowMinIsr} below min ISR`
  if (underReplicated > 0) return `${underReplicated} under-replicated`
  return unconfirmed ? `${unconfirmed} unconfirmed` : 'ok'
}

export const topicStateColumn: Column<TopicHealth> = text('STATE', formatTopicState, {
  help: 'Whether every partition has a leader and all replicas are in sync.',
  value: ({ offline, unreachable = 0, belowMinIsr = 0, underReplicated, unconfirmed = 0 }) =>
    (offline + unreachable + belowMinIsr) * 1_000_000 + underReplicated + unconfirmed,
  isNumber: false,
  tone: ({ offline, unreachable, belowMinIsr, underReplicated }) =>
    offline > 0 || unreachable || belowMinIsr ? 'bad' : underReplicated > 0 ? 'warning' : 'dim',
  rank: 2,
})

/** The journals of `copy` and `redrive` are ordinary topics, whose names would sort first. */
export const isMinorTopic = ({
  name,
  isInternal,
}: Pick<TopicView, 'name' | 'isInternal'>): boolean => isInternal || name.startsWith('_jackdaw_')

type TopicRate = Pick<TopicView, 'recordsPerSecond' | 'isRateLowerBound'>

/** A lower bound of 0 says nothing. */
export const formatRate = ({ recordsPerSecond, isRateLowerBound }: TopicRate): string =>
  isRateLowerBound
    ? formatCell(recordsPerSecond || null, true, rateText)
    : rateText(recordsPerSecond)

export const topicColumns: readonly Column<TopicView>[] = [
  text('TOPIC', ({ name }) => name, {
    help: "The topic's name.",
    rank: 0,
    isMinor: isMinorTopic,
    tone: (topic) => (isMinorTopic(topic) ? 'dim' : 'plain'),
  }),
  number('RECORDS', ({ records }) => records, {
    heading: 'Records (max)',
    help: 'An upper bound: it counts offsets, including transaction markers and compacted records.',
    text: ({ records }) => formatCell(records, false, countText),
    isUnknown: ({ records }) => records === null,
    rank: 1,
  }),
  number('SIZE', ({ bytes }) => bytes, {
    help: "The topic's size on disk, including all replicas.",
    text: ({ bytes }) => formatCell(bytes, false, bytesText),
    rank: 3,
  }),
  number('WRITTEN', ({ recordsPerSecond }) => recordsPerSecond, {
    help: "Records produced per second. With +, some partitions couldn't be measured.",
    text: formatRate,
    isUnknown: ({ isRateLowerBound = false }) => isRateLowerBound,
    tone: ({ recordsPerSecond }) => (recordsPerSecond ? 'good' : 'dim'),
    rank: 1,
  }),
  {
    title: 'LAST 5 MIN',
    help: 'The produce rate over the last five minutes, newest on the right.',
    text: () => '',
    value: ({ rates }) => sumOf(rates),
    isNumber: true,
    line: ({ rates }) => rates,
    rank: 4,
  },
  number('PARTITIONS', ({ partitions }) => partitions, {
    help: 'The number of partitions. Each is an ordered log that one member of a group consumes.',
    rank: 5,
  }),
  number('REPLICAS', ({ replicationFactor }) => replicationFactor, {
    help: 'The replication factor: how many brokers store each partition.',
    text: ({ replicationFactor }) => formatCell(replicationFactor, false, countText),
    rank: 7,
  }),
  topicStateColumn,
  number('GROUPS', ({ groups }) => groups.length, {
    help: 'The number of groups that consume the topic.',
    rank: 6,
  }),
]

const trendTone = ({ trend }: Pick<GroupView, 'trend'>): Tone =>
  trend === 'growing' ? 'bad' : trend === 'drained' ? 'good' : trend === null ? 'dim' : 'plain'

const lagTone = ({ lag }: Pick<GroupView, 'lag'>): Tone =>
  lag === null ? 'dim' : lag === 0n ? 'good' : 'warning'

/** A group that is known to have no partitions has no figure, not an unknown one. */
export function formatGroupLag(group: GroupSummary, format = countText): string {
  const { lag, isLagLowerBound, isLagUpperBound } = group
  if (lag === null && !isLagLowerBound) return group.isUnmeasured || group.mayHide ? '?' : noValue
  return markUpperBound(formatCell(lag, isLagLowerBound, format), isLagUpperBound)
}

export function formatGroupBehind(group: GroupSummary): string {
  const { timeLagMs, isTimeLagLowerBound, isTimeLagUpperBound } = group
  if (timeLagMs === null && !isTimeLagLowerBound) return noValue
  return markUpperBound(formatCell(timeLagMs, isTimeLagLowerBound, timeText), isTimeLagUpperBound)
}

/** The columns that `jackdaw groups` and `jackdaw lag` show too. */
export const groupSummaryColumns: Readonly<
  Record<'name' | 'lag' | 'behind' | 'members' | 'state' | 'topics' | 'type', Column<GroupSummary>>
> = {
  name: text('GROUP', ({ id }) => id, {
    help: "The group's ID (group.id).",
    rank: 0,
  }),
  lag: number('LAG', ({ lag }) => lag, {
    help: "The number of offsets that the group has yet to consume. With +, some partitions couldn't be measured. With ≤, some have no committed offset.",
    text: (group) => formatGroupLag(group),
    isUnknown: ({ isLagLowerBound = false }) => isLagLowerBound,
    tone: (group) => (group.notes?.length ? 'bad' : lagTone(group)),
    rank: 0,
  }),
  behind: number('BEHIND', ({ timeLagMs }) => timeLagMs, {
    help: 'Time lag: the age of the oldest unconsumed record.',
    text: (group) =>
      group.lag !== 0n ? formatGroupBehind(group) : group.hasDeleted ? 'lost' : noValue,
    isUnknown: ({ isTimeLagLowerBound = false }) => isTimeLagLowerBound,
    rank: 1,
  }),
  members: number('MEMBERS', ({ members }) => members, {
    help: 'The number of active members.',
    text: ({ members, isUnmeasured, state }) =>
      formatCell(isUnmeasured && state !== 'Empty' ? members || null : members, false, countText),
    tone: ({ members, lag }) => (members === 0 && lag !== 0n ? 'warning' : 'plain'),
    rank: 2,
  }),
  state: text('STATE', ({ state }) => state, {
    help: 'Stable: partitions are assigned. Empty: no active members. Most other states indicate a rebalance.',
    tone: ({ state }) => (state === 'Stable' || state === 'Empty' ? 'dim' : 'warning'),
    rank: 5,
  }),
  topics: text('TOPICS', ({ topics }) => topics.join(', '), {
    help: 'The topics that the group consumes.',
    tone: () => 'dim',
    rank: 6,
  }),
  type: text('TYPE', ({ type }) => type || null, {
    help: 'classic, consumer: each partition goes to one member. share: each record goes to one member. streams: Kafka Streams.',
    tone: () => 'dim',
    rank: 7,
  }),
}

export const groupColumns: readonly Column<GroupView>[] = [
  groupSummaryColumns.name,
  groupSummaryColumns.lag,
  groupSummaryColumns.behind,
  text('TREND', ({ trend }) => trend, {
    help: 'growing: producers outpace the group. draining: the group is catching up. drained: no lag.',
    tone: trendTone,
    rank: 1,
  }),
  number('DRAINED IN', ({ drainedInMs }) => drainedInMs, {
    help: 'The estimated time to catch up at the current rates, if every part of the lag is being consumed.',
    text: ({ drainedInMs, trend }) => (trend === 'draining' ? timeText(drainedInMs) : noValue),
    rank: 3,
  }),
  {
    title: 'LAST 5 MIN',
    help: 'The lag over the last five minutes, newest on the right.',
    text: () => '',
    value: ({ lags }) => sumOf(lags),
    isNumber: true,
    line: ({ lags }) => lags,
    rank: 4,
  },
  groupSummaryColumns.members,
  groupSummaryColumns.state,
  groupSummaryColumns.topics,
  groupSummaryColumns.type,
]

const brokerTones = {
  running: 'good',
  paused: 'warning',
  stopped: 'bad',
  unreachable: 'bad',
} as const satisfies Record<BrokerView['state'], Tone>

export const brokerColumns: readonly Column<BrokerView>[] = [
  number('BROKER', ({ id }) => id, {
    help: "The broker's ID.",
    rank: 0,
    text: ({ id }) => String(id),
    isId: true,
  }),
  text('STATE', ({ state }) => state, {
    help: "paused: the process is suspended. unreachable: the broker isn't responding.",
    tone: ({ state }) => brokerTones[state],
    rank: 0,
  }),
  number('LEADS', ({ leads }) => leads, {
    help: 'The number of partitions that the broker leads, excluding internal topics.',
    rank: 0,
  }),
  number('REPLICAS', ({ replicas }) => replicas, {
    help: 'The number of replicas on the broker, including leaders.',
    rank: 2,
  }),
  number('BEHIND', ({ behind }) => behind, {
    help: 'The number of out-of-sync replicas on the broker.',
    text: ({ behind, isUnconfirmed }) => (isUnconfirmed ? '?' : countText(behind)),
    tone: ({ behind }) => (behind > 0 ? 'warning' : 'dim'),
    rank: 1,
  }),
  number('SIZE', ({ bytes }) => bytes, {
    help: "The size of the broker's partitions on disk.",
    text: ({ bytes }) => formatCell(bytes, false, bytesText),
    rank: 3,
  }),
  text('ROLE', ({ isController }) => (isController ? 'controller' : ''), {
    help: 'The active controller elects partition leaders.',
    rank: 1,
  }),
  text('ADDRESS', ({ host, port }) => (host === '' ? noValue : `${host}:${port}`), {
    help: 'The address that clients connect to.',
    tone: () => 'dim',
    rank: 4,
  }),
]

const partitionColumn = number<{ readonly partition: number }>(
  'PARTITION',
  ({ partition }) => partition,
  {
    help: 'The partition number.',
    text: ({ partition }) => String(partition),
    isId: true,
    rank: 0,
  },
)

export const partitionColumns: readonly Column<PartitionView>[] = [
  partitionColumn,
  number('LEADER', ({ leader }) => leader, {
    help: 'The broker that handles produce and fetch requests for the partition.',
    text: ({ leader }) => (leader === null ? 'none' : String(leader)),
    tone: ({ leader }) => (leader === null ? 'bad' : 'plain'),
    rank: 0,
  }),
  text(
    'IN SYNC',
    ({ isr, replicas, isUnconfirmed }) =>
      isUnconfirmed || replicas.length === 0 ? '?' : isr.join(' '),
    {
      help: 'The in-sync replicas (ISR), which are eligible to become leader.',
      rank: 0,
    },
  ),
  text('BEHIND', (row) => behindText(row), {
    help: 'The out-of-sync replicas, and how many records each is behind.',
    tone: (row) => (listOutOfSync(row).length > 0 ? 'warning' : 'dim'),
    rank: 1,
  }),
  number('FIRST', ({ start }) => start, {
    help: 'The log start offset: the offset of the oldest record.',
    text: ({ start }) => formatCell(start, false, exactText),
    rank: 3,
  }),
  number('END', ({ end }) => end, {
    help: 'The log end offset: the offset that the next record will get.',
    text: ({ end }) => formatCell(end, false, exactText),
    rank: 1,
  }),
  number('WRITTEN', ({ recordsPerSecond }) => recordsPerSecond, {
    help: 'Records produced per second.',
    text: ({ recordsPerSecond, end }) => (end === null ? '?' : rateText(recordsPerSecond)),
    tone: ({ recordsPerSecond }) => (recordsPerSecond ? 'good' : 'dim'),
    rank: 2,
  }),
  number('SIZE', ({ bytes }) => bytes, {
    help: 'The size of the largest replica on disk.',
    text: ({ bytes }) => formatCell(bytes, false, bytesText),
    rank: 2,
  }),
]

function behindText(row: PartitionView): string {
  const lags = new Map(row.lagOfReplicas.map(({ broker, lag }) => [broker, lag]))
  const copying = listCopying(row)
  return [...listOutOfSync(row), ...copying]
    .map((id) => {
      const lag = lags.get(id)
      if (copying.includes(id)) return `${id} (being added)`
      return lag === undefined ? String(id) : `${id} (${countText(lag)} behind)`
    })
    .join(' ')
}

export const groupPartitionColumns: readonly Column<GroupPartitionView>[] = [
  text('TOPIC', ({ topic }) => topic, { help: "The topic's name.", rank: 0 }),
  partitionColumn,
  number<GroupPartitionView>('LAG', ({ lag }) => lag, {
    help: 'The number of offsets that the group has yet to consume. With ≤, its start is unknown.',
    text: ({ lag, isUpperBound }) =>
      markUpperBound(formatCell(lag, false, countText), isUpperBound),
    isUnknown: ({ lag }) => lag === null,
    tone: lagTone,
    rank: 0,
  }),
  number('BEHIND', ({ timeLagMs }) => timeLagMs, {
    help: 'Time lag: the age of the oldest unconsumed record.',
    text: ({ timeLagMs, isUpperBound }) =>
      markUpperBound(formatCell(timeLagMs, false, timeText), isUpperBound && timeLagMs !== null),
    isUnknown: ({ timeLagMs }) => timeLagMs === null,
    rank: 2,
  }),
  number('WRITTEN', ({ written }) => written, {
    help: 'Records produced per second.',
    text: ({ written }) => rateText(written),
    rank: 1,
  }),
  number('READ', ({ read }) => read, {
    help: 'Records consumed per second.',
    text: ({ read }) => rateText(read),
    rank: 1,
  }),
  text('TREND', ({ trend }) => trend, {
    help: 'growing: producers outpace the group. draining: the group is catching up. drained: no lag.',
    tone: trendTone,
    rank: 3,
  }),
  text('CONSUMER', ({ memberName, clientId }) => memberName ?? clientId ?? 'none', {
    help: 'The consumer that has the partition: its instance ID or client.id, and the end of its member ID if others share that.',
    tone: ({ clientId, lag }) => (clientId === null ? (lag === 0n ? 'dim' : 'warning') : 'plain'),
    rank: 2,
  }),
  number('COMMITTED', ({ committed }) => committed, {
    help: 'The committed offset, where the group resumes consuming.',
    text: ({ committed }) => exactText(committed),
    rank: 4,
  }),
  number('END', ({ end }) => end, {
    help: 'The log end offset: the offset that the next record will get.',
    text: ({ end }) => formatCell(end, false, exactText),
    rank: 5,
  }),
]

const ofGroups = (...titles: string[]) =>
  groupPartitionColumns.filter(({ title }) => titles.includes(title))

export const sharePartitionColumns: readonly Column<GroupPartitionView>[] = [
  ...ofGroups('TOPIC', 'PARTITION', 'LAG', 'BEHIND', 'WRITTEN', 'READ'),
  number('ACQUIRED', ({ shared }) => shared?.acquiredCount ?? null, {
    help: 'Records that consumers have acquired but not acknowledged yet.',
    rank: 1,
  }),
  number('ARCHIVED', ({ shared }) => shared?.givenUpCount ?? null, {
    help: 'Records that were rejected or reached the delivery limit.',
    tone: ({ shared }) => (shared?.givenUpCount ? 'bad' : 'dim'),
    rank: 1,
  }),
  ...ofGroups('TREND'),
  number('CONSUMERS', ({ shared }) => shared?.memberCount ?? null, {
    help: 'The number of share consumers assigned to the partition.',
    rank: 4,
  }),
  ...ofGroups('END'),
]

const deliveredColumns: readonly Column<InFlight | GivenUp>[] = [
  text('TOPIC', ({ topic }) => topic, { help: "The topic's name.", rank: 0 }),
  partitionColumn,
  number('OFFSET', ({ offset }) => offset, {
    help: "The record's offset, or a range of consecutive offsets.",
    text: offsetsText,
    isId: true,
    rank: 0,
  }),
  number('DELIVERIES', ({ deliveryCount }) => deliveryCount, {
    help: 'The delivery count: how many times the records have been delivered.',
    tone: ({ deliveryCount }) => (deliveryCount > 1 ? 'warning' : 'plain'),
    rank: 1,
  }),
]

/** In whole seconds after the first one, so that a table does not flicker. */
const spanText = (ms: number | null) =>
  timeText(ms === null || ms < 1000 ? ms : Math.round(ms / 1000) * 1000)

export const inFlightColumns: readonly Column<InFlight>[] = [
  ...deliveredColumns,
  text<InFlight>(
    'CONSUMER',
    (row) => (row.heldMs === null ? 'awaiting redelivery' : workerText(row)),
    {
      help: 'The share consumer that holds the records: its client.id and the start of its member ID.',
      tone: ({ heldMs }) => (heldMs === null ? 'dim' : 'plain'),
      rank: 1,
    },
  ),
  number<InFlight>('SINCE', ({ heldMs }) => heldMs, {
    help: 'How long the consumer has held the records.',
    text: ({ heldMs }) => spanText(heldMs),
    rank: 1,
  }),
  number<InFlight>('LOCK LEFT', ({ lockLeftMs }) => lockLeftMs, {
    help: 'The time until the acquisition lock expires and the records can be redelivered.',
    text: ({ lockLeftMs }) => spanText(lockLeftMs),
    rank: 3,
  }),
]

export const givenUpColumns: readonly Column<GivenUp>[] = [
  ...deliveredColumns,
  text<GivenUp>('REASON', reasonText, {
    help: 'Either a consumer rejected the record, or it reached share.delivery.count.limit.',
    rank: 1,
  }),
  number<GivenUp>('AGO', ({ agoMs }) => agoMs, {
    help: 'How long ago the record was archived.',
    text: ({ agoMs }) => spanText(agoMs),
    isId: true,
    rank: 1,
  }),
  text<GivenUp>('LAST CONSUMER', workerText, {
    help: 'The share consumer that last held the record: its client.id and the start of its member ID.',
    rank: 3,
  }),
]

export const memberColumns: readonly Column<MemberView>[] = [
  text('CONSUMER', ({ clientId }) => clientId, { help: "The consumer's client.id.", rank: 0 }),
  number('PARTITIONS', ({ assigned }) => assigned.length, {
    help: 'The number of partitions assigned to the member.',
    tone: ({ assigned }) => (assigned.length === 0 ? 'warning' : 'plain'),
    rank: 0,
  }),
  text('HOST', ({ host }) => host, { help: 'The host that the member connects from.', rank: 1 }),
  text('MEMBER ID', ({ id }) => id, {
    help: 'The ID that identifies the member in the group.',
    rank: 2,
    tone: () => 'dim',
  }),
]

export interface Sorting<Row> {
  readonly column: Column<Row>
  readonly isReversed: boolean
}

export function isDescending<Row>({ column, isReversed }: Sorting<Row>): boolean {
  const { isNumber = false, isId = false } = column
  return (isNumber && !isId) !== isReversed
}

/** Sorts numbers from the largest on, and texts from A on. Unknown values come first. */
export function sorted<Row>(rows: readonly Row[], sorting: Sorting<Row>): Row[] {
  const { value, isUnknown = () => false, isMinor = () => false } = sorting.column
  const direction = isDescending(sorting) ? -1 : 1
  // The sort is stable, so rows with equal values keep their order.
  return [...rows].sort((a, b) => {
    if (isMinor(a) !== isMinor(b)) return isMinor(a) ? 1 : -1
    if (isUnknown(a) !== isUnknown(b)) return isUnknown(a) ? -1 : 1
    const [left, right] = [value(a), value(b)]
    if (left === right) return 0
    if (left === null || right === null) return (left === null) === isUnknown(a) ? -1 : 1
    if (typeof left === 'string' && typeof right === 'string') {
      return direction * compareNames(left, right)
    }
    return left < right ? -direction : direction
  })
}
