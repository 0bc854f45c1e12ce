/**
 * Explains a search that matches no record, or every record. The search skips most batches by their
 * bytes, so this tests a sample of the records again, one comparison at a time.
 */
import { plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { recordKey } from '../../protocol/batch/reader.ts'
import type { RecordDecoder, RecordView } from '../../record-json/record-view.ts'
import { type Given as ConditionContext, parseWhere } from '../../record-json/where.ts'
import { ConditionError } from '../../record-json/where-syntax.ts'
import { type Filter, FilterTally } from './filter-tally.ts'
import { partView } from './message-view.ts'
import { PatternGuard } from './pattern-guard.ts'
import { recordOf } from './scan.ts'
import { type MatchEvents, searchMatches } from './search.ts'
import type { MessageFilter, MessageQuery } from './types.ts'

const sampledRecords = 1000

export interface Sampling {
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

/**
 * `reasons` is empty unless the conditions or the text are the reason, and `corrected` has the
 * conditions that the user may have meant. Null if it was stopped.
 */
export async function sampleNoMatch(
  cluster: Cluster,
  { filter = {}, ...query }: MessageQuery,
  { decoder, signal, checksKeys = false }: Sampling & { readonly checksKeys?: boolean },
) {
  const { guard, context, filters, tally } = createTally(cluster, filter)
  const meant = listMeantFilters(filter.text, context)
  const isMeant = (record: RecordView) => meant.some(({ test }) => test(record))
  let [isMeantFound, hasBinaryKey] = [false, false]
  const onMatches: MatchEvents['onMatches'] = async (matches) => {
    for (const match of matches) {
      const record = await decoder.decode(recordOf(query.topic, match))
      hasBinaryKey ||= checksKeys && partView(recordKey(record.cursor))?.kind === 'binary'
      if (await guard.test(tally.accepts, record, signal)) {
        isMeantFound ||= (await guard.test(isMeant, record, signal)) === true
      }
    }
  }
  const limit = filters.length + meant.length === 0 && !checksKeys ? 1 : sampledRecords
  // The newest records may lie before the offset at which the search began.
  const from = typeof query.from === 'object' && 'offset' in query.from ? query.from : 'newest'
  const sample = { ...query, from, limit, allowsUnorderedTimes: true } as const
  const { why, progress } = await searchMatches(cluster, sample, { onMatches, signal })
  if (why === 'stopped') return null
  const found = { isEmpty: progress.found === 0, hasBinaryKey, isMeantFound, filters }
  if (isMeantFound) {
    const reason = `no record contains the text "${filter.text}", but some meet it as a condition`
    return { ...found, reasons: [reason], corrected: [...filters, ...meant] }
  }
  const { reasons: [first, ...others] = [], corrected = null } = tally.diagnose() ?? {}
  const records = `${why === 'limit' && from === 'newest' ? 'the newest ' : ''}${plural(tally.tested, 'record')}`
  const reasons = first ? [`checked each condition on ${records}, and ${first}`, ...others] : []
  return { ...found, reasons, corrected }
}

/**
 * Names the comparisons that make no difference to a sample of the records. Null if each of them
 * does.
 */
export async function explainAllMatch(
  cluster: Cluster,
  { filter = {}, ...query }: MessageQuery,
  { decoder, signal }: Sampling,
): Promise<{ reasons: string[] } | null> {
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
