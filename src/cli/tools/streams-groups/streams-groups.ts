import { exceptionOf } from '../../../compat/exceptions.ts'
import { deleteOffsets as deleteOffsetsIn } from '../../groups/delete-offsets.ts'
import { failureOf, suggestGroup } from '../../groups/failures.ts'
import { list } from '../../groups/list-by-type.ts'
import { adminOf, type Run, readUserTimeoutMs } from '../../groups/requests.ts'
import { readScenarioValues } from '../../groups/reset/scenarios.ts'
import { adminTool } from '../../run/admin-tool.ts'
import { explainsFailures } from '../../run/audience.ts'
import { terse, withHelp } from '../../run/reports.ts'
import { type Action, validateOptions } from './checks.ts'
import { streamsGroupsDeclaration } from './declaration.ts'
import { deleteGroups } from './delete.ts'
import { describe } from './describe.ts'
import { readInputOffsets } from './requests.ts'
import { resetOffsets } from './reset.ts'

export const tool = adminTool(streamsGroupsDeclaration, {
  check: validateOptions,
  userTimeoutMs: readUserTimeoutMs,
  async act({ options, cluster, machine, wanted, gaps }) {
    readScenarioValues(options)
    const isReport = wanted === 'list' || wanted === 'describe'
    const admin = adminOf(cluster, Number(options.long('timeout')), isReport ? gaps : undefined)
    try {
      return await actions[wanted]({ options, admin, machine })
    } catch (error) {
      if (!explainsFailures(machine)) throw error
      return suggestGroup(error, options.all('group'), cluster, { types: ['streams'] })
    }
  },
  failure: (error, machine) =>
    exceptionOf(error).startsWith('joptsimple.')
      ? withHelp(error)
      : failureOf('streams', error, machine),
  parserFailure: terse,
})

const actions: { readonly [A in Action]: (run: Run) => Promise<number | undefined> } = {
  list: (run) => list(run, 'streams'),
  describe,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
}

async function deleteOffsets(run: Run): Promise<number> {
  const { options, admin } = run
  if (!options.has('all-input-topics')) return deleteOffsetsIn(run, options.all('input-topic'))
  const offsets = await readInputOffsets(admin, options.text('group')!)
  return deleteOffsetsIn(
    run,
    offsets.map(({ topic, partition }) => `${topic}:${partition}`),
  )
}
