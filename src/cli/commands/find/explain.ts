/** Explains a search without a match, and suggests the command to try next. */
import type { Cluster } from '../../../client/cluster.ts'
import { type Sampling, sampleNoMatch } from '../../../inspect/messages/explain-matches.ts'
import type { FilterOption } from '../../../inspect/messages/filter-tally.ts'
import type { MessageQuery } from '../../../inspect/messages/types.ts'
import { type Advice, formatFilters, repeatOptions } from '../../formatters/advice.ts'

export { explainAllMatch } from '../../../inspect/messages/explain-matches.ts'

interface Given extends Sampling {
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
}

/** Null if the conditions aren't the reason. */
export async function explainNoMatch(
  cluster: Cluster,
  query: MessageQuery,
  { options, ...sampling }: Given,
): Promise<Advice | null> {
  const { topic, partitions, since, until, filter = {} } = query
  const sample = await sampleNoMatch(cluster, query, sampling)
  if (sample === null) return null
  const { isEmpty, isMeantFound, filters, reasons, corrected } = sample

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

  if (isEmpty) {
    const empty = `${topic} has no records${partitions ? ` in partition ${partitions.join(', ')}` : ''}`
    if (since === undefined && until === undefined) return { reasons: [empty] }
    return {
      reasons: [`${empty} within ${period.join(' ')}`],
      next: { purpose: 'To search all records', words: buildSearch(filters, []) },
    }
  }
  if (isMeantFound) {
    const flags = [...repeat({ key: filter.key }), ...formatFilters(corrected!)]
    return {
      reasons,
      next: { purpose: 'To search with that', words: buildFind([...flags, ...period]) },
    }
  }
  if (reasons.length === 0) return null
  return {
    reasons,
    next:
      corrected === null
        ? { purpose: 'To see the newest records', words: buildFind([...period, '--limit', '5']) }
        : { purpose: 'To search with that', words: buildSearch(corrected, period) },
  }
}
