/** Applies the filters of a read, and notes why they match nothing, or reject nothing. */
import { nearest } from '../../base/nearest.ts'
import { recordHeaders, recordValue } from '../../protocol/batch/reader.ts'
import { fieldPaths } from '../../record-json/json-path.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import {
  type Answer,
  type CompiledComparison,
  type Condition,
  compileComparison,
  type Given,
  joinConditions,
} from '../../record-json/where.ts'
import {
  type Comparison,
  listComparisons,
  parseExpression,
} from '../../record-json/where-syntax.ts'
import { coverDay, hasTimeOfDay } from '../../record-json/where-times.ts'
import type { FilterName } from './filter-options.ts'

/** An option that selects records. */
export interface FilterOption {
  readonly option: FilterName
  /** Only `key` has several values, of which one must match. */
  readonly values: readonly string[]
}

export interface Filter extends FilterOption {
  readonly test: Condition
}

/** Why no record matched. */
export interface Diagnosis {
  readonly reasons: readonly string[]
  /** The filters with misspelled fields corrected. Null if there are none. */
  readonly corrected: readonly FilterOption[] | null
  /** A part of the filters that at least one record has met. It may be empty. */
  readonly relaxed: readonly FilterOption[]
}

interface Probe extends CompiledComparison {
  readonly comparison: Comparison
  /** The comparison as the user wrote it. */
  readonly source: string
  /** Whether it's negative or about a time, where a mistake lets every record pass. */
  readonly failsOpen: boolean
  /** Set in a test for equality with a decimal number, which strings can spell differently. */
  readonly decimal: number | null
  /** A string with that value that didn't match. */
  otherSpelling: string | null
  /** Set in a test for equality with a day: the comparisons that cover it. */
  readonly dayRange: string | null
  /** Whether the field had a time of day, so that only a day's midnight is equal to the day. */
  hasTimeOfDay: boolean
  isMet: boolean
  hasRejected: boolean
  hasField: boolean
  hasValue: boolean
  hasComparable: boolean
}

interface Entry {
  readonly filter: Filter
  /** One for each comparison of a `--where`. */
  readonly probes: readonly Probe[]
  isMet: boolean
}

/** Field names come from this many records, and after those from one record in this many. */
const sampledRecords = 500
const namesMax = 1000
const shownNamesMax = 8
const reasonsMax = 5

export class FilterTally {
  /** The number of records that the filters have seen. */
  tested = 0
  readonly #entries: readonly Entry[]
  /** All filters but a `sample`, whose draw can't be repeated. */
  readonly #meetsAll: Condition
  /** The probes that may still turn out to make no difference. */
  #suspects: readonly Probe[]
  /** The JSON paths and `header.NAME`s of the sampled records. */
  readonly #names = new Set<string>()
  /** The longest run of leading filters that one record has passed. */
  #passedMax = 0
  #hasMatch = false

  /** A `sample` must come last, so that it's drawn from the records that meet the others. */
  constructor(filters: readonly Filter[], given: Omit<Given, 'name'>) {
    this.#entries = filters.map((filter) => ({
      filter,
      probes: filter.option === 'where' ? createProbes(filter.values[0]!, given) : [],
      isMet: false,
    }))
    this.#meetsAll = joinConditions(
      filters.flatMap(({ option, test }) => (option === 'sample' ? [] : test)),
    )
    this.#suspects = this.#entries.flatMap(({ probes }) => probes)
  }

  /** If a test throws, the record may be passed again, and counts once. */
  readonly accepts: Condition = (record) => {
    const entries = this.#entries
    let passed = 0
    let answer: Answer = true
    for (; passed < entries.length; passed++) {
      answer = entries[passed]!.filter.test(record)
      // The other filters may still decide.
      if (typeof answer !== 'boolean') answer = this.#meetsAll(record)
      if (answer !== true) break
    }
    if (this.#suspects.length > 0) this.#probeSuspects(record)
    if (answer === true) this.#hasMatch = true
    else if (!this.#hasMatch) this.#noteRejected(record, passed)
    this.tested++
    return answer
  }

  #probeSuspects(record: RecordView): void {
    for (const probe of this.#suspects) runProbe(probe, record)
    const isLeft = this.tested < sampledRecords ? isEarlySuspect : isSuspect
    if (!this.#suspects.every(isLeft)) this.#suspects = this.#suspects.filter(isLeft)
    const isSampled = this.tested < sampledRecords || this.tested % sampledRecords === 0
    if (isSampled && this.#suspects.some(({ hasField }) => !hasField)) this.#noteNames(record)
  }

  #noteRejected(record: RecordView, failed: number): void {
    this.#passedMax = Math.max(this.#passedMax, failed)
    for (let index = 0; index < this.#entries.length; index++) {
      const entry = this.#entries[index]!
      if (entry.isMet || entry.filter.option === 'sample') continue
      for (const probe of entry.probes) if (!probe.isMet) runProbe(probe, record)
      entry.isMet =
        index < failed || (index > failed && entry.filter.test(record, 'thousands') === true)
    }
  }

  #noteNames({ cursor }: RecordView): void {
    if (this.#names.size >= namesMax) return
    const value = recordValue(cursor)
    for (const path of fieldPaths(value === null ? [] : [Buffer.from(value).toString()])) {
      this.#names.add(path)
    }
    for (const { key } of recordHeaders(cursor)) this.#names.add(`header.${key}`)
  }

  /** The comparisons that may be mistaken, in one line. Null if none, or if nothing matched. */
  describeIneffective(): string | null {
    if (!this.#hasMatch) return null
    const reasons = this.#entries
      .flatMap(({ probes }) => probes)
      .flatMap((probe) => {
        if (!probe.hasField) return this.#diagnoseProbe(probe).reason
        if (probe.hasTimeOfDay) return describeMidnight(probe)
        if (probe.failsOpen && !probe.hasRejected) return describeNeverRejected(probe)
        return probe.otherSpelling === null ? [] : describeSpelling(probe)
      })
    return [...new Set(reasons)].slice(0, reasonsMax).join(', and ') || null
  }

  /** Null if a record has matched, or if none was tested. */
  diagnose(): Diagnosis | null {
    if (this.#hasMatch || this.tested === 0) return null
    const filters = this.#entries.map(({ filter }) => filter)
    const relaxed = filters.slice(0, this.#passedMax)
    const last = filters[this.#passedMax]!
    if (last.option === 'sample') {
      return { reasons: [`${describeFilter(last)} drew none of them`], corrected: null, relaxed }
    }
    const findings = this.#entries.map((entry) => this.#diagnoseFilter(entry))
    const reasons = [...new Set(findings.flatMap(({ reasons }) => reasons))].slice(0, reasonsMax)
    const corrected = findings.map(({ corrected }) => corrected)
    return {
      reasons:
        reasons.length > 0 ? reasons : ['each filter matches some of them, but none matches all'],
      corrected: corrected.some((filter, index) => filter !== filters[index]) ? corrected : null,
      relaxed,
    }
  }

  #diagnoseFilter({ filter, probes, isMet }: Entry): {
    reasons: string[]
    corrected: FilterOption
  } {
    if (isMet || filter.option === 'sample') return { reasons: [], corrected: filter }
    const text = filter.values[0]!
    const unmet = probes.filter((probe) => !probe.isMet)
    if (unmet.length === 0) {
      const together = probes.length > 1 ? ', although each comparison matches some' : ''
      return { reasons: [`none matches ${describeFilter(filter)}${together}`], corrected: filter }
    }
    const reasons: string[] = []
    let corrected = text
    // From right to left, so that a correction doesn't move the other comparisons.
    for (const probe of unmet.toReversed()) {
      const { start, end } = probe.comparison
      const { reason, replacement } = this.#diagnoseProbe(probe)
      reasons.unshift(reason)
      if (replacement) corrected = corrected.slice(0, start) + replacement + corrected.slice(end)
    }
    return { reasons, corrected: corrected === text ? filter : { ...filter, values: [corrected] } }
  }

  #diagnoseProbe(probe: Probe): { reason: string; replacement?: string } {
    const { source } = probe
    const { field, operator, wanted } = probe.comparison
    if (!probe.hasField) {
      const prefix = field.startsWith('$') ? '$' : 'header.'
      const known = [...this.#names].filter((name) => name.startsWith(prefix))
      const meant = findMeantField(field.replace(/^headers\./, 'header.'), known)
      if (meant === null) return { reason: `none has ${field}${describeKnown(known, prefix)}` }
      return {
        reason: `none has ${field}; did you mean ${meant}?`,
        replacement: meant + source.slice(field.length),
      }
    }
    if (probe.hasValue && !probe.hasComparable) {
      const kind = probe.order!.wantedKind
      const reason =
        kind === 'text'
          ? `${field} is a number, so it can't be compared with "${wanted}"`
          : `${field} is never a ${kind}, so it can't be compared with ${wanted}`
      return { reason }
    }
    if (probe.hasTimeOfDay && operator === '=')
      return { reason: describeMidnight(probe), replacement: probe.dayRange! }
    if (probe.otherSpelling !== null) return { reason: describeSpelling(probe) }
    // The quotes show that an `and` or `or` was read as a part of the value.
    const isAmbiguous = /\s(and|or)\s|&&|\|\|/i.test(wanted)
    return {
      reason: `none matches ${isAmbiguous ? `${field} ${operator} the text "${wanted}"` : source}`,
    }
  }
}

function createProbes(text: string, given: Omit<Given, 'name'>): Probe[] {
  return listComparisons(parseExpression(text, '--where')).map((comparison) => ({
    ...compileComparison(comparison, text, { ...given, name: '--where' }),
    comparison,
    source: text.slice(comparison.start, comparison.end).trimEnd(),
    failsOpen: comparison.operator?.startsWith('!') === true || comparison.field === 'timestamp',
    decimal: findDecimal(comparison),
    otherSpelling: null,
    dayRange: findDayRange(comparison, given.now),
    hasTimeOfDay: false,
    isMet: false,
    hasRejected: false,
    hasField: false,
    hasValue: false,
    hasComparable: false,
  }))
}

const isSuspect = ({ hasField, failsOpen, hasRejected, decimal, otherSpelling }: Probe): boolean =>
  !hasField || (failsOpen && !hasRejected) || (decimal !== null && otherSpelling === null)

/** A field with plain dates would otherwise be probed in every record. */
const isEarlySuspect = (probe: Probe): boolean =>
  isSuspect(probe) || (probe.dayRange !== null && !probe.hasTimeOfDay)

/** A key is compared as text. */
const findDayRange = ({ field, operator, wanted }: Comparison, now: number): string | null =>
  (operator === '=' || operator === '!=') && field !== 'key' ? coverDay(field, wanted, now) : null

const describeMidnight = ({ source, dayRange }: Probe): string =>
  `${source} only compares with midnight; the whole day is '${dayRange}'`

const decimalText = /^-?\d+(?:\.\d+)?$/

function findDecimal({ field, operator, wanted, isQuoted }: Comparison): number | null {
  const isEquality = field.startsWith('$') && operator === '=' && !isQuoted
  return isEquality && wanted.includes('.') && decimalText.test(wanted) ? Number(wanted) : null
}

/** Strings are compared as text, because `1.10` may be a version. */
function describeSpelling({ source, comparison: { field, wanted }, otherSpelling }: Probe): string {
  return `${source} doesn't match the string "${otherSpelling}", which has the same value; to match both, use '${field}>=${wanted} and ${field}<=${wanted}'`
}

/** Larger numbers are read as they are by `--to`. */
const millisecondsMax = 1e8

function describeNeverRejected({ source, comparison }: Probe): string {
  const { field, operator, wanted } = comparison
  const reason = `${source} rejected none of them`
  if (field === 'timestamp' && Number(wanted) > 0 && Number(wanted) < millisecondsMax) {
    return `${reason}; such a small number is in milliseconds, not seconds`
  }
  const hasSlashes = operator === '!~' && /^\/.+\/[a-z]*$/.test(wanted)
  return hasSlashes ? `${reason}; the slashes are part of the pattern` : reason
}

function runProbe(probe: Probe, record: RecordView): void {
  const values = probe.read(record)
  const isMet = probe.isMetBy(values, 'thousands') === true
  if (isMet) probe.isMet = true
  else probe.hasRejected = true
  for (const value of values) {
    const isText = !isMet && probe.decimal !== null && typeof value === 'string'
    if (isText && Number(value) === probe.decimal && decimalText.test(value)) {
      probe.otherSpelling ??= value
    }
    probe.hasField = true
    probe.hasValue ||= value !== null
    probe.hasComparable ||= probe.order?.test(value) !== null
    probe.hasTimeOfDay ||=
      probe.dayRange !== null &&
      (typeof value === 'string' ? hasTimeOfDay(value) : probe.comparison.field === 'timestamp')
  }
}

/** Prefers another case or word separator, then a typo, then the same name at another depth. */
function findMeantField(field: string, known: readonly string[]): string | null {
  const fold = (name: string) => name.toLowerCase().replaceAll(/[-_]/g, '')
  const lastName = (name: string) => fold(name.slice(name.lastIndexOf('.') + 1))
  // The prefix `header.` would count towards the length, and so allow more typos.
  const shorten = (name: string) => name.replace(/^header\./, '')
  const typo = nearest(shorten(field), known.map(shorten))
  return (
    known.find((name) => fold(name) === fold(field)) ??
    known.find((name) => shorten(name) === typo) ??
    known.find((name) => lastName(name) === lastName(field)) ??
    null
  )
}

function describeKnown(known: readonly string[], prefix: string): string {
  if (known.length === 0) return prefix === '$' ? '; the values may not be JSON objects' : ''
  const more = known.length > shownNamesMax ? ' and more' : ''
  return `; they have ${known.slice(0, shownNamesMax).join(', ')}${more}`
}

const describeFilter = ({ option, values }: FilterOption): string =>
  values.map((value) => `--${option} ${value}`).join(' or ')
