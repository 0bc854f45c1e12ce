import { describeError } from '../../../protocol/describe-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { exceptionText, executionError, textOf } from '../../errors/exceptions.ts'
import { uncaught } from '../../errors/reports.ts'
import { ToolError } from '../../errors/tool-error.ts'
import { jsonLine } from '../../output/json.ts'
import { adminTool, type Run } from '../../run/admin-tool.ts'
import { cancel } from './cancel.ts'
import { type Action, onlyAction } from './checks.ts'
import { reassignPartitionsDeclaration as declaration } from './declaration.ts'
import { execute } from './execute.ts'
import { generate } from './generate.ts'
import { list } from './list.ts'
import { verify } from './verify.ts'

/** Like Kafka's tool, this one prints errors to stdout. */
function failure(cause: unknown): ToolError {
  const error = isOfController(cause) ? executionError(cause) : cause
  const stdout = `Error: ${textOf(error)}\n${exceptionText(error)}\n`
  return new ToolError(describeError(error), { output: { stdout }, cause: error })
}

// The first request fails with this error if the address belongs to a controller and the action
// needs a broker, or the other way round.
function isOfController(error: unknown): boolean {
  return error instanceof KafkaError && error.error === 'MISMATCHED_ENDPOINT_TYPE'
}

const perform: { readonly [A in Action]: (run: Run) => Promise<void> } = {
  generate,
  execute: withJson(execute),
  verify,
  cancel: withJson(cancel),
  list,
}

/**
 * For actions that print Kafka's messages while they run. With `--output json` the messages go to
 * stderr, and the result goes to stdout as JSON.
 */
function withJson(act: (run: Run) => Promise<unknown>): (run: Run) => Promise<void> {
  return async (run) => {
    const { form, machine } = run
    if (form !== 'json') return void (await act(run))
    const data = await act({ ...run, machine: { ...machine, stdout: machine.stderr } })
    machine.stdout.write(jsonLine(data))
  }
}

export const reassignPartitions = adminTool(declaration, {
  check: onlyAction,
  act: ({ wanted: action, ...run }) => perform[action](run),
  failure,
  parserFailure: uncaught,
})
