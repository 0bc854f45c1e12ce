/** Decides what a read does, from its command line. Nothing here contacts the cluster. */

import { readDuration } from '../../../base/duration.ts'
import { isJavaLong } from '../../../compat/java/numbers.ts'
import { refused, ToolError, usageError } from '../../../compat/tool-error.ts'
import { findFilter } from '../../../inspect/messages/filter-options.ts'
import type { Filter } from '../../../inspect/messages/filter-tally.ts'
import type { Given } from '../../../record-json/where.ts'
import { findReadOnlyProfile } from '../../connect/server.ts'
import { type FormatterChoice, formatterChoice } from '../../formatters/choice.ts'
import { requireExactlyOne, requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { isForPerson, standsInForKafka } from '../../run/audience.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { Machine } from '../../run/machine.ts'
import { follows } from '../../run/own-command-rules.ts'
import { applies } from '../../run/terminal-rules.ts'
import { parseRate } from '../../time/pace.ts'
import type { ConsoleConsumerOption } from './declaration.ts'
import { parseFilters } from './select/conditions.ts'
import { findOwnStart, hasSelection, parseSelection, type Selection } from './select/selection.ts'
import { collectProperties, onlyGroup } from './settings.ts'

export interface ConsumePlan {
  /** `names` is empty if `include` is set. */
  readonly topics: { readonly names: readonly string[]; readonly include: string | undefined }
  /** The group at whose offsets the read starts, if the user has named one. */
  readonly group: string | undefined
  readonly properties: ReadonlyMap<string, string>
  /**
   * Whether the consumer stays out of every group, through a client that can't write. Only Kafka's
   * own options make up a group when none is named.
   */
  readonly isReadOnly: boolean
  /** Whether a read-only consumer starts at the offsets of the group in its properties. */
  readonly startsAtGroup: boolean
  readonly partition: number | undefined
  /** The offset at which to start in the partition. */
  readonly offset: 'earliest' | 'latest' | bigint
  /** Whether the user has set `auto.offset.reset`. */
  readonly hasResetPolicy: boolean
  /** How long to wait for the next record. */
  readonly timeoutMs: bigint
  /** How long the whole read may take. */
  readonly deadlineMs: number | undefined
  /** The most records to print per second. */
  readonly rate: number | undefined
  readonly formatter: FormatterChoice
  /**
   * The part of the topic to read. With null, the group and its offsets decide, as in Kafka's tool.
   */
  readonly selection: Selection | null
  /** A record is printed if it passes all of these. */
  readonly filters: readonly Filter[]
  /** Whether the read says why it prints nothing. A script with only Kafka's options is spared. */
  readonly explainsItself: boolean
  /** What happens to the group's offsets, if the user may not expect it. */
  readonly groupNote: string | null
  /** Whether the read fails if the group's unread records were deleted. */
  readonly refusesDeleted: boolean
  /** The words of `--exec`. The group then commits only after that program has succeeded. */
  readonly program: readonly string[] | null
}

/** Reports mistakes in the same order as Kafka's tool. */
export function planConsume(
  { options, machine, presentation, target }: Invocation<ConsoleConsumerOption>,
  given: Omit<Given, 'name'> & { random: () => number },
): ConsumePlan {
  const { random, now } = given
  const acceptsLists = follows('takeTopicLists', machine)
  const acceptsMoreForms =
    applies('acceptMoreForms', machine) && !(standsInForKafka(machine) && hasKafkaPosition(options))
  requireExactlyOne(options, ['topic', 'include'])
  if (follows('refuseIllegalNames', machine)) refuseIllegalNames(listTopicNames(options, true))
  const program = parseProgram(options, machine)
  const isSelected = hasSelection(options, acceptsMoreForms)
  if (!isSelected) checkPartitionOptions(options)
  if (target.server.kind === 'none') requireOptions(options, 'bootstrap-server')
  const properties = collectProperties(options, 'consumer.config', presentation.notify)
  const partition = isSelected ? undefined : options.integer('partition')
  if (options.has('latest-per-key')) checkLatestPerKey(options, properties)
  const ownStart = findOwnStart(options)
  const ignoresGroup = isSelected && ownStart !== undefined
  const group = ignoresGroup ? undefined : onlyGroup(properties.groups, 'consumer.config')
  const hasGroup = group !== undefined
  const selection = parseSelection(options, { now, acceptsMoreForms, hasGroup })
  if (hasGroup && options.has('partition')) {
    throw usageError('Options group and partition cannot be specified together.')
  }
  const isOfSeveral =
    options.has('include') || (acceptsLists && listTopicNames(options, true).length > 1)
  const formatter = formatterChoice(options, presentation.notify, { isOfSeveral })
  const filter = findFilter(options, 'skipsRecords')
  // A search with an application's settings must not move that application's group.
  const startsAtGroup = hasGroup && filter !== undefined && !properties.isGroupOnCommandLine
  const avoidsGroups =
    follows('avoidGroups', machine) ||
    isSelected ||
    findReadOnlyProfile(target.server) !== undefined
  const isReadOnly = hasGroup ? startsAtGroup : avoidsGroups
  // A profile's choice of records replaces the tool's defaults, but never an option.
  const hasStart = options.has('from-beginning') || selection !== null
  for (const name of ['isolation.level', ...(hasStart ? [] : ['auto.offset.reset'])]) {
    const saved = target.server.kind === 'given' ? target.server.settings?.get(name) : undefined
    if (saved !== undefined && !properties.merged.has(name)) properties.merged.set(name, saved)
  }
  const merged = withDefaults(options, properties.merged, { group, selection }, random)
  if (isReadOnly || ownStart !== undefined) merged.set('enable.auto.commit', 'false')
  if (isReadOnly || follows('neverCreateTopics', machine))
    merged.set('allow.auto.create.topics', 'false')
  const hasIsolation = options.has('isolation-level') || properties.merged.has('isolation.level')
  // Only `pretty` marks aborted records. In any other format they would pass for committed ones.
  // A terminal chooses that format, and must not change what a group commits.
  const marksAborted = !hasGroup && options.text('output') === 'pretty'
  if (follows('readCommitted', machine) && !hasIsolation && !marksAborted) {
    merged.set('isolation.level', 'read_committed')
  }
  if (options.has('latest-per-key')) merged.set('isolation.level', 'read_committed')
  if (program !== null) {
    if (isReadOnly) throw rejectLoad(ownStart)
    for (const [name, value] of loadProperties) merged.set(name, value)
    // A static member wouldn't leave the group, and so would block the next run.
    merged.delete('group.instance.id')
  }
  const commits =
    program !== null || merged.get('enable.auto.commit')?.trim().toLowerCase() !== 'false'
  const hasResetPolicy = properties.merged.has('auto.offset.reset')
  const hasEnd =
    (['to', 'timeout'] as const).some((name) => options.has(name)) ||
    (['max-messages', 'timeout-ms'] as const).some((name) =>
      /^[^-]/.test(options.all(name)[0] ?? ''),
    )
  return {
    // Kafka's tool only reports a repeated --topic after it has created its consumer.
    get topics() {
      return { names: listTopicNames(options, acceptsLists), include: options.text('include') }
    },
    group,
    properties: merged,
    isReadOnly,
    startsAtGroup,
    partition,
    offset: selection === null ? startOffset(options) : 'latest',
    hasResetPolicy,
    timeoutMs: options.long('timeout-ms') ?? -1n,
    deadlineMs: parseDeadline(options.text('timeout')),
    rate: parseRate(options.text('rate')),
    formatter,
    selection,
    filters: parseFilters(options, given),
    explainsItself:
      isForPerson(machine) || isSelected || filter !== undefined || options.has('timeout'),
    groupNote: describeGroupUse(options, { group, filter, isReadOnly, commits }),
    refusesDeleted: follows('refuseDeleted', machine) && !isReadOnly && hasEnd && !hasResetPolicy,
    program,
  }
}

/** The consumer doesn't poll while the program runs. Three weeks fit into Kafka's 32-bit timeouts. */
const loadProperties = [
  ['enable.auto.commit', 'false'],
  ['max.poll.interval.ms', String(21 * 24 * 3_600_000)],
] as const

function parseProgram(options: Options<ConsoleConsumerOption>, machine: Machine): string[] | null {
  const name = options.text('exec')
  if (name === undefined) return null
  if (!/^[^-]/.test(name)) {
    throw refused('--exec must be followed by a program and its arguments, after all other options')
  }
  if (options.has('follow')) {
    throw refused(
      "--follow can't be used with --exec, whose program starts when the read has ended",
    )
  }
  return [name, ...(machine.programArguments ?? [])]
}

const rejectLoad = (ownStart: string | undefined): ToolError =>
  refused(
    ownStart === undefined
      ? '--exec needs a group that commits; put --group NAME before it'
      : `--${ownStart} can't be used with --exec, which starts at a group's committed offsets`,
  )

function checkLatestPerKey(
  options: Options<ConsoleConsumerOption>,
  { isGroupOnCommandLine }: { isGroupOnCommandLine: boolean },
): void {
  if (isGroupOnCommandLine) {
    throw refused("--latest-per-key can't be used with a group, because it reads the whole topic")
  }
  if (options.has('tail')) {
    throw refused("--latest-per-key can't be used with --tail, which counts replaced records too")
  }
  if (options.has('isolation-level') && options.text('isolation-level') !== 'read_committed') {
    throw refused('--latest-per-key only reads committed records; leave out --isolation-level')
  }
}

/** Node's timers can't wait longer. */
const deadlineMsMax = 2 ** 31 - 1

function parseDeadline(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const ms = /^\d+$/.test(text) ? Number(text) : readDuration(text)
  if (ms !== null && ms > 0 && ms <= deadlineMsMax) return ms
  throw refused(
    `--timeout must be a duration of up to 24 days, such as 30s or 30000, not "${text}"`,
  )
}

/** A topic's name can't contain a comma, so `consume` takes one as a separator. */
function listTopicNames(options: Options<ConsoleConsumerOption>, acceptsLists: boolean): string[] {
  const listed = acceptsLists ? options.all('topic').flatMap((list) => list.split(',')) : []
  const names = [...new Set(listed.map((name) => name.trim()).filter((name) => name !== ''))]
  return names.length > 0 || !options.has('topic') ? names : [options.text('topic')!]
}

function refuseIllegalNames(names: readonly string[]): void {
  const illegal = names.find((name) => /[^\w.-]/.test(name.trim()))
  if (illegal === undefined) return
  const characters = [...new Set(illegal.trim().match(/[^\w.-]/gu))].map((sign) => `"${sign}"`)
  throw new ToolError(
    `the topic name "${illegal}" can't contain ${characters.join(' or ')}, only ASCII letters, digits, ".", "_" and "-"`,
    { hint: 'To read all topics that match a regular expression, pass it to --include instead.' },
  )
}

interface GroupUse {
  readonly group: string | undefined
  readonly filter: string | undefined
  readonly isReadOnly: boolean
  readonly commits: boolean
}

function describeGroupUse(
  options: Options<ConsoleConsumerOption>,
  { group, filter, isReadOnly, commits }: GroupUse,
): string | null {
  if (group === undefined) {
    if (!isReadOnly || !options.has('group')) return null
    return (
      `--${findOwnStart(options)} reads without a group and commits nothing; to read as ` +
      `${options.text('group')}, use --from-beginning instead`
    )
  }
  if (filter === undefined) return null
  if (isReadOnly) {
    return `starting at the offsets of ${group} from the settings file; with --${filter}, nothing is committed unless you add --group`
  }
  return commits ? `${group} also commits the records that --${filter} leaves out` : null
}

function checkPartitionOptions(options: Options<ConsoleConsumerOption>): void {
  const isOfOne = options.integer('partition') !== undefined
  if (isOfOne && !options.has('topic')) {
    throw usageError('The topic is required when partition is specified.')
  }
  if (isOfOne && options.has('from-beginning') && options.has('offset')) {
    throw usageError('Options from-beginning and offset cannot be specified together.')
  }
  if (options.has('offset') && !isOfOne) {
    throw usageError('The partition is required when offset is specified.')
  }
}

/** Whether Kafka's tool accepts `--partition` and `--offset` as they are given. */
function hasKafkaPosition(options: Options<ConsoleConsumerOption>): boolean {
  try {
    checkPartitionOptions(options)
    startOffset(options)
    return true
  } catch {
    return false
  }
}

const randomGroups = 100_000

function withDefaults(
  options: Options<ConsoleConsumerOption>,
  given: ReadonlyMap<string, string>,
  { group, selection }: { group: string | undefined; selection: Selection | null },
  random: () => number,
): Map<string, string> {
  const properties = new Map(given)
  const reset = given.get('auto.offset.reset')
  const fromBeginning = options.has('from-beginning')
  if (fromBeginning && reset !== undefined && reset !== 'earliest') {
    throw refused(
      `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`,
    )
  }
  // A range mustn't be skipped if its start is deleted, or if its group has no offsets yet.
  const isEarliest = fromBeginning || (selection !== null && selection.start.kind !== 'end')
  properties.set('auto.offset.reset', reset ?? (isEarliest ? 'earliest' : 'latest'))
  if (options.has('isolation-level') || !given.has('isolation.level')) {
    properties.set('isolation.level', options.text('isolation-level')!)
  }
  if (!properties.has('client.id')) properties.set('client.id', 'console-consumer')
  if (group === undefined) {
    properties.set('group.id', `console-consumer-${Math.floor(random() * randomGroups)}`)
    if (!given.has('enable.auto.commit')) properties.set('enable.auto.commit', 'false')
  } else {
    properties.set('group.id', group)
  }
  return properties
}

function startOffset(options: Options<ConsoleConsumerOption>): ConsumePlan['offset'] {
  if (!options.has('offset')) return options.has('from-beginning') ? 'earliest' : 'latest'
  const text = options.text('offset')!
  const lower = text.toLowerCase()
  if (lower === 'earliest' || lower === 'latest') return lower
  if (!isJavaLong(text) || BigInt(text.replace('+', '')) < 0n) {
    throw usageError(
      `The provided offset value '${text}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
    )
  }
  return BigInt(text.replace('+', ''))
}
