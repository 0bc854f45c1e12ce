import { compareNames } from '../../../../base/compare-names.ts'
import { groupBy } from '../../../../base/group-by.ts'
import { comparePartitions } from '../../../../client/topic-partition.ts'
import { mayHideNames } from '../../../../inspect/hidden.ts'
import { LagSampler } from '../../../../inspect/lag/sampler.ts'
import { type GroupLag, GroupTracker } from '../../../../inspect/lag/tracker.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import {
  listMemberLags,
  type MemberLag,
  toFigureCell,
} from '../../../groups/describe/member-lags.ts'
import { membersTable } from '../../../groups/describe/members.ts'
import type { GroupView } from '../../../groups/describe/view.ts'
import type { Run } from '../../../groups/requests.ts'
import { type Sheet, sheetOf } from '../../../output/sheet.ts'
import { formatNotes, formatTable } from '../../../output/table.ts'
import type { LagScope } from '../lag/scope.ts'
import { explainGaps, judgeGroup } from './group-screen.ts'

export async function showMemberLags(
  groups: readonly GroupView[],
  scope: LagScope,
  run: Run,
): Promise<void> {
  const { options, machine } = run
  const measured = await measure(groups, scope, run)
  const mayHide = mayHideNames(run.admin.cluster)
  const blocks = groups.map(async (view) => {
    const group = measured.get(view.group)
    const lags = group === undefined ? [] : listMemberLags(group)
    // The members of a share group read the same partitions, so none has a lag of its own.
    const cells =
      view.type === 'share'
        ? undefined
        : new Map(lags.map(({ memberId, lag }) => [memberId, toFigureCell(lag)]))
    const table = await membersTable(view, {
      verbose: options.has('verbose'),
      machine,
      lags: cells,
    })
    const verdict =
      group === undefined ? `The lag of ${view.group} is unknown.` : judgeGroup(group, { mayHide })
    // With --verbose, the first table has the partitions.
    const assignments = options.has('verbose')
      ? ''
      : formatTable(toAssignmentSheet(view, lags), machine)
    return (
      (view.members.length === 0 ? '' : table) +
      (assignments && `\n${assignments}`) +
      formatNotes([...explainGaps(group ? [group] : []), verdict], machine)
    )
  })
  machine.stdout.write((await Promise.all(blocks)).join('\n'))
}

/** A row for each member and topic. Whole member IDs would leave no room for the partitions. */
function toAssignmentSheet({ members }: GroupView, lags: readonly MemberLag[]): Sheet {
  const names = new Map(lags.map(({ memberId, name }) => [memberId, name]))
  const rows = members.flatMap(({ consumerId, assignment }) =>
    [...groupBy(assignment.toSorted(comparePartitions), ({ topic }) => topic)].map(
      ([topic, own]) => ({
        name: names.get(consumerId) ?? consumerId,
        topic,
        partitions: own.map(({ partition }) => partition),
      }),
    ),
  )
  return sheetOf(
    rows.sort((a, b) => compareNames(a.name, b.name)),
    [
      ['CONSUMER', 'left', ({ name }) => name],
      ['TOPIC', 'left', ({ topic }) => topic],
      ['ASSIGNED', 'prose', ({ partitions }) => partitions.join(' ')],
    ],
  )
}

/** The members are the answer, so a lag that can't be measured doesn't fail the command. */
async function measure(
  groups: readonly GroupView[],
  { includes }: LagScope,
  { admin: { cluster, timeoutMs } }: Run,
): Promise<Map<string, GroupLag>> {
  try {
    const ids = groups.map(({ group }) => group)
    const sampler = new LagSampler({ cluster, timeoutMs }, { readsGaps: true })
    const sample = await sampler.sample(ids, { includes })
    return new Map(sample.groups.map((group) => [group.group, new GroupTracker().add(0, group)]))
  } catch (error) {
    if (error instanceof KafkaError) return new Map()
    throw error
  }
}
