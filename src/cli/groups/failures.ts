/** What the tools for groups print if a request fails. */

import { describeMissingName } from '../../base/missing-name.ts'
import { nearest } from '../../base/nearest.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { type GroupFilter, listGroups } from '../../client/admin/list-groups.ts'
import { listTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import {
  exceptionOf,
  exceptionText,
  javaText,
  runtimeError,
  textOf,
} from '../../compat/exceptions.ts'
import { isClosedPipe, isFinal, ToolError } from '../../compat/tool-error.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { readTargetOptions } from '../connect/target.ts'
import { adminEvent } from '../output/log.ts'
import { type Call, failureCode } from '../run/invocation.ts'
import type { Machine } from '../run/machine.ts'
import { withHelp } from '../run/reports.ts'
import type { Run } from './requests.ts'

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

/** Why a group or its offsets weren't deleted, and what to do about it. */
export async function explainRefusal(
  group: string,
  error: unknown,
  run: Run,
): Promise<[sentence: string, ...hints: string[]]> {
  const kind = exceptionOf(error).split('.').at(-1)
  if (kind === 'GroupIdNotFoundException')
    return [describeMissingName('group', group, await listGroupNames(run.admin.cluster))]
  if (kind !== 'GroupNotEmptyException') return [`${group} wasn't changed: ${describeError(error)}`]
  const command = formatCommand(['lag', group, '--members'], readTargetOptions(run.options))
  return [`${group} still has members`, `To see them, run "${command}".`]
}

/** Throws the error. If a named group doesn't exist, its sentence then suggests a similar one. */
export async function suggestGroup(
  error: unknown,
  named: readonly string[],
  cluster: Cluster,
  filter: GroupFilter = {},
  { mayBeTopic = false } = {},
): Promise<never> {
  const name = named.find((group) => describeError(error) === `Group ${group} not found.`)
  if (name === undefined) throw error
  const groups = await listGroupNames(cluster, filter)
  const isTopicMeant = mayBeTopic && nearest(name, groups) === null
  const topics = isTopicMeant
    ? (await listTopics(cluster).catch(() => [])).map((topic) => topic.name)
    : []
  const kind = nearest(name, topics) === null ? 'group' : 'group or topic'
  const sentence = terminalText(describeMissingName(kind, name, [...groups, ...topics]))
  if (!(error instanceof ToolError)) throw new ToolError(sentence, { cause: error })
  // A pipe still gets the text of its exception.
  error.message = sentence
  throw error
}

/** For a suggestion, which isn't worth an error of its own. */
export async function listGroupNames(
  cluster: Cluster,
  filter: GroupFilter = {},
): Promise<string[]> {
  const listed = await listGroups(cluster, filter).catch(ignoreKafkaError)
  return listed?.groups.map(({ groupId }) => groupId) ?? []
}
