/**
 * Explains a read that has printed nothing. A record of the topic was either outside the offsets in
 * the ledger, hidden by the isolation level, or rejected by a filter, so those are all the reasons.
 */

import { plural } from '../../../base/format.ts'
import { filterTraits } from '../../../inspect/messages/filter-options.ts'
import type { Diagnosis, FilterOption } from '../../../inspect/messages/filter-tally.ts'
import { type Advice, formatFilters, repeatOptions } from '../../formatters/advice.ts'
import type { Options } from '../../options/options.ts'
import type { ConsoleConsumerOption } from './declaration.ts'
import type { ConsumePlan } from './plan.ts'
import { movesGroup } from './select/open-transactions.ts'
import { findOwnStart } from './select/selection.ts'

/** Where the topics have records that the read hasn't seen. */
export type Unseen =
  /** The group had no committed offsets in these topics, and started at their end. */
  | { readonly kind: 'new group'; readonly topics: readonly string[] }
  /** A topic is written as `orders:0,2` if only those partitions are affected. */
  | { readonly kind: 'before'; readonly topics: readonly string[] }
  | { readonly kind: 'after' | 'other partitions' | 'uncommitted' }
  /** `empty` means that the topics have no records at all. */
  | { readonly kind: 'empty' | 'none known' }

export interface EmptyRead {
  readonly plan: Pick<ConsumePlan, 'topics' | 'group' | 'isReadOnly' | 'filters' | 'program'>
  readonly options: Options<ConsoleConsumerOption>
  /** The number of records that the filters have rejected. */
  readonly rejected: number
  readonly diagnosis: Diagnosis | null
  readonly unseen: Unseen
}

/** Null if no reason is known. */
export function explainEmptyRead(read: EmptyRead): Advice | null {
  const { rejected, diagnosis } = read
  const where = describeUnseen(read)
  if (diagnosis === null) return where === null ? null : { reasons: [where], ...advise(read) }
  const [first, ...others] = diagnosis.reasons
  const reasons = [`looked at ${plural(rejected, 'record')}, and ${first}`, ...others]
  return { reasons: where === null ? reasons : [...reasons, where], ...advise(read) }
}

function describeUnseen({ plan, options, unseen }: EmptyRead): string | null {
  const { group, topics } = plan
  const describeOption = (name: ConsoleConsumerOption) => `--${name} ${options.all(name).join(',')}`
  switch (unseen.kind) {
    case 'none known':
      return null
    case 'empty':
      if (topics.include !== undefined) return `no topic that matches ${topics.include} has records`
      return `${topics.names.join(', ')} ${topics.names.length > 1 ? 'have' : 'has'} no records`
    case 'uncommitted':
      return 'read_committed leaves out the records of aborted and open transactions'
    case 'other partitions':
      return `${describeOption('partition')} leaves out the records of the other partitions`
    case 'after':
      return `group ${group} stops at the first record from ${describeOption('to')} on`
    case 'new group':
      return `group ${group} is new to ${unseen.topics.join(', ')}, so it starts at the end, after the existing records`
    case 'before': {
      const ownStart = findOwnStart(options)
      if (group === undefined) {
        return ownStart === undefined
          ? 'without --from-beginning, the read starts after the existing records'
          : `${describeOption(ownStart)} leaves out older records`
      }
      return options.has('from-beginning')
        ? `the committed offsets of group ${group} override --from-beginning, and skip older records`
        : `group ${group} continues at its committed offsets, after older records`
    }
  }
}

function advise(read: EmptyRead): Pick<Advice, 'next'> {
  const { plan, options, diagnosis, unseen } = read
  // Being idle is a loader's normal state.
  if (plan.program !== null) return {}
  const suggestRead = (purpose: string, filters: readonly FilterOption[], ...more: string[]) => ({
    next: { purpose, words: [...buildRead(read, filters, more.length > 0), ...more] },
  })
  if (diagnosis?.corrected) return suggestRead('To search with that', diagnosis.corrected)
  const untimed = plan.filters.filter(({ option }) => option !== 'from' && option !== 'to')
  const wantsGroupToRead =
    unseen.kind === 'new group' || (unseen.kind === 'before' && options.has('from-beginning'))
  if (wantsGroupToRead && movesGroup(plan)) {
    const topics = unseen.topics.flatMap((topic) => ['--topic', topic])
    const group = repeatOptions([{ name: 'group', value: plan.group! }])
    return {
      next: {
        purpose: 'To read them with this group, stop its consumers, run this, and read again',
        words: ['groups', 'reset', ...group, ...topics, '--to-earliest', '--execute'],
      },
    }
  }
  if (unseen.kind === 'uncommitted') {
    if (options.has('latest-per-key') || movesGroup(plan)) return {}
    return suggestRead('To read those too', untimed, '--isolation-level', 'read_uncommitted')
  }
  if (unseen.kind !== 'empty' && unseen.kind !== 'none known') {
    return suggestRead(
      untimed.length > 0 ? 'To search all records' : 'To read all records',
      untimed,
    )
  }
  if (diagnosis === null) return {}
  const { relaxed } = diagnosis
  if (relaxed.length > 0) return suggestRead('To search with fewer filters', relaxed)
  const isLatest = options.has('latest-per-key')
  const range = isLatest ? [] : ['--tail', '5']
  const words = ['consume', ...nameTopics(plan), ...range, ...repeatReadOptions(options)]
  return { next: { purpose: isLatest ? 'To see all keys' : 'To see the newest records', words } }
}

/** These change which records a read sees, or what they look like to a filter. */
const optionsOfFind = ['key-format', 'value-format', 'message', 'key-message', 'registry'] as const
const optionsOfConsume = [
  'key-deserializer',
  'value-deserializer',
  'isolation-level',
  'latest-per-key',
] as const

const repeatReadOptions = (options: Options<ConsoleConsumerOption>): string[] =>
  repeatOptions(options.inOrder(...optionsOfFind, ...optionsOfConsume))

/** A command that reads the whole topics without a group: `find` if it can, because it's faster. */
function buildRead(
  { plan, options }: EmptyRead,
  filters: readonly FilterOption[],
  setsIsolation: boolean,
): string[] {
  const canFind =
    !setsIsolation &&
    plan.topics.names.length === 1 &&
    filters.length > 0 &&
    filters.every(({ option, values }) => filterTraits[option].isInFind && values.length === 1) &&
    !optionsOfConsume.some((name) => options.has(name))
  const repeated = [...optionsOfFind, ...optionsOfConsume].filter(
    (name) => !(setsIsolation && name === 'isolation-level'),
  )
  const words = [...formatFilters(filters), ...repeatOptions(options.inOrder(...repeated))]
  if (canFind && !plan.topics.names[0]!.startsWith('-'))
    return ['find', ...nameTopics(plan), ...words]
  // Unlike --from-beginning, --from never joins a group that a settings file names.
  const start = filters.some(({ option }) => option === 'from') ? [] : ['--from', 'beginning']
  return ['consume', ...nameTopics(plan), ...start, ...words]
}

function nameTopics({ topics: { names, include } }: EmptyRead['plan']): string[] {
  if (include !== undefined) return repeatOptions([{ name: 'include', value: include }])
  const list = names.join(',')
  return [list.startsWith('-') ? `--topic=${list}` : list]
}
