/** What the tools for groups print if a request fails. */
import { nearest } from '../../base/nearest.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { type GroupFilter, listGroups } from '../../client/admin/list-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import {
  exceptionOf,
  exceptionText,
  javaText,
  runtimeError,
  textOf,
} from '../../compat/exceptions.ts'
import { isClosedPipe, isFinal, ToolError } from '../../compat/tool-error.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { adminEvent } from '../output/log.ts'
import { type Call, failureCode } from '../run/invocation.ts'
import type { Machine } from '../run/machine.ts'
import { withHelp } from '../run/reports.ts'

type Kind = 'consumer' | 'share' | 'streams'

// Kafka's tools report a failed request on stdout.
export function failureOf(kind: Kind, cause: unknown, machine: Machine, code = 1): ToolError {
  // Kafka's tool wraps the exception of an unreadable --command-config file in a RuntimeException.
  const isOfFile = /^java\.(nio\.file|io)\./.test(exceptionOf(cause))
  const error = isOfFile ? runtimeError(cause) : cause
  if (exceptionOf(error) === 'java.lang.IllegalArgumentException') return withHelp(error)
  const output = {
    stdout: `\nError: Executing ${kind} group command failed due to ${textOf(error)}\n`,
    stderr: logged(kind, error, machine) + exceptionText(error),
  }
  return new ToolError(describeError(error), { output, code, cause: error })
}

/** After a failed request, Kafka's tools for consumer and share groups exit with 0. */
export const failureOfCall = (kind: Kind, error: unknown, call: Call): unknown =>
  isFinal(error) || isClosedPipe(error)
    ? error
    : failureOf(kind, error, call.machine, failureCode(call))

const describing = {
  consumer: { request: 'ConsumerGroupDescribe', of: 'DescribeConsumerGroupsHandler', end: '.' },
  share: { request: 'DescribeShareGroups', of: 'DescribeShareGroupsHandler', end: '' },
  streams: { request: 'DescribeStreamsGroups', of: 'DescribeStreamsGroupsHandler', end: '' },
} as const satisfies Record<Kind, unknown>

// Kafka's admin client logs this event before it throws.
function logged(kind: Kind, error: unknown, { clock }: Machine): string {
  const isInvalid = javaText(error).endsWith(
    'java.util.concurrent.ExecutionException: org.apache.kafka.common.errors.InvalidGroupIdException: The group id is invalid.',
  )
  if (!isInvalid) return ''
  const { request, of, end } = describing[kind]
  const text = `\`${request}\` request for group id  failed due to unexpected error INVALID_GROUP_ID${end}`
  return adminEvent(clock, text, { of })
}

/** Throws the error with the name of a similar group, if the one that is named does not exist. */
export async function suggestGroup(
  error: unknown,
  [named = '', ...others]: readonly string[],
  cluster: Cluster,
  filter: GroupFilter = {},
): Promise<never> {
  const sentence = describeError(error)
  if (others.length > 0 || sentence !== `Group ${named} not found.`) throw error
  const { groups } = await listGroups(cluster, filter)
  const meant = nearest(
    named,
    groups.map(({ groupId }) => groupId),
  )
  throw meant === null ? error : new ToolError(`${sentence} Did you mean ${terminalText(meant)}?`)
}
