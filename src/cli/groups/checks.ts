import { usageError } from '../../compat/tool-error.ts'
import type { ToolOption } from '../option-names.ts'
import { refuseTogether, requireOptions } from '../options/checks.ts'
import type { Options } from '../options/options.ts'
import { shows } from '../output/display.ts'
import { isOwnCommand } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'

export const actions = [
  'list',
  'describe',
  'delete',
  'reset-offsets',
  'delete-offsets',
  'validate-regex',
] as const
/**
 * `--history` is an action that Kafka's tool lacks. Kafka's error message, which lists the actions,
 * does not name it.
 */
export type Action = (typeof actions)[number] | 'history'

/**
 * The options that say where `--reset-offsets` moves a group, in the order in which Kafka's tool
 * compares them.
 */
export const scenarios = [
  'to-offset',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'to-current',
  'shift-by',
  'from-file',
] as const

/**
 * With one of these options, `--describe` prints a report about lag that Kafka's tool does not
 * have.
 */
export const lagModes = ['watch', 'until-lag', 'max-lag', 'max-time-lag', 'since'] as const

/** Whether `--describe` prints our lag report instead of Kafka's table of offsets. */
export function isLagReport(options: Options): boolean {
  return lagModes.some((mode) => options.has(mode)) || options.text('output') === 'prometheus'
}

/** Kafka's tool leaves share groups and streams groups to other tools. Our own reports do not. */
export const isOfAnyType = (options: Options): boolean =>
  options.has('any-type') || options.has('history') || isLagReport(options)

const modeWarning =
  'WARN: No action will be performed as the --execute option is missing. In version 5.0, this command will require either --dry-run or --execute to be specified. You should add the --dry-run option explicitly if you are scripting this command and want to keep the current default behavior without prompting.\n'

/** Whether Kafka's long warning about a missing `--execute` gives way to a line after the plan. */
export const prefersBriefNotes = (machine: Machine): boolean =>
  shows('remarks', machine) || isOwnCommand(machine)

/**
 * Checks everything that can be checked without a broker. Like Kafka's tool, it counts the actions
 * last.
 */
export function validateOptions(
  options: Options,
  { needsServer, machine }: { needsServer: boolean; machine: Machine },
): Action {
  if (needsServer && !options.has('validate-regex')) requireOptions(options, 'bootstrap-server')
  if (options.has('describe')) ensureDescribable(options)
  if (options.has('delete')) {
    requireGroups(options, 'delete')
    if (options.has('topic')) {
      throw usageError(
        'The consumer does not support topic-specific offset deletion from a consumer group.',
      )
    }
  }
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    throw usageError('Option [delete-offsets] takes the following options: [topic], [group]')
  }
  if (options.has('reset-offsets')) ensureResettable(options, machine)
  refuseTogether(options, 'group', ['all-groups', 'list'])
  // Kafka's tool can't filter by topic. Jackdaw's own lag reports can.
  const isOwnReport = options.has('describe') && isOfAnyType(options)
  refuseTogether(
    options,
    'topic',
    isOwnReport ? ['list', 'members', 'state', 'history'] : ['list', 'describe'],
  )
  const given = actions.filter((action) => options.has(action))
  // `--since` needs `--describe`, so people add it here, too.
  const isOnlyDescribe = given.every((action) => action === 'describe') && !isLagReport(options)
  if (options.has('history') && (given.length === 0 || isOnlyDescribe)) {
    requireGroups(options, 'history')
    return 'history'
  }
  refuseTogether(options, 'history', actions)
  if (given.length === 1) return given[0]!
  throw usageError(
    `Command must include exactly one action: ${actions.map((action) => `--${action}`).join(', ')}`,
  )
}

export function requireGroups(options: Options, action: Action): void {
  if (options.has('group') || options.has('all-groups')) return
  throw usageError(
    `Option [${action}] takes one of these options: [all-groups], [group]`,
    'add --group NAME or --all-groups',
  )
}

export function ensureDescribable(options: Options): void {
  requireGroups(options, 'describe')
  const views = (['members', 'offsets', 'state'] as const).filter((view) => options.has(view))
  if (views.length > 1) {
    throw usageError(
      'Option [describe] takes at most one of these options: [members], [offsets], [state]',
    )
  }
  for (const view of ['members', 'state'] as const) refuseTogether(options, view, lagModes)
  refuseTogether(options, 'since', lagModes.slice(0, -1))
  if (options.has('state') && options.text('state') !== undefined) {
    throw usageError('Option [describe] does not take a value for [state]')
  }
}

function ensureResettable(options: Options, machine: Machine): void {
  if (options.has('dry-run') || options.has('execute')) requireMode(options)
  else if (!prefersBriefNotes(machine)) machine.stderr.write(modeWarning)
  requireGroups(options, 'reset-offsets')
  ensureOneScenario(options)
}

/** Throws unless there is exactly one of `--dry-run` and `--execute`. */
export function requireMode(options: Options): void {
  if (options.has('dry-run') && options.has('execute')) {
    throw usageError('Option [reset-offsets] only accepts one of [execute] and [dry-run]')
  }
  if (options.has('dry-run') || options.has('execute')) return
  throw usageError(
    'Option [reset-offsets] takes the option: [execute] or [dry-run]',
    'add --dry-run to preview the new offsets, or --execute to apply them',
  )
}

export function ensureOneScenario(
  options: Options,
  names: readonly ToolOption[] = scenarios,
): void {
  for (const name of names) {
    refuseTogether(
      options,
      name,
      names.filter((other) => other !== name),
    )
  }
}

const gates = ['until-lag', 'max-lag', 'max-time-lag'] as const

export const isGate = ({ options }: { readonly options: Options }): boolean =>
  gates.some((gate) => options.has(gate))
