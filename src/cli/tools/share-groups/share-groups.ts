import { javaText } from '../../../compat/exceptions.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { chooseDeletable, deleteAll, printDeletions } from '../../groups/delete.ts'
import { failureOf, failureOfCall, suggestGroup } from '../../groups/failures.ts'
import { list } from '../../groups/list-by-type.ts'
import { adminOf, type Run, readUserTimeoutMs } from '../../groups/requests.ts'
import { chosenForm } from '../../output/form.ts'
import { adminTool } from '../../run/admin-tool.ts'
import { isForPerson } from '../../run/audience.ts'
import { failureCode } from '../../run/invocation.ts'
import { uncaught } from '../../run/reports.ts'
import { type Action, validateOptions } from './checks.ts'
import { shareGroupsDeclaration } from './declaration.ts'
import { deleteOffsets } from './delete-offsets.ts'
import { describe } from './describe.ts'
import { resetOffsets } from './reset.ts'

export const tool = adminTool(shareGroupsDeclaration, {
  check: validateOptions,
  userTimeoutMs: readUserTimeoutMs,
  async act({ options, cluster, machine, wanted, gaps }) {
    const isReport = wanted === 'list' || wanted === 'describe'
    const admin = adminOf(cluster, Number(options.long('timeout')), isReport ? gaps : undefined)
    try {
      return await actions[wanted]({ options, admin, machine })
    } catch (error) {
      if (!isForPerson(machine)) throw error
      return suggestGroup(error, options.all('group'), cluster, { types: ['share'] })
    }
  },
  failure: (error, machine) => failureOf('share', error, machine),
  callFailure: (error, call) => failureOfCall('share', error, call),
  parserFailure: uncaught,
})

const actions: { readonly [A in Action]: (run: Run) => Promise<number | undefined> } = {
  list,
  describe,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
}

/** `--delete`. */
async function deleteGroups(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const form = chosenForm(options, machine)
  const describe = form === 'table' ? describeError : javaText
  const { refused, left } = await chooseDeletable(run, 'share', describe)
  const deletions = [...refused, ...(await deleteAll(admin, left, describe))]
  await printDeletions('share', deletions, run)
  return deletions.some(({ fault }) => fault !== null) ? failureCode({ options, machine }) : 0
}
