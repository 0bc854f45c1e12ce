/** Reads where to start and where to stop from the command line. */

import { refused } from '../../../../compat/tool-error.ts'
import type { Options } from '../../../options/options.ts'
import { parsePartitions } from '../../../options/partition-list.ts'
import { parseBoundary } from '../../../time/moment.ts'
import type { ConsoleConsumerOption } from '../declaration.ts'

export type Start =
  | { readonly kind: 'beginning' | 'end' | 'group' }
  | { readonly kind: 'time'; readonly time: number }
  | { readonly kind: 'offset'; readonly offset: bigint }
  /** The last records of each partition, among those from `since` on. */
  | { readonly kind: 'last'; readonly count: number; readonly since?: number }

export type Selection = {
  /** Undefined for all partitions. */
  readonly partitions: readonly number[] | undefined
  readonly start: Start
  /** Whether to wait for new records instead of stopping at the current end of the log. */
  readonly follows: boolean
  /** The time of `--to`, if it names one. */
  readonly until: number | undefined
  readonly isLatestPerKey: boolean
}

const rangeOptions = ['from', 'to', 'tail', 'latest-per-key'] as const

/** The option with which the read chooses its own start. Such a read never uses a group. */
export const findOwnStart = (
  options: Options<ConsoleConsumerOption>,
): ConsoleConsumerOption | undefined =>
  (['tail', 'from', 'offset', 'latest-per-key'] as const).find((name) => options.has(name))

type Given = {
  readonly now: number
  readonly acceptsMoreForms: boolean
  /** Whether `--group` or a `group.id` setting names a group. */
  readonly hasGroup: boolean
}

/** Null if Kafka's tool decides what to read. Scripts need an option of ours to get more. */
export function parseSelection(
  options: Options<ConsoleConsumerOption>,
  { now, acceptsMoreForms, hasGroup }: Given,
): Selection | null {
  if (!hasSelection(options, acceptsMoreForms)) return null
  const hasRange = rangeOptions.some((name) => options.has(name))
  const offset = readGiven(options, 'offset')
  // rpk writes a start and an end as START:end.
  const endOption = (['to', 'latest-per-key'] as const).find((name) => options.has(name))
  const stopsAtEnd = endOption !== undefined || offset?.endsWith(':end') === true
  if (options.has('follow') && stopsAtEnd) {
    throw refused(`--follow can't be used with --${endOption ?? `offset ${offset}`}`)
  }
  if (options.has('partition') && options.has('include')) {
    throw refused("--partition can't be used with --include; name one topic")
  }
  if (options.has('partition') && options.has('group')) {
    throw refused(
      "--partition can't be used with --group, because the group assigns the partitions",
    )
  }
  const partitions = parsePartitions(options.all('partition'))
  const start = parseStart(options, now) ?? { kind: stopsAtEnd ? 'beginning' : 'end' }
  return {
    partitions,
    start: hasGroup && findOwnStart(options) === undefined ? { kind: 'group' } : start,
    follows: options.has('follow') || !(hasRange || stopsAtEnd),
    until: parseBoundary(options.text('to'), 'to', now),
    isLatestPerKey: options.has('latest-per-key'),
  }
}

export const hasSelection = (
  options: Options<ConsoleConsumerOption>,
  acceptsMoreForms: boolean,
): boolean =>
  rangeOptions.some((name) => options.has(name)) ||
  (acceptsMoreForms && (options.has('offset') || options.has('partition')))

/** For a read that stops at the end: whether no option has asked for that, so `--follow` fits. */
export const hasImpliedEnd = (options: Options<ConsoleConsumerOption>): boolean =>
  !options.has('to') &&
  !options.has('latest-per-key') &&
  !readGiven(options, 'offset')?.endsWith(':end')

/** Ignores the option's default. */
const readGiven = (options: Options<ConsoleConsumerOption>, name: ConsoleConsumerOption) =>
  options.has(name) ? options.text(name) : undefined

function parseStart(options: Options<ConsoleConsumerOption>, now: number): Start | undefined {
  const starts = new Map<string, Start>()
  const [from, offset, tail] = (['from', 'offset', 'tail'] as const).map((name) =>
    readGiven(options, name),
  )
  if (options.has('from-beginning')) starts.set('--from-beginning', { kind: 'beginning' })
  if (from !== undefined) {
    const time = parseBoundary(from, 'from', now)
    starts.set('--from', time === undefined ? { kind: 'beginning' } : { kind: 'time', time })
  }
  if (offset !== undefined) starts.set('--offset', parseOffset(offset))
  if (tail !== undefined) {
    if (!/^\+?\d{1,10}$/.test(tail))
      throw refused(`--tail must be a number of records, not "${tail}"`)
    starts.set('--tail', { kind: 'last', count: Number(tail) })
  }
  const last = [...starts].find(([, { kind }]) => kind === 'last')
  const since = starts.get('--from')
  // With --tail, --from only says how far back to look.
  if (last?.[1].kind === 'last' && since !== undefined) {
    starts.delete('--from')
    if (since.kind === 'time') starts.set(last[0], { ...last[1], since: since.time })
  }
  const names = [...starts.keys()]
  const isBeginning = [...starts.values()].every(({ kind }) => kind === 'beginning')
  if (names.length > 1 && !isBeginning) {
    throw refused(`${names[0]} and ${names[1]} both say where to start; use one of them`)
  }
  if (!options.has('group') || isBeginning) return starts.get(names[0]!)
  throw refused(
    `${names[0]} can't be used with --group, which starts at the group's committed offsets; ` +
      'to move those, use "jackdaw consumer-groups --reset-offsets"',
  )
}

function parseOffset(given: string): Start {
  const text = given
    .toLowerCase()
    .replace(/^:end$/, 'start')
    .replace(/:end$/, '')
  if (/^(earliest|beginning|start|oldest)$/.test(text)) return { kind: 'beginning' }
  if (/^(latest|end|newest)$/.test(text)) return { kind: 'end' }
  if (/^-\d{1,10}$/.test(text)) return { kind: 'last', count: Number(text.slice(1)) }
  if (/^\+?\d{1,19}$/.test(text)) return { kind: 'offset', offset: BigInt(text) }
  throw refused(
    `--offset must be an offset, earliest, latest, or -N for the last N records, not "${given}"`,
  )
}
