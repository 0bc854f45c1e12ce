import { uncaught } from '../../errors/reports.ts'
import { failureOf, suggestGroup } from '../../groups/failures.ts'
import { list } from '../../groups/list-by-type.ts'
import { adminOf, type Run } from '../../groups/requests.ts'
import { adminTool } from '../../run/admin-tool.ts'
import { isForPerson } from '../../run/machine.ts'
import { type Action, ensureSensible } from './checks.ts'
import { shareGroupsDeclaration } from './declaration.ts'
import { deleteGroups } from './delete.ts'
import { deleteOffsets } from './delete-offsets.ts'
import { describe } from './describe.ts'
import { resetOffsets } from './reset.ts'

export const shareGroups = adminTool<Action>(shareGroupsDeclaration, {
  check: ensureSensible,
  async act({ options, cluster, machine, wanted }) {
    const admin = adminOf(cluster, Number(options.long('timeout')))
    try {
      return await actions[wanted]({ options, admin, machine })
    } catch (error) {
      if (!isForPerson(machine)) throw error
      return suggestGroup(error, options.all('group'), cluster, { types: ['share'] })
    }
  },
  failure: (error, machine) => failureOf('share', error, machine),
  parserFailure: uncaught,
})

const actions: { readonly [A in Action]: (run: Run) => Promise<number | undefined> } = {
  list,
  describe,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
}
