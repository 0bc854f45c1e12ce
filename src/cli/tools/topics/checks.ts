import { ToolError, usageError } from '../../../compat/tool-error.ts'
import { formatCommand } from '../../../inspect/connect-options.ts'
import { readTargetOptions } from '../../connect/target.ts'
import { refuseMisplaced, refuseTogether, requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import type { Machine } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { TopicsOption } from './declaration.ts'
import { topicsDeclaration } from './declaration.ts'

export type Action = 'create' | 'list' | 'describe' | 'alter' | 'delete'
const actions = ['create', 'list', 'describe', 'alter', 'delete'] as const

export function onlyAction(options: Options<TopicsOption>): Action {
  const given = actions.filter((action) => options.has(action))
  if (given.length === 1) return given[0]!
  throw usageError(
    'Command must include exactly one action: --list, --describe, --create, --alter or --delete',
  )
}

/** Checks the options before any request is sent. */
export function validateOptions(
  options: Options<TopicsOption>,
  action: Action,
  machine: Machine,
): void {
  const hasTopic = options.has('topic')
  if (action === 'describe' && options.has('if-exists') && !hasTopic && !options.has('topic-id')) {
    throw usageError('--topic or --topic-id is required to describe a topic')
  }
  if (action !== 'list' && action !== 'describe') requireOptions(options, 'topic')
  if (action === 'alter') {
    if (options.has('config')) {
      throw rejectConfigChange(options)
    }
    if (options.has('replication-factor') && applies('alterReplicas', machine)) {
      refuseTogether(options, 'replica-assignment', ['replication-factor'])
    } else {
      requireOptions(options, 'partitions')
      refuseTogether(options, 'replication-factor', ['alter'])
    }
  }
  if (action === 'create') {
    refuseTogether(options, 'replica-assignment', ['partitions', 'replication-factor'])
  }
  refuseMisplaced(options, topicsDeclaration.options, action)
}

function rejectConfigChange(options: Options<TopicsOption>): ToolError {
  const stderr =
    'Option combination "[[bootstrap-server], [config]]" can\'t be used with option "[alter]" ' +
    '(To alter topic configurations, the kafka-configs tool can be used.)\n'
  // kafka-configs needs brackets around a value that contains commas.
  const configs = options.all('config').map((pair) => pair.replace(/=(.*,.*)/, '=[$1]'))
  const change = [
    '--alter',
    '--topic',
    options.all('topic')[0] ?? '',
    '--add-config',
    configs.join(','),
  ]
  return new ToolError("this command can't change the configs of an existing topic", {
    output: { stderr },
    withHelp: true,
    hint: ({ of }) =>
      `Run: ${formatCommand(['configs', ...change], readTargetOptions(options), of)}`,
  })
}
