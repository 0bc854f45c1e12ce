import { usageError } from '../../../compat/tool-error.ts'
import { isUsedBy } from '../../options/declare.ts'
import type { Options } from '../../options/options.ts'
import { type ReassignPartitionsOption, reassignPartitionsDeclaration } from './declaration.ts'

const { actions, options: declarations } = reassignPartitionsDeclaration
export type Action = (typeof actions)[number]

const required = {
  generate: ['topics-to-move-json-file', 'broker-list'],
  execute: ['reassignment-json-file'],
  verify: ['reassignment-json-file'],
  cancel: ['reassignment-json-file'],
  list: [],
} as const satisfies Record<Action, readonly ReassignPartitionsOption[]>

/**
 * Checks the command line and returns its only action. The order of the checks is that of Kafka's
 * tool.
 */
export function onlyAction(
  options: Options<ReassignPartitionsOption>,
  { needsServer }: { needsServer: boolean },
): Action {
  const chosen = actions.filter((action) => options.has(action))
  if (chosen.length !== 1) {
    const names = actions.map((action) => `--${action}`).join(', ')
    throw usageError(`Command must include exactly one action: ${names}`)
  }
  const action = chosen[0]!
  const [server, controller] = (['bootstrap-server', 'bootstrap-controller'] as const).map((name) =>
    options.has(name),
  )
  if (server && controller) {
    throw usageError("Please don't specify both --bootstrap-server and --bootstrap-controller")
  }
  if (needsServer && !server && !controller) {
    throw usageError('Please specify either --bootstrap-server or --bootstrap-controller')
  }
  for (const name of required[action]) {
    if (!options.has(name)) throw usageError(`Missing required argument "[${name}]"`)
  }
  const unused = declarations.filter((option) => !isUsedBy(option, action))
  const odd = options.given.find((name) => unused.some((option) => option.name === name))
  if (odd !== undefined) {
    throw usageError(`Option "[${odd}]" can't be used with action "[${action}]"`)
  }
  return action
}
