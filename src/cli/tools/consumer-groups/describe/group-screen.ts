/** `jackdaw lag GROUP` at a terminal: the partitions, the members, and a verdict. */
import { durationText } from '../../../../base/duration.ts'
import { exactText, plural } from '../../../../base/format.ts'
import { comparePartitions } from '../../../../client/topic-partition.ts'
import { countsText } from '../../../../inspect/groups/deliveries.ts'
import { describeNoOffsets } from '../../../../inspect/hidden.ts'
import { classifyBacklog, describePossibleGaps } from '../../../../inspect/lag/backlog.ts'
import { hasGaps, isCountBound, isUpperBound, sumDeleted } from '../../../../inspect/lag/compute.ts'
import {
  type Figure,
  formatBehind,
  formatBound,
  formatCell,
  getKnown,
  markUpperBound,
} from '../../../../inspect/lag/figure.ts'
import {
  formatRowNote,
  listHeld,
  listNotes,
  listUnknownAges,
} from '../../../../inspect/lag/notes.ts'
import type { LagRow } from '../../../../inspect/lag/sampler.ts'
import type { GroupLag } from '../../../../inspect/lag/tracker.ts'
import { Unknown } from '../../../../inspect/tally.ts'
import { describeCaughtUp } from '../../../../inspect/why/why-lag.ts'
import {
  listMemberLags,
  type MemberLag,
  toFigureCell,
} from '../../../groups/describe/member-lags.ts'
import { describeState } from '../../../groups/describe/shared.ts'
import { type Cell, type Sheet, sheetOf, toned } from '../../../output/sheet.ts'
import { formatNotes, formatTable } from '../../../output/table.ts'
import type { Machine } from '../../../run/machine.ts'

/** With more partitions, a brief report only counts those that are caught up. */
const listedPartitionsMax = 20

interface View {
  readonly isBrief: boolean
  /** Whether the group's name heads the screen, because it's one of several. */
  readonly isNamed?: boolean
  readonly mayHide: boolean
  readonly machine: Machine
}

export function formatGroupLag(group: GroupLag, view: View): string {
  const { isBrief, isNamed, mayHide, machine } = view
  const title = isNamed && { title: { name: `Group ${group.group}` } }
  const members = listMemberLags(group)
  const hasMemberTable = isBrief && group.type !== 'share' && members.length > 1
  const blocks = [
    formatTable({ ...toPartitionSheet(group, members, isBrief), ...title }, machine),
    hasMemberTable ? formatTable(toMemberSheet(members), machine) : '',
  ]
  const tables = blocks.filter((block) => block !== '').join('\n')
  return tables + formatNotes([...explainGaps([group]), judgeGroup(group, { mayHide })], machine)
}

/** The lines about offsets without a record: those that are marked, and those that are possible. */
export function explainGaps(groups: readonly GroupLag[]): Cell[] {
  const isMarked = groups.some(({ rows }) => rows.some(hasGaps))
  const lines = [
    isMarked && '≤ counts offsets, which may include compacted records and transaction markers',
    describePossibleGaps(groups),
  ]
  return lines.flatMap((line) => (line ? toned(line, 'dim') : []))
}

/** Every sentence that qualifies a group's figures. */
export const listGroupNotes = ({ rows, deliveries }: GroupLag): string[] => {
  const sorted = rows.toSorted(comparePartitions)
  return [
    ...(deliveries?.missing ?? []),
    ...listUnknownAges(sorted),
    ...listNotes(sorted, '-'),
    ...listHeld(sorted),
  ]
}

function toPartitionSheet(group: GroupLag, members: readonly MemberLag[], isBrief: boolean): Sheet {
  const all = group.rows.toSorted(comparePartitions)
  const isFolded = isBrief && all.length > listedPartitionsMax
  const rows = all.filter((row) => !isFolded || row.unread !== 0n || formatRowNote(row) !== null)
  const folded = all.length - rows.length
  const names = new Map(members.map(({ memberId, name }) => [memberId, name]))
  const hosts = new Map(members.map(({ memberId, host }) => [memberId, host]))
  const hasOwners = all.some(({ consumerId }) => consumerId !== null)
  const formatLag = (row: LagRow) =>
    toned(
      markUpperBound(formatCell(row.unread, false, exactText), isCountBound(row)),
      row.unread === 0n ? 'good' : 'warning',
    )
  const formatAge = (row: LagRow) => {
    if (row.unread === 0n) return null
    return row.timeLagMs === null
      ? '?'
      : markUpperBound(durationText(row.timeLagMs), isUpperBound(row))
  }
  const caughtUp =
    rows.length === 0
      ? `All ${plural(folded, 'partition')} are caught up.`
      : `${plural(folded, 'more partition')} ${folded === 1 ? 'is' : 'are'} caught up.`
  return sheetOf(
    rows,
    [
      ['TOPIC', 'heading', ({ topic }) => topic],
      ['PARTITION', 'right', ({ partition }) => partition],
      ['OFFSET', 'right', ({ currentOffset }) => currentOffset],
      ['END', 'right', ({ logEndOffset }) => logEndOffset ?? '?'],
      ['LAG', 'right', formatLag],
      ['BEHIND', 'right', formatAge],
      hasOwners && ['CONSUMER', 'left', ({ consumerId }) => names.get(consumerId) ?? null],
      hasOwners &&
        (!isBrief || members.length === 1) && [
          'HOST',
          'left',
          ({ consumerId }) => hosts.get(consumerId) ?? null,
        ],
    ],
    {
      expendable: ['HOST'],
      notes: [...(folded > 0 ? [toned(caughtUp, 'dim')] : []), ...listGroupNotes(group)],
    },
  )
}

const toMemberSheet = (members: readonly MemberLag[]): Sheet =>
  sheetOf(members, [
    ['CONSUMER', 'left', ({ name }) => name ?? toned('(unassigned)', 'warning')],
    ['HOST', 'left', ({ host }) => host],
    ['PARTITIONS', 'count', ({ partitionCount }) => partitionCount],
    ['LAG', 'right', ({ lag }) => toFigureCell(lag)],
  ])

const formatRecords = (lag: Figure<bigint>): string =>
  `${formatBound(lag)}${plural(lag.value, 'record')}`

export function judgeGroup(measured: GroupLag, view: { readonly mayHide: boolean }): Cell {
  const { group, state, lag, timeLagMs, deliveries } = measured
  if (state === 'Dead') return toned(`There is no group ${group}.`, 'bad')
  const backlog = classifyBacklog(measured, view)
  const behind = formatBehind(timeLagMs)
  const describeLag = () => {
    if (backlog === 'caughtUp') {
      const topics = measured.rows.map(({ topic }) => topic)
      return `${group} ${describeCaughtUp(topics, view.mayHide && state === 'Empty')}.`
    }
    if (backlog === 'idle') return `${group} has no committed offsets or assigned partitions.`
    if (backlog instanceof Unknown && backlog.reason === 'hidden')
      return `${group} ${describeNoOffsets(true)}.`
    if (getKnown(lag) === null) return `The lag of ${group} is unknown.`
    if (lag.value === 0n) return `${group} has nothing left to read.`
    return `${group} has a lag of ${formatRecords(lag)}${behind === null ? '' : `, and is ${behind}`}.`
  }
  const deleted = sumDeleted(measured.rows)
  const sentences = [
    describeLag(),
    deleted > 0n && `Up to ${plural(deleted, 'record')} were deleted before it read them.`,
    deliveries?.isKnown && `It has ${countsText(deliveries)}.`,
    describeState(state) && `It ${describeState(state)}.`,
    lag.value > 0n && describeSlowest(measured),
  ]
  // Some lag is normal, and a whole sentence in yellow is hard to read on a light background.
  const tone = backlog === 'caughtUp' ? 'good' : deleted > 0n ? 'bad' : 'plain'
  return toned(sentences.filter(Boolean).join(' '), tone)
}

/** Names a member only if its lag is sure to be the largest. */
function describeSlowest(group: GroupLag): string | null {
  if (group.type === 'share') return null
  const [first, ...others] = listMemberLags(group)
  if (first?.name == null || others.length === 0 || first.lag.isUpperBound) return null
  if (others.some(({ lag }) => lag.isLowerBound || lag.value >= first.lag.value)) return null
  const isAll = others.every(({ lag }) => lag.value === 0n)
  return isAll
    ? `All of it is on ${first.name}.`
    : `${first.name} has the most, ${formatRecords(first.lag)}.`
}
