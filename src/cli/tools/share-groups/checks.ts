import { usageError } from '../../../compat/tool-error.ts'
import { ensureDescribable, ensureOneScenario, requireMode } from '../../groups/checks.ts'
import { refuseTogether, requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { type ShareGroupsOption, shareGroupsDeclaration } from './declaration.ts'

const { actions } = shareGroupsDeclaration
export type Action = (typeof actions)[number]

/** Usage errors name these as Kafka 4.3 does. */
const namedScenarios = ['to-datetime', 'to-earliest', 'to-latest'] as const
const scenarios = [...namedScenarios, 'to-offset', 'to-current', 'from-file'] as const

/** Checks the command line in the order of Kafka's tool. */
export function validateOptions(
  options: Options<ShareGroupsOption>,
  { needsServer }: { needsServer: boolean },
): Action {
  if (needsServer) requireOptions(options, 'bootstrap-server')
  if (options.has('describe')) ensureDescribable(options)
  if (options.has('delete')) ensureDeletable(options)
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    throw usageError('Option [delete-offsets] takes the following options: [group], [topic]')
  }
  if (options.has('reset-offsets')) ensureResettable(options)
  refuseTogether(options, 'group', ['all-groups', 'list'])
  refuseTogether(options, 'topic', ['list', 'describe'])
  const given = actions.filter((action) => options.has(action))
  if (given.length === 1) return given[0]!
  throw usageError(
    `Command must include exactly one action: ${actions.map((action) => `--${action}`).join(', ')}.`,
  )
}

function ensureDeletable(options: Options<ShareGroupsOption>): void {
  const [isNamed, isOfAll] = [options.has('group'), options.has('all-groups')]
  if (!isNamed && !isOfAll) {
    throw usageError(
      'Option [delete] takes the options [group] or [all-groups]',
      'add --group NAME or --all-groups',
    )
  }
  if (isNamed && isOfAll) {
    throw usageError('Option [delete] takes either [group] or [all-groups], not both.')
  }
  if (options.has('topic')) {
    throw usageError(
      'Option [delete] does not take the option: [topic]',
      '--delete deletes whole groups; --delete-offsets is for single topics',
    )
  }
}

function ensureResettable(options: Options<ShareGroupsOption>): void {
  requireMode(options)
  if (!options.has('group')) {
    throw usageError('Option [reset-offsets] takes the option: [group]', 'add --group NAME')
  }
  refuseTogether(options, 'topic', ['from-file'])
  refuseTogether(options, 'all-topics', ['from-file'])
  if (!(['topic', 'all-topics', 'from-file'] as const).some((scope) => options.has(scope))) {
    throw usageError(
      'Option [reset-offsets] takes one of these options: [all-topics], [topic]',
      'add --topic NAME or --all-topics',
    )
  }
  if (!scenarios.some((scenario) => options.has(scenario))) {
    throw usageError(
      `Option [reset-offsets] takes one of these options: ${namedScenarios.map((each) => `[${each}]`).join(', ')}`,
      'add --to-earliest, --to-latest, --to-datetime TIME, --to-offset N or --from-file FILE',
    )
  }
  ensureOneScenario(options, scenarios)
}
