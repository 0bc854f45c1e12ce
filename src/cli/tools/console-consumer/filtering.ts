/** Applies the filters of a read, and deals with the records for which they have no answer. */

import { filterTraits } from '../../../inspect/messages/filter-options.ts'
import { FilterTally } from '../../../inspect/messages/filter-tally.ts'
import {
  stopAt,
  toUnsearched,
  type UnsearchedRecord,
  UnsearchedRecords,
  withCause,
} from '../../../inspect/messages/unsearched.ts'
import type { RecordView } from '../../../record-json/record-view.ts'
import type { Given } from '../../../record-json/where.ts'
import type { Unanswered } from '../../../record-json/where-advice.ts'
import type { Presentation } from '../../run/invocation.ts'
import type { RecordSchemas } from './consume.ts'
import type { ConsumePlan } from './plan.ts'
import { matchKeys } from './select/conditions.ts'

export interface Filtering {
  readonly tally: FilterTally
  readonly unsearched: UnsearchedRecords
  /** Whether a filter looks at the record's content. It then deals with a registry's failure. */
  readonly needsDecoded: (record: RecordView) => boolean
  /** For a group, it throws at a record without an answer, which the group would otherwise commit. */
  readonly accepts: (decoded: RecordView) => boolean
}

const plainOutput =
  "Plain output doesn't use the schema registry. To filter on its fields, use --output jsonl"

export function createFiltering(
  { filters, group, isReadOnly }: ConsumePlan,
  schemas: RecordSchemas | null,
  { warn, ...given }: Omit<Given, 'name'> & Pick<Presentation, 'warn'>,
): Filtering {
  const decoder = schemas?.decoder
  // Only a decoder with a registry has a `use`.
  const isPlain = schemas?.use === undefined
  const normalize = (key: string) => decoder?.normalizeKey?.(key) ?? key
  const normalized = filters.map((filter) =>
    filter.option === 'key' ? { ...filter, test: matchKeys(filter.values.map(normalize)) } : filter,
  )
  const tally = new FilterTally(normalized, given)
  const unsearched = new UnsearchedRecords()
  const needsDecoding = filters.some(({ option }) => filterTraits[option].readsContent)
  const period = filters.filter(({ option }) => option === 'from' || option === 'to')

  const needsDecoded = (record: RecordView) =>
    needsDecoding && period.every(({ test }) => test(record))

  function findFailure(record: RecordView): string | null {
    const failure = decoder?.findFailure?.(record) ?? null
    return failure !== null && needsDecoded(record) ? failure : null
  }

  const explain = (answer: Unanswered, record: RecordView) =>
    withCause(answer, () => decoder?.problemOf(record, 'value') ?? (isPlain ? plainOutput : null))

  function noteUnsearched(record: UnsearchedRecord): void {
    if (group !== undefined && !isReadOnly) throw stopAt(record)
    unsearched.count(record)
    // A read may never end. The decoder reports its own failures.
    const { uncompared } = unsearched.counts
    if (typeof record.obstacle !== 'string' && uncompared!.count === 1)
      warn(...(uncompared!.reason.split('\n') as [string, ...string[]]))
  }

  return {
    tally,
    unsearched,
    needsDecoded,
    accepts(record) {
      const answer = tally.accepts(record)
      const obstacle =
        findFailure(record) ?? (typeof answer === 'boolean' ? null : explain(answer, record))
      if (obstacle !== null) noteUnsearched(toUnsearched(record, obstacle))
      return answer === true
    },
  }
}
