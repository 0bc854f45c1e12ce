import { listPartitionReassignments, type Reassignment } from '../../../client/admin/cluster.ts'
import { comparePartitions, keyOf } from '../../../client/topic-partition.ts'
import { exceptionText, executionError, textOf } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { jsonLine } from '../../output/json.ts'
import { show } from '../../output/show.ts'
import { adminTool, type Run } from '../../run/admin-tool.ts'
import { uncaught } from '../../run/reports.ts'
import { cancel } from './cancel.ts'
import { type Action, onlyAction } from './checks.ts'
import type { ReassignPartitionsOption } from './declaration.ts'
import { reassignPartitionsDeclaration as declaration } from './declaration.ts'
import { execute } from './execute.ts'
import { generate } from './generate.ts'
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

const perform: { readonly [A in Action]: (run: Run<ReassignPartitionsOption>) => Promise<void> } = {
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
function withJson(
  act: (run: Run<ReassignPartitionsOption>) => Promise<unknown>,
): (run: Run<ReassignPartitionsOption>) => Promise<void> {
  return async (run) => {
    const { form, machine } = run
    if (form !== 'json') return void (await act(run))
    const data = await act({ ...run, machine: { ...machine, stdout: machine.stderr } })
    machine.stdout.write(jsonLine(data))
  }
}

export const tool = adminTool(declaration, {
  check: onlyAction,
  act: ({ wanted: action, ...run }) => perform[action](run),
  failure,
  parserFailure: uncaught,
})

async function list({ cluster, machine, form }: Run<ReassignPartitionsOption>): Promise<void> {
  const active = (await listPartitionReassignments(cluster)).sort(comparePartitions)
  await show(
    {
      json: () => active,
      plain: () =>
        active.length === 0
          ? 'No partition reassignments found.\n'
          : `Current partition reassignments:\n${active.map(line).join('')}`,
      table: () => ({
        head: ['TOPIC', 'PARTITION', 'REPLICAS', 'ADDING', 'REMOVING'],
        rows: active.map((each) => [
          each.topic,
          String(each.partition),
          each.replicas.join(','),
          each.addingReplicas.join(','),
          each.removingReplicas.join(','),
        ]),
        shapes: ['heading', 'right', 'left', 'left', 'left'],
      }),
    },
    { form, machine },
  )
}

function line(each: Reassignment): string {
  const side = (word: string, ids: readonly number[]) =>
    ids.length === 0 ? '' : ` ${word}: ${ids.join(',')}.`
  const sides = side('adding', each.addingReplicas) + side('removing', each.removingReplicas)
  return `${keyOf(each)}: replicas: ${each.replicas.join(',')}.${sides}\n`
}
