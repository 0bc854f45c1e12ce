/** The columns of the tables in the terminal and on the page. */
import { bytesText, countText, exactText, rateText, timeText, unknown } from '../base/format.ts'
import {
  type GivenUp,
  type InFlight,
  offsetsText,
  reasonText,
  workerText,
} from './groups/deliveries.ts'
import type {
  BrokerView,
  GroupPartitionView,
  GroupView,
  MemberView,
  PartitionView,
  TopicView,
} from './types.ts'

export type Tone = 'plain' | 'good' | 'warning' | 'bad' | 'dim'

export interface Column<Row> {
  readonly title: string
  /** What the page shows instead of the title. */
  readonly heading?: string
  /** One sentence for people who do not know Kafka. */
  readonly help: string
  readonly text: (row: Row) => string
  /** The value by which rows are sorted. Null comes last. */
  readonly value: (row: Row) => string | number | bigint | null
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
): Column<Row> => ({ title, value, text: (row) => value(row) ?? unknown, ...more })

const sumOf = (values: readonly (number | null)[]) =>
  values.reduce<number>((sum, each) => sum + (each ?? 0), 0)

export const topicColumns: readonly Column<TopicView>[] = [
  text('TOPIC', ({ name }) => name, {
    help: 'The name. Programs write records to a topic and read them from it.',
    rank: 0,
    tone: ({ isInternal }) => (isInternal ? 'dim' : 'plain'),
  }),
  number('RECORDS', ({ records }) => records, {
    help: 'The number of records in the topic. Old ones are deleted after a while.',
    rank: 1,
  }),
  number('SIZE', ({ bytes }) => bytes, {
    help: 'The disk space of the topic, with all its replicas.',
    text: ({ bytes }) => bytesText(bytes),
    rank: 3,
  }),
  number('WRITTEN', ({ recordsPerSecond }) => recordsPerSecond, {
    help: 'The records that are written per second.',
    text: ({ recordsPerSecond }) => rateText(recordsPerSecond),
    tone: ({ recordsPerSecond }) => (recordsPerSecond ? 'good' : 'dim'),
    rank: 1,
  }),
  {
    title: 'LAST 5 MIN',
    help: 'How fast records were written in the last five minutes; the right end is now.',
    text: () => '',
    value: ({ rates }) => sumOf(rates),
    isNumber: true,
    line: ({ rates }) => rates,
    rank: 4,
  },
  number('PARTITIONS', ({ partitions }) => partitions, {
    help: 'A topic is split into partitions. Each is an ordered log, and one member of a group reads it.',
    rank: 5,
  }),
  number('REPLICAS', ({ replicationFactor }) => replicationFactor, {
    help: 'The number of brokers that store each partition (replication factor).',
    rank: 7,
  }),
  text('STATE', ({ offline, underReplicated }) => stateOf(offline, underReplicated), {
    help: 'Whether each partition has a leader and all its replicas are up to date.',
    value: ({ offline, underReplicated }) => offline * 1_000_000 + underReplicated,
    isNumber: false,
    tone: ({ offline, underReplicated }) =>
      offline > 0 ? 'bad' : underReplicated > 0 ? 'warning' : 'dim',
    rank: 2,
  }),
  number('GROUPS', ({ groups }) => groups.length, {
    help: 'How many groups have read from it.',
    rank: 6,
  }),
]

function stateOf(offline: number, underReplicated: number): string {
  if (offline > 0) return `${offline} offline`
  return underReplicated > 0 ? `${underReplicated} behind` : 'ok'
}

const trendTone = ({ trend }: Pick<GroupView, 'trend'>): Tone =>
  trend === 'growing' ? 'bad' : trend === 'drained' ? 'good' : trend === null ? 'dim' : 'warning'

const lagTone = ({ lag }: Pick<GroupView, 'lag'>): Tone =>
  lag === null ? 'dim' : lag === 0n ? 'good' : 'warning'

export const groupColumns: readonly Column<GroupView>[] = [
  text('GROUP', ({ id }) => id, {
    help: 'Programs that share the work of reading some topics (group.id).',
    rank: 0,
  }),
  number('LAG', ({ lag }) => lag, {
    help: 'The number of records that the group has not read yet.',
    tone: lagTone,
    rank: 0,
  }),
  number('BEHIND', ({ timeLagMs }) => timeLagMs, {
    help: 'The age of the oldest record that the group has not read.',
    text: ({ timeLagMs }) => timeText(timeLagMs),
    rank: 1,
  }),
  text('TREND', ({ trend }) => trend, {
    help: 'growing: written faster than read. draining: the group catches up. drained: all is read.',
    tone: trendTone,
    rank: 1,
  }),
  number('DRAINED IN', ({ drainedInMs }) => drainedInMs, {
    help: 'When everything will be read, if the rates stay as they are.',
    text: ({ drainedInMs, trend }) => (trend === 'draining' ? timeText(drainedInMs) : unknown),
    rank: 3,
  }),
  {
    title: 'LAST 5 MIN',
    help: 'The lag in the last five minutes; the right end is now.',
    text: () => '',
    value: ({ lags }) => sumOf(lags),
    isNumber: true,
    line: ({ lags }) => lags,
    rank: 4,
  },
  number('MEMBERS', ({ members }) => members, {
    help: 'How many programs read for this group now.',
    tone: ({ members, lag }) => (members === 0 && lag !== 0n ? 'warning' : 'plain'),
    rank: 2,
  }),
  text('STATE', ({ state }) => state, {
    help: 'Stable: its members read. Empty: it has no member. Other words: partitions are being distributed.',
    tone: ({ state }) => (state === 'Stable' || state === 'Empty' ? 'dim' : 'warning'),
    rank: 5,
  }),
  text('TOPICS', ({ topics }) => topics.join(', '), {
    help: 'The topics that it reads.',
    tone: () => 'dim',
    rank: 6,
  }),
  text('TYPE', ({ type }) => type || null, {
    help: 'classic, consumer: one member reads each partition. share: each record goes to one member. streams: Kafka Streams.',
    tone: () => 'dim',
    rank: 7,
  }),
]

const brokerTones = {
  running: 'good',
  paused: 'warning',
  stopped: 'bad',
  unreachable: 'bad',
} as const satisfies Record<BrokerView['state'], Tone>

export const brokerColumns: readonly Column<BrokerView>[] = [
  number('BROKER', ({ id }) => id, {
    help: 'The id of the server.',
    rank: 0,
    text: ({ id }) => String(id),
    isId: true,
  }),
  text('STATE', ({ state }) => state, {
    help: 'paused: the process is suspended. unreachable: it does not answer.',
    tone: ({ state }) => brokerTones[state],
    rank: 0,
  }),
  number('LEADS', ({ leads }) => leads, {
    help: 'The partitions that it leads, without internal ones: clients write and read their records here.',
    rank: 0,
  }),
  number('REPLICAS', ({ replicas }) => replicas, {
    help: 'The partitions that are stored on it, also those that it leads.',
    rank: 2,
  }),
  number('BEHIND', ({ behind }) => behind, {
    help: 'The replicas on it that lack records (not in sync).',
    tone: ({ behind }) => (behind > 0 ? 'warning' : 'dim'),
    rank: 1,
  }),
  number('SIZE', ({ bytes }) => bytes, {
    help: 'The disk space of its partitions.',
    text: ({ bytes }) => bytesText(bytes),
    rank: 3,
  }),
  text('ROLE', ({ isController }) => (isController ? 'controller' : ''), {
    help: 'The controller decides who leads each partition.',
    rank: 1,
  }),
  text('ADDRESS', ({ host, port }) => (host === '' ? unknown : `${host}:${port}`), {
    help: 'The address for clients.',
    tone: () => 'dim',
    rank: 4,
  }),
]

const outOfSync = ({ replicas, isr }: PartitionView) => replicas.filter((id) => !isr.includes(id))

export const partitionColumns: readonly Column<PartitionView>[] = [
  number('PARTITION', ({ partition }) => partition, {
    help: 'Its number in the topic, from 0.',
    text: ({ partition }) => String(partition),
    isId: true,
    rank: 0,
  }),
  number('LEADER', ({ leader }) => leader, {
    help: 'The broker on which clients write and read its records.',
    text: ({ leader }) => (leader === null ? 'none' : String(leader)),
    tone: ({ leader }) => (leader === null ? 'bad' : 'plain'),
    rank: 0,
  }),
  text('IN SYNC', ({ isr }) => isr.join(' '), {
    help: 'The brokers whose replicas are up to date. One of them can become the leader.',
    rank: 0,
  }),
  text('BEHIND', (row) => behindText(row), {
    help: 'The brokers whose replicas lack records, and how many.',
    tone: (row) => (outOfSync(row).length > 0 ? 'warning' : 'dim'),
    rank: 1,
  }),
  number('FIRST', ({ start }) => start, {
    help: 'The offset (number) of its oldest record.',
    text: ({ start }) => exactText(start),
    rank: 3,
  }),
  number('END', ({ end }) => end, {
    help: 'The offset that the next record will get.',
    text: ({ end }) => exactText(end),
    rank: 1,
  }),
  number('WRITTEN', ({ recordsPerSecond }) => recordsPerSecond, {
    help: 'The records that are written per second.',
    text: ({ recordsPerSecond }) => rateText(recordsPerSecond),
    tone: ({ recordsPerSecond }) => (recordsPerSecond ? 'good' : 'dim'),
    rank: 2,
  }),
  number('SIZE', ({ bytes }) => bytes, {
    help: 'The disk space of its largest replica.',
    text: ({ bytes }) => bytesText(bytes),
    rank: 2,
  }),
]

function behindText(row: PartitionView): string {
  const lags = new Map(row.lagOfReplicas.map(({ broker, lag }) => [broker, lag]))
  return outOfSync(row)
    .map((id) => {
      const lag = lags.get(id)
      return lag === undefined ? String(id) : `${id} (lacks ${countText(lag)})`
    })
    .join(' ')
}

export const groupPartitionColumns: readonly Column<GroupPartitionView>[] = [
  text('TOPIC', ({ topic }) => topic, { help: 'The topic.', rank: 0 }),
  number('PARTITION', ({ partition }) => partition, {
    help: 'The number of the partition.',
    text: ({ partition }) => String(partition),
    isId: true,
    rank: 0,
  }),
  number('LAG', ({ lag }) => lag, {
    help: 'The number of its records that the group has not read yet.',
    tone: lagTone,
    rank: 0,
  }),
  number('BEHIND', ({ timeLagMs }) => timeLagMs, {
    help: 'The age of the oldest record that the group has not read.',
    text: ({ timeLagMs }) => timeText(timeLagMs),
    rank: 2,
  }),
  number('WRITTEN', ({ written }) => written, {
    help: 'Records that are written to it, per second.',
    text: ({ written }) => rateText(written),
    rank: 1,
  }),
  number('READ', ({ read }) => read, {
    help: 'Records that the group reads from it, per second.',
    text: ({ read }) => rateText(read),
    rank: 1,
  }),
  text('TREND', ({ trend }) => trend, {
    help: 'growing: written faster than read. draining: the group catches up. drained: all is read.',
    tone: trendTone,
    rank: 3,
  }),
  text('READER', ({ clientId }) => clientId ?? 'nobody', {
    help: 'The program that reads the partition, by its client.id.',
    tone: ({ clientId, lag }) => (clientId === null ? (lag === 0n ? 'dim' : 'warning') : 'plain'),
    rank: 2,
  }),
  number('COMMITTED', ({ committed }) => committed, {
    help: 'The offset at which the group continues to read.',
    text: ({ committed }) => exactText(committed),
    rank: 4,
  }),
  number('END', ({ end }) => end, {
    help: 'The offset that the next record will get.',
    text: ({ end }) => exactText(end),
    rank: 5,
  }),
]

const ofGroups = (...titles: string[]) =>
  groupPartitionColumns.filter(({ title }) => titles.includes(title))

export const sharePartitionColumns: readonly Column<GroupPartitionView>[] = [
  ...ofGroups('TOPIC', 'PARTITION', 'LAG', 'BEHIND', 'WRITTEN', 'READ'),
  number('IN WORK', ({ shared }) => shared?.acquiredCount ?? null, {
    help: 'The records that members have got and not acknowledged yet.',
    rank: 1,
  }),
  number('GIVEN UP', ({ shared }) => shared?.givenUpCount ?? null, {
    help: 'The records that a member has rejected, or that were delivered too often.',
    tone: ({ shared }) => (shared?.givenUpCount ? 'bad' : 'dim'),
    rank: 1,
  }),
  ...ofGroups('TREND'),
  number('READERS', ({ shared }) => shared?.memberCount ?? null, {
    help: 'How many members get records of the partition.',
    rank: 4,
  }),
  ...ofGroups('END'),
]

const deliveredColumns: readonly Column<InFlight | GivenUp>[] = [
  text('TOPIC', ({ topic }) => topic, { help: 'The topic.', rank: 0 }),
  number('PARTITION', ({ partition }) => partition, {
    help: 'The number of the partition.',
    text: ({ partition }) => String(partition),
    isId: true,
    rank: 0,
  }),
  number('OFFSET', ({ offset }) => offset, {
    help: 'The offset of the record, or the first and the last one of records in a row.',
    text: offsetsText,
    isId: true,
    rank: 0,
  }),
  number('DELIVERIES', ({ deliveryCount }) => deliveryCount, {
    help: 'How often a member has got the records.',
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
    'WORKER',
    (row) => (row.heldMs === null ? 'waits for the next' : workerText(row)),
    {
      help: 'The member that has the records: its client.id and the beginning of its member id.',
      tone: ({ heldMs }) => (heldMs === null ? 'dim' : 'plain'),
      rank: 1,
    },
  ),
  number<InFlight>('SINCE', ({ heldMs }) => heldMs, {
    help: 'For how long the member has had the records.',
    text: ({ heldMs }) => spanText(heldMs),
    rank: 1,
  }),
  number<InFlight>('LOCK LEFT', ({ lockLeftMs }) => lockLeftMs, {
    help: 'After this time without an acknowledgement, another member may get the records.',
    text: ({ lockLeftMs }) => spanText(lockLeftMs),
    rank: 3,
  }),
]

export const givenUpColumns: readonly Column<GivenUp>[] = [
  ...deliveredColumns,
  text<GivenUp>('WHY', reasonText, {
    help: 'A member has rejected the record, or it has reached share.delivery.count.limit.',
    rank: 1,
  }),
  number<GivenUp>('AGO', ({ agoMs }) => agoMs, {
    help: 'How long ago it was given up.',
    text: ({ agoMs }) => spanText(agoMs),
    isId: true,
    rank: 1,
  }),
  text<GivenUp>('LAST WORKER', workerText, {
    help: 'The member that had it last: its client.id and the beginning of its member id.',
    rank: 3,
  }),
]

export const memberColumns: readonly Column<MemberView>[] = [
  text('READER', ({ clientId }) => clientId, { help: 'The client.id of the program.', rank: 0 }),
  number('PARTITIONS', ({ assigned }) => assigned.length, {
    help: 'How many partitions it reads.',
    tone: ({ assigned }) => (assigned.length === 0 ? 'warning' : 'plain'),
    rank: 0,
  }),
  text('HOST', ({ host }) => host, { help: 'The address of its machine.', rank: 1 }),
  text('MEMBER ID', ({ id }) => id, { help: 'Its id in the group.', rank: 2, tone: () => 'dim' }),
]

export interface Sorting<Row> {
  readonly column: Column<Row>
  readonly isReversed: boolean
}

export function isDescending<Row>({ column, isReversed }: Sorting<Row>): boolean {
  const { isNumber = false, isId = false } = column
  return (isNumber && !isId) !== isReversed
}

/** Sorts numbers from the largest on, and texts from A on. Unknown values come last. */
export function sorted<Row>(rows: readonly Row[], sorting: Sorting<Row>): Row[] {
  const { value } = sorting.column
  const direction = isDescending(sorting) ? -1 : 1
  // The sort is stable, so rows with equal values keep their order.
  return [...rows].sort((a, b) => {
    const [left, right] = [value(a), value(b)]
    if (left === right) return 0
    if (left === null) return 1
    if (right === null) return -1
    return left < right ? -direction : direction
  })
}
