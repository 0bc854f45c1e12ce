import { usageError } from '../../../compat/tool-error.ts'
import { refuseMisplaced, refuseTogether, requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { standsInForKafka } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { TopicsOption } from './declaration.ts'
import { topicsDeclaration } from './declaration.ts'

const { actions } = topicsDeclaration
export type Action = (typeof actions)[number]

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
    const hasConfigs = altersConfigs(options, machine)
    if (options.has('config') && !hasConfigs) throw usageError(configChangeRefusal)
    if (options.has('replication-factor') && applies('alterMore', machine)) {
      refuseTogether(options, 'replica-assignment', ['replication-factor'])
    } else if (!hasConfigs || options.has('replica-assignment')) {
      requireOptions(options, 'partitions')
      refuseTogether(options, 'replication-factor', ['alter'])
    }
  }
  if (action === 'create') {
    refuseTogether(options, 'replica-assignment', ['partitions', 'replication-factor'])
  }
  refuseMisplaced(options, topicsDeclaration.options, action)
  if (options.has('key')) requireOptions(options, 'topic')
}

const configChangeRefusal =
  'Option combination "[[bootstrap-server], [config]]" can\'t be used with option "[alter]" ' +
  '(To alter topic configurations, the kafka-configs tool can be used.)'

/** Whether `--alter` changes configs, which Kafka's tool leaves to `kafka-configs`. */
export function altersConfigs(options: Options<TopicsOption>, machine: Machine): boolean {
  if (!options.has('alter') || !applies('alterMore', machine)) return false
  if (options.has('config')) return true
  // Kafka's tool accepts --delete-config beside --partitions, and ignores it.
  const isValidForKafka = options.has('partitions') && !options.has('replication-factor')
  return options.has('delete-config') && !(isValidForKafka && standsInForKafka(machine))
}
