/** A list of groups at a terminal: which are alive, and which are behind. */
import { compareNames } from '../../base/compare-names.ts'
import { exactText, plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { mayHideNames } from '../../inspect/hidden.ts'
import { classifyBacklog, describePossibleGaps } from '../../inspect/lag/backlog.ts'
import { hasLostRecords } from '../../inspect/lag/compute.ts'
import { type Figure, getKnown } from '../../inspect/lag/figure.ts'
import { type GroupOverview, readOverview } from '../../inspect/lag/overview.ts'
import { sumUnread } from '../../inspect/lag/tracker.ts'
import { Tally, Unknown } from '../../inspect/tally.ts'
import { isLeftoverGroup } from '../../inspect/tool-groups.ts'
import type { GroupSummary } from '../../inspect/types.ts'
import { groupSummaryColumns as columns } from '../../inspect/watch/columns.ts'
import { readTargetOptions } from '../connect/target.ts'
import { explainMarks } from '../output/legend.ts'
import { shareColumn, sheetOf, toned } from '../output/sheet.ts'
import { formatTable } from '../output/table.ts'
import type { Call } from '../run/invocation.ts'
import { describeBacklog } from './backlog.ts'
import type { ListedGroup } from './requests.ts'

/** For all requests together. It leaves time to draw hundreds of rows within two seconds. */
const timeoutMs = 1800

const markMeanings = {
  '≤': 'may count compacted records, or offsets that the group starts after',
  '+': "lacks partitions that couldn't be measured",
  '?': "wasn't measured",
}

interface ListOptions {
  readonly cluster: Cluster
  /** Only counts the groups that console consumers have left behind. */
  readonly isFolded: boolean
  /** False if some groups couldn't be listed. */
  readonly isComplete: boolean
  readonly showsType?: boolean
  /** The groups with a protocol that reads no topics, such as Kafka Connect's. */
  readonly otherProtocols?: ReadonlySet<string>
}

export async function formatGroupList(
  listed: readonly ListedGroup[],
  { cluster, isFolded, isComplete, showsType = false, otherProtocols }: ListOptions,
  { options, machine }: Call,
): Promise<string> {
  const shown = listed
    .filter(({ group, state }) => !isFolded || !isLeftoverGroup(group, state))
    .sort((a, b) => compareNames(a.group, b.group))
  const names = shown.map(({ group, type }) => ({
    group,
    type,
    commitsOffsets: type !== 'Share' && !otherProtocols?.has(group),
  }))
  const overview = await readOverview(cluster, names, timeoutMs)
  const mayHide = mayHideNames(cluster)
  const groups = shown.map((group) => summarize(group, overview.get(group.group)!, mayHide))
  const samples = [...overview.values()].map(({ sampled }) => sampled)
  const backlog = new Tally(
    samples.map((sampled) => {
      if (sampled === null) return 'idle'
      return sampled instanceof Unknown ? sampled : classifyBacklog(sampled, { mayHide })
    }),
    { isComplete },
  )
  const verdict = [
    describeMembers(groups, isComplete),
    describeBacklog(backlog, { namesTotal: false }),
    describePossibleGaps(
      samples.flatMap((sampled) => (sampled instanceof Unknown ? [] : (sampled ?? []))),
    ),
    (backlog.unknown.has('unasked') || backlog.unknown.has('late')) &&
      `To measure every group, run "${formatCommand(['lag'], readTargetOptions(options))}".`,
  ]
  const leftovers = listed.length - shown.length
  const folded = `${plural(leftovers, 'empty group')} of console-consumer not shown; --state lists all`
  const figures = groups.flatMap((group) => [columns.members.text(group), columns.lag.text(group)])
  const sheet = sheetOf(
    groups,
    [
      shareColumn(columns.name),
      (showsType || groups.some(({ type }) => type !== groups[0]!.type)) &&
        shareColumn(columns.type),
      shareColumn(columns.state),
      shareColumn(columns.members),
      shareColumn(columns.lag),
      groups.some(({ hasDeleted }) => hasDeleted) && [
        'NOTE',
        'left',
        ({ hasDeleted }) => (hasDeleted ? toned('lost unread records', 'bad') : ''),
      ],
    ],
    {
      notes: [
        ...explainMarks(figures, markMeanings),
        ...(leftovers > 0 ? [toned(folded, 'dim')] : []),
      ],
      verdict: verdict.filter(Boolean).join(' '),
    },
  )
  return formatTable(sheet, machine)
}

function summarize(
  { group, type, state }: ListedGroup,
  { description, sampled }: GroupOverview,
  mayHide: boolean,
): GroupSummary {
  const lag = sumLag(sampled, mayHide)
  // Kafka Connect and schema registries use classic groups for protocols of their own.
  const protocol = description?.type === 'classic' ? description.protocolType : ''
  return {
    id: group,
    type: ['', 'consumer'].includes(protocol) ? type.toLowerCase() : protocol,
    state: description?.state ?? state,
    members: description?.members.length ?? (state === 'Empty' ? 0 : null),
    topics: [],
    lag: lag && getKnown(lag),
    isLagLowerBound: lag?.isLowerBound ?? false,
    isLagUpperBound: lag?.isUpperBound ?? false,
    timeLagMs: null,
    hasDeleted: !(sampled instanceof Unknown) && sampled?.rows.some(hasLostRecords) === true,
  }
}

/** Null if the group has no partitions. An unknown lag is a lower bound of 0. */
function sumLag(sampled: GroupOverview['sampled'], mayHide: boolean): Figure<bigint> | null {
  if (sampled instanceof Unknown) return { value: 0n, isLowerBound: true }
  if (sampled === null) return null
  const { rows, error } = sampled
  const isPartial = error !== null || (mayHide && rows.length === 0)
  return rows.length === 0 && !isPartial ? null : sumUnread(rows, { isPartial })
}

function describeMembers(groups: readonly GroupSummary[], isComplete: boolean): string | null {
  const tally = new Tally(
    groups.map(({ members, state }) => {
      if (members !== null) return members > 0 ? 'alive' : 'empty'
      // Without a description, the listed state still says whether a group has members.
      return state === 'Unknown' ? new Unknown('late') : 'alive'
    }),
    { isComplete },
  )
  if (tally.isNone('alive'))
    return tally.total === 0 ? 'There are no other groups.' : 'No group has members.'
  if (tally.total === 0) return null
  const alive = tally.count('alive')
  const share = `${exactText(alive)} of ${plural(tally.total, 'group')}`
  return `${tally.unknownCount > 0 ? 'At least ' : ''}${share} ${alive === 1 ? 'has' : 'have'} members.`
}
