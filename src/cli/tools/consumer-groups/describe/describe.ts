import { describeGroups } from '../../../../client/admin/describe-groups.ts'
import { readRows, withShareProgress } from '../../../../inspect/lag/rows.ts'
import { showMembers } from '../../../groups/describe/members.ts'
import { showStates } from '../../../groups/describe/states.ts'
import { describeInOrder, type Run, selectGroups } from '../../../groups/requests.ts'
import { chosenForm } from '../../../output/form.ts'
import { showOffsets } from './offsets.ts'

/** `--describe`: prints offsets, members or state, one group after the other. */
export async function describe(run: Run): Promise<undefined> {
  const { options, admin, machine } = run
  const form = chosenForm(options, machine)
  const request = options.has('any-type')
    ? (await import('../../../../client/admin/any-groups.ts')).describeAnyGroups
    : describeGroups
  const groups = await describeInOrder(admin, await selectGroups(run), request)
  const how = { verbose: options.has('verbose'), form, machine }
  if (options.has('members')) await showMembers(groups, how)
  else if (options.has('state')) await showStates(groups, how)
  else await showOffsets(await readRows(admin, await withShareProgress(admin, groups)), how)
}
