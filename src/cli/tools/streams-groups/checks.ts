import { usageError } from '../../../compat/tool-error.ts'
import {
  ensureDescribable,
  ensureOneScenario,
  requireGroups,
  requireMode,
} from '../../groups/checks.ts'
import { refuseTogether, requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { type StreamsGroupsOption, streamsGroupsDeclaration } from './declaration.ts'

const { actions } = streamsGroupsDeclaration
export type Action = (typeof actions)[number]

/** Checks the command line in the order of Kafka's tool. */
export function validateOptions(
  options: Options<StreamsGroupsOption>,
  { needsServer }: { needsServer: boolean },
): Action {
  if (needsServer) requireOptions(options, 'bootstrap-server')
  if (options.has('describe')) ensureDescribable(options)
  if (
    options.has('topology') &&
    (['members', 'offsets', 'state'] as const).some((view) => options.has(view))
  ) {
    throw usageError(
      'Option [describe] takes at most one of these options: [members], [offsets], [state], [topology]',
    )
  }
  if (options.has('delete')) ensureDeletable(options)
  if (options.has('delete-offsets')) ensureOffsetsDeletable(options)
  if (options.has('reset-offsets')) {
    requireMode(options)
    requireGroups(options, 'reset-offsets')
    ensureOneScenario(options)
  }
  ensureTopicsDeletable(options)
  if ((options.has('dry-run') || options.has('execute')) && !options.has('reset-offsets')) {
    throw usageError(
      'Only Option [reset-offsets] accepts [execute] or [dry-run]',
      '--execute and --dry-run are only for --reset-offsets',
    )
  }
  refuseTogether(options, 'list', ['members', 'offsets'])
  refuseTogether(options, 'group', ['all-groups', 'list'])
  refuseTogether(options, 'input-topic', ['list', 'describe'])
  const given = actions.filter((action) => options.has(action))
  if (given.length === 1) return given[0]!
  throw usageError(
    'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.',
  )
}

const hasTopics = (options: Options<StreamsGroupsOption>) =>
  options.has('input-topic') || options.has('all-input-topics')

function ensureDeletable(options: Options<StreamsGroupsOption>): void {
  requireGroups(options, 'delete')
  if (!hasTopics(options)) return
  throw usageError(
    'Kafka Streams does not support topic-specific offset deletion from a streams group.',
    '--delete deletes whole groups; --delete-offsets is for single topics',
  )
}

function ensureOffsetsDeletable(options: Options<StreamsGroupsOption>): void {
  if (!hasTopics(options) || !options.has('group')) {
    throw usageError(
      'Option [delete-offsets] takes the [group] and one of these options: [all-input-topics], [input-topic]',
      '--delete-offsets needs --group NAME, and --input-topic NAME or --all-input-topics',
    )
  }
  const groups = options.all('group')
  if (groups.length === 1) return
  throw usageError(
    `Option [delete-offsets] supports only one [group] at a time, but found: [${groups.join(', ')}]`,
    '--delete-offsets takes one group',
  )
}

function ensureTopicsDeletable(options: Options<StreamsGroupsOption>): void {
  const [isReset, isExecuted] = [options.has('reset-offsets'), options.has('execute')]
  if (options.has('delete-all-internal-topics')) {
    if (!isReset && !options.has('delete')) {
      throw usageError(
        'Option [delete-all-internal-topics] takes one of these options: [delete], [reset-offsets]',
        '--delete-all-internal-topics needs --delete or --reset-offsets',
      )
    }
    if (isReset && !isExecuted) {
      throw usageError(
        'Option [delete-all-internal-topics] takes [execute] when [reset-offsets] is used.',
        '--delete-all-internal-topics needs --execute',
      )
    }
  } else if (options.has('delete-internal-topic') && !(isReset && isExecuted)) {
    throw usageError(
      'Option [delete-internal-topic] takes [reset-offsets] when [execute] is used.',
      '--delete-internal-topic needs --reset-offsets and --execute',
    )
  }
}
