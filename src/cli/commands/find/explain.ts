/**
 * Explains a search that matches no record, or every record. The search skips most batches by their
 * bytes, so this tests a sample of the records again, one comparison at a time.
 */
import { plural } from '../../../base/format.ts'
import type { Cluster } from '../../../client/cluster.ts'
import {
  type Filter,
  type FilterOption,
  FilterTally,
} from '../../../inspect/messages/filter-tally.ts'
import { PatternGuard } from '../../../inspect/messages/pattern-guard.ts'
import { recordOf } from '../../../inspect/messages/scan.ts'
import { type MatchEvents, searchMatches } from '../../../inspect/messages/search.ts'
import type { MessageFilter, MessageQuery } from '../../../inspect/messages/types.ts'
import type { RecordDecoder, RecordView } from '../../../record-json/record-view.ts'
import { type Given as ConditionContext, parseWhere } from '../../../record-json/where.ts'
import { ConditionError } from '../../../record-json/where-syntax.ts'
import { type Advice, formatFilters, repeatOptions } from '../../formatters/advice.ts'

const sampledRecords = 1000

interface Given {
  /** The options of the command line, by their names in camel case. */
  readonly options: {
    readonly [name in
      | 'from'
      | 'to'
      | 'keyFormat'
      | 'valueFormat'
      | 'message'
      | 'keyMessage'
      | 'registry']?: string | undefined
  }
  readonly decoder: RecordDecoder
  readonly signal: AbortSignal
}

type Context = Omit<ConditionContext, 'name'>

/** A sample has records that the search didn't test, so an incomparable one is no match. */
function toFilter(text: string, context: Context): Filter {
  const test = parseWhere(text, { ...context, name: '--where' })
  return { option: 'where', values: [text], test: (record) => test(record, 'thousands') === true }
}

/** The condition that a search text such as `status=500` may stand for, if it's a valid one. */
function listMeantFilters(text: string | undefined, context: Context): Filter[] {
  if (text === undefined || !/[=<>~]/.test(text)) return []
  try {
    return [toFilter(text.replace(/^(\$?\.)?/, '$$.'), context)]
  } catch (error) {
    if (error instanceof ConditionError) return []
    throw error
  }
}

/** Null if the conditions aren't the reason. */
export async function explainNoMatch(
  cluster: Cluster,
  { filter = {}, ...query }: MessageQuery,
  { options, decoder, signal }: Given,
): Promise<Advice | null> {
  const { topic, partitions, since, until } = query
  const { guard, context, filters, tally } = createTally(cluster, filter)
  const meant = listMeantFilters(filter.text, context)
  const isMeant = (record: RecordView) => meant.some(({ test }) => test(record))
  let isMeantFound = false
  const onMatches: MatchEvents['onMatches'] = async (matches) => {
    for (const match of matches) {
      const record = await decoder.decode(recordOf(topic, match))
      if (await guard.test(tally.accepts, record, signal)) {
        isMeantFound ||= (await guard.test(isMeant, record, signal)) === true
      }
    }
  }
  const limit = filters.length + meant.length === 0 ? 1 : sampledRecords
  const sample = { ...query, from: 'newest', limit, allowsUnorderedTimes: true } as const
  const { why, progress } = await searchMatches(cluster, sample, { onMatches, signal })
  if (why === 'stopped') return null

  const repeat = (given: Record<string, string | undefined>) =>
    repeatOptions(
      Object.entries(given).flatMap(([name, value]) =>
        value === undefined ? [] : { name, value },
      ),
    )
  const period = repeat({ from: options.from, to: options.to })
  const kept = repeat({
    partition: partitions?.join(','),
    'key-format': options.keyFormat,
    'value-format': options.valueFormat,
    message: options.message,
    'key-message': options.keyMessage,
    registry: options.registry,
  })
  const buildFind = (flags: readonly string[], text?: string) => {
    const names = text === undefined ? [topic] : [topic, text]
    const needsDashes = names.some((name) => name.startsWith('-'))
    return [
      'find',
      ...(needsDashes ? [...flags, ...kept, '--', ...names] : [...names, ...flags, ...kept]),
    ]
  }
  const buildSearch = (conditions: readonly FilterOption[], times: readonly string[]) =>
    buildFind([...repeat({ key: filter.key }), ...formatFilters(conditions), ...times], filter.text)

  if (progress.found === 0) {
    const empty = `${topic} has no records${partitions ? ` in partition ${partitions.join(', ')}` : ''}`
    if (since === undefined && until === undefined) return { reasons: [empty] }
    return {
      reasons: [`${empty} within ${period.join(' ')}`],
      next: { purpose: 'To search all records', words: buildSearch(filters, []) },
    }
  }
  if (isMeantFound) {
    const flags = [...repeat({ key: filter.key }), ...formatFilters([...filters, ...meant])]
    return {
      reasons: [`no record contains the text "${filter.text}", but some meet it as a condition`],
      next: { purpose: 'To search with that', words: buildFind([...flags, ...period]) },
    }
  }
  const diagnosis = tally.diagnose()
  if (diagnosis === null) return null
  const records = `${why === 'limit' ? 'the newest ' : ''}${plural(tally.tested, 'record')}`
  const [first, ...others] = diagnosis.reasons
  return {
    reasons: [`checked each condition on ${records}, and ${first}`, ...others],
    next:
      diagnosis.corrected === null
        ? { purpose: 'To see the newest records', words: buildFind([...period, '--limit', '5']) }
        : { purpose: 'To search with that', words: buildSearch(diagnosis.corrected, period) },
  }
}

/**
 * Names the comparisons that make no difference to a sample of the records. Null if each of them
 * does.
 */
export async function explainAllMatch(
  cluster: Cluster,
  { filter = {}, ...query }: MessageQuery,
  { decoder, signal }: Omit<Given, 'options'>,
): Promise<Advice | null> {
  const { guard, tally } = createTally(cluster, filter)
  const onMatches: MatchEvents['onMatches'] = async (matches) => {
    for (const match of matches) {
      await guard.test(tally.accepts, await decoder.decode(recordOf(query.topic, match)), signal)
    }
  }
  const sample = { ...query, limit: sampledRecords, allowsUnorderedTimes: true }
  const { why } = await searchMatches(cluster, sample, { onMatches, signal })
  const reason = why === 'stopped' ? null : tally.describeIneffective()
  if (reason === null) return null
  return { reasons: [`checked each condition on ${plural(tally.tested, 'record')}, and ${reason}`] }
}

function createTally(cluster: Cluster, { where = [] }: MessageFilter) {
  const { clock } = cluster.settings.host
  const guard = new PatternGuard(clock)
  const context = { now: clock.now(), guardPattern: guard.guardPattern }
  const filters = where.map((text) => toFilter(text, context))
  return { guard, context, filters, tally: new FilterTally(filters, context) }
}
