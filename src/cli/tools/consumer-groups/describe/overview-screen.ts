/** `jackdaw lag` and `jackdaw lag TOPIC` at a terminal: one row for each group, the worst first. */
import { compareNames } from '../../../../base/compare-names.ts'
import { formatCommand } from '../../../../inspect/connect-options.ts'
import { describeNone } from '../../../../inspect/hidden.ts'
import { type Backlog, classifyBacklog } from '../../../../inspect/lag/backlog.ts'
import { formatGroupNotes } from '../../../../inspect/lag/notes.ts'
import { summarizeLag } from '../../../../inspect/lag/summary.ts'
import type { GroupLag } from '../../../../inspect/lag/tracker.ts'
import { Tally } from '../../../../inspect/tally.ts'
import type { GroupSummary } from '../../../../inspect/types.ts'
import { groupSummaryColumns as columns } from '../../../../inspect/watch/columns.ts'
import { readTargetOptions } from '../../../connect/target.ts'
import { describeBacklog } from '../../../groups/backlog.ts'
import { describeState } from '../../../groups/describe/shared.ts'
import { shareColumn, sheetOf } from '../../../output/sheet.ts'
import { formatTable } from '../../../output/table.ts'
import type { Call } from '../../../run/invocation.ts'
import type { LagScope } from '../lag/scope.ts'
import { explainGaps, listGroupNotes } from './group-screen.ts'

export function formatLagOverview(
  measured: readonly GroupLag[],
  scope: LagScope,
  call: Call & { readonly mayHide: boolean },
): string {
  const isComplete = scope.unlisted.length === 0
  // Standard error says that a topic has no groups, or why none could be listed.
  if (measured.length === 0)
    return isComplete && scope.topics.length === 0
      ? `There are ${describeNone('groups', call.mayHide)}.\n`
      : ''
  const groups = measured.map((group) => summarize(group, call.mayHide)).sort(compareWorst)
  const backlog = new Tally(
    measured.map((group) => classifyBacklog(group, call)),
    { isComplete },
  )
  const notes = measured.flatMap((group) => {
    const state = group.state === 'Empty' ? null : describeState(group.state)
    const texts = [...(state === null ? [] : [`it ${state}`]), ...listGroupNotes(group)]
    return texts.map((text) => ({ id: group.group, text }))
  })
  const verdict = [
    describeVerdict(backlog, scope),
    groups.some(({ lag }) => lag !== 0n) &&
      `For partitions, run "${formatCommand(['lag', 'GROUP'], readTargetOptions(call.options))}".`,
  ]
  const sheet = sheetOf(
    groups,
    [
      shareColumn(columns.name),
      shareColumn(columns.lag),
      shareColumn(columns.behind),
      shareColumn(columns.members),
      scope.topics.length !== 1 && shareColumn(columns.topics, 'aside'),
    ],
    {
      ...(scope.topics.length === 1 && { title: { name: scope.topics[0]! } }),
      expendable: ['TOPICS'],
      notes: [...formatGroupNotes(notes, Number.POSITIVE_INFINITY), ...explainGaps(measured)],
      verdict: verdict.filter(Boolean).join(' '),
    },
  )
  return formatTable(sheet, call.machine)
}

function describeVerdict(backlog: Tally<Backlog>, { isDenied, topics }: LagScope): string {
  const sentence = describeBacklog(backlog, { namesTotal: true })
  if (!isDenied) return sentence ?? 'No group has committed offsets or assigned partitions.'
  const denial = `You may not describe a group named ${topics[0]}, so these are the other groups of that topic.`
  const isClear = sentence === null || backlog.isNone('behind', 'overtaken', 'doubtful')
  return `${denial} ${isClear ? `None of them is behind, but ${topics[0]} may be.` : sentence}`
}

function summarize(measured: GroupLag, mayHide: boolean): GroupSummary {
  const { group, type, state, description, rows } = measured
  return {
    id: group,
    type: type ?? '',
    state,
    members: description?.members.length ?? null,
    topics: [...new Set(rows.map(({ topic }) => topic))].sort(compareNames),
    ...summarizeLag(measured),
    ...(mayHide && rows.length === 0 && { isLagLowerBound: true, isTimeLagLowerBound: true }),
  }
}

/** A lag that is unknown, even in part, may be the largest. Groups without partitions come last. */
function compareWorst(a: GroupSummary, b: GroupSummary): number {
  const rank = ({ lag, isLagLowerBound }: GroupSummary) =>
    isLagLowerBound ? Number(lag !== null) : 2
  return rank(a) - rank(b) || Number((b.lag ?? -1n) - (a.lag ?? -1n)) || compareNames(a.id, b.id)
}
