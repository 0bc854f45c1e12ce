import { mayHideOffsets } from '../../../../inspect/lag/backlog.ts'
import { LagSampler } from '../../../../inspect/lag/sampler.ts'
import { type GroupLag, GroupTracker } from '../../../../inspect/lag/tracker.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { listMemberLags, toFigureCell } from '../../../groups/describe/member-lags.ts'
import { membersTable } from '../../../groups/describe/members.ts'
import type { GroupView } from '../../../groups/describe/view.ts'
import type { Run } from '../../../groups/requests.ts'
import { formatNotes } from '../../../output/table.ts'
import type { LagScope } from '../lag/scope.ts'
import { explainGaps, judgeGroup } from './group-screen.ts'

export async function showMemberLags(
  groups: readonly GroupView[],
  scope: LagScope,
  run: Run,
): Promise<void> {
  const { options, machine } = run
  const measured = await measure(groups, scope, run)
  const mayHide = mayHideOffsets(run.admin.cluster)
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
    return (
      (view.members.length === 0 ? '' : table) +
      formatNotes([...explainGaps(group ? [group] : []), verdict], machine)
    )
  })
  machine.stdout.write((await Promise.all(blocks)).join('\n'))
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
