/** A list of groups at a terminal: which are alive, and which are behind. */
import { compareNames } from '../../base/compare-names.ts'
import { exactText, plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { getKnown } from '../../inspect/lag/figure.ts'
import { type GroupOverview, readOverview } from '../../inspect/lag/overview.ts'
import { isLeftoverGroup } from '../../inspect/tool-groups.ts'
import type { GroupSummary } from '../../inspect/types.ts'
import { groupSummaryColumns as columns } from '../../inspect/watch/columns.ts'
import { explainMarks } from '../output/legend.ts'
import { shareColumn, sheetOf, toned } from '../output/sheet.ts'
import { formatTable } from '../output/table.ts'
import type { Machine } from '../run/machine.ts'
import { describeBacklog } from './backlog.ts'
import type { ListedGroup } from './requests.ts'

/** For all requests together. It leaves time to draw hundreds of rows within two seconds. */
const timeoutMs = 1800

const markMeanings = {
  '≤': 'may count offsets that hold nothing to read, or that the group starts after',
  '+': "lacks partitions that couldn't be measured",
  '?': "has no leader, wasn't answered within two seconds, or needs a permission",
}

/** `isFolded` only counts the groups that console consumers have left behind. */
export async function formatGroupList(
  listed: readonly ListedGroup[],
  {
    cluster,
    isFolded,
    showsType = false,
  }: { cluster: Cluster; isFolded: boolean; showsType?: boolean },
  machine: Machine,
): Promise<string> {
  const shown = listed
    .filter(({ group, state }) => !isFolded || !isLeftoverGroup(group, state))
    .sort((a, b) => compareNames(a.group, b.group))
  const overview = await readOverview(
    cluster,
    shown.map(({ group }) => group),
    timeoutMs,
  )
  const groups = shown.map((group) => summarize(group, overview.get(group.group)!))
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
    ],
    {
      notes: [
        ...explainMarks(figures, markMeanings),
        ...(leftovers > 0 ? [toned(folded, 'dim')] : []),
      ],
      verdict: judgeGroups(groups),
    },
  )
  return formatTable(sheet, machine)
}

function summarize(
  { group, type, state }: ListedGroup,
  { description, lag }: GroupOverview,
): GroupSummary {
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
  }
}

function judgeGroups(groups: readonly GroupSummary[]): string {
  if (groups.length === 0) return 'There are no other groups.'
  // Without a description, the listed state still says whether a group has members.
  const isAlive = ({ members, state }: GroupSummary) =>
    members === null ? state !== 'Unknown' : members > 0
  const alive = groups.filter(isAlive).length
  const isOpen = groups.some(({ members, state }) => members === null && state === 'Unknown')
  const share = `${isOpen ? 'At least ' : ''}${exactText(alive)} of ${plural(groups.length, 'group')}`
  const members =
    alive === 0 && !isOpen
      ? 'No group has members.'
      : `${share} ${alive === 1 ? 'has' : 'have'} members.`
  return [members, describeBacklog(groups, { namesTotal: false })].filter(Boolean).join(' ')
}
