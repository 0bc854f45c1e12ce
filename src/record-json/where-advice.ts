/** Explains why a comparison has no answer for a value, and gives conditions that have one. */
import { momentForms } from '../base/moment.ts'
import { readAmount } from './where-amounts.ts'
import { type Candidate, textOf } from './where-fields.ts'
import { chooseColumn, compileOrder, type Order, type Problem } from './where-order.ts'
import {
  type Comparison,
  isOrder,
  listComparisons,
  parseExpression,
  rewrite,
} from './where-syntax.ts'
import { beginsAlike, completeTime, parseWantedTime } from './where-times.ts'

/** Whether a record meets a condition depends on a value that can't be compared. */
export interface Incomparable {
  readonly problem: Problem
  readonly value: NonNullable<Candidate>
  readonly comparison: Comparison
  /** The whole condition, and the time from which its ages count. */
  readonly text: string
  readonly now: number
}

/** Whether a record meets a condition depends on a field of a value that wasn't decoded. */
interface Undecoded extends Pick<Incomparable, 'comparison' | 'text'> {
  readonly problem: 'undecoded'
  /** A sentence without its full stop. */
  readonly cause?: string | null
}

export type Unanswered = Incomparable | Undecoded

type CompiledOrder = Comparison & Order

const shownLengthMax = 80

/** A sentence, followed by lines of advice. `place` says where the record is. */
export function describeIncomparable(incomparable: Unanswered, place: string): string {
  if (incomparable.problem === 'undecoded') return describeUndecoded(incomparable, place)
  const { problem, value, comparison, text, now } = incomparable
  const { field, wanted } = comparison
  const own = textOf(value)
  const cut = own.length > shownLengthMax ? `${own.slice(0, shownLengthMax)}…` : own
  const subject = `${field} is ${typeof value === 'string' ? JSON.stringify(cut) : cut} at ${place}`
  if (problem === 'unread time')
    return `${subject}, which is a time, but "${wanted}" can't be read as one\nUse ${momentForms}.`
  const orders = listComparisons(parseExpression(text, ''))
    .filter((other) => other.field === field && isOrder(other))
    .map((other) => ({ ...other, ...compileOrder(other, text, { now, name: '' }) }))
  if (problem === 'two readings') {
    const { thousands, decimal } = readAmount(own)!
    return [
      `${subject}, and the result depends on whether that means ${thousands} or ${Number(decimal)}`,
      'To leave out the amounts that can be read both ways, use this condition:',
      `  ${addGuard(text, orders, `${field}!~^[-+]?[1-9][0-9]{0,2},[0-9]{3}$`)}`,
    ].join('\n')
  }
  const failing = orders.filter(({ test }) => test(value) === 'wrong kind')
  const { wantedKind } = orders.find(({ start }) => start === comparison.start)!
  const advice =
    adviseEpochs(incomparable, failing) ??
    adviseQuotes(incomparable, failing) ??
    advisePattern(incomparable, failing)
  return [`${subject}, which can't be compared with the ${wantedKind} ${wanted}`, ...advice].join(
    '\n',
  )
}

function describeUndecoded({ comparison, text, cause }: Undecoded, place: string): string {
  const paths = listComparisons(parseExpression(text, '')).filter(({ field }) =>
    field.startsWith('$'),
  )
  const hasIndex = paths.some(({ field }) => /^\$(\[\d|\.\d|$)/.test(field))
  const guard = hasIndex ? 'value~^[{[]' : 'value~^[{]'
  return [
    `${comparison.field} can't be read at ${place}, because the value has a schema ID and wasn't decoded`,
    ...(cause ? [`${cause.replace(/\.$/, '')}.`] : []),
    `To search only the values that begin with ${hasIndex ? '{ or [' : '{'}, use this condition:`,
    `  ${addGuard(text, paths, guard)}`,
  ].join('\n')
}

/** Null unless the value is a number, and the orders have times that are a number of seconds. */
function adviseEpochs({ value, text, now }: Incomparable, orders: readonly CompiledOrder[]) {
  if (!['number', 'numeral', 'amount'].includes(chooseColumn(value, false))) return null
  const parse = ({ wanted }: Comparison) =>
    parseWantedTime(wanted, now) ?? parseWantedTime(completeTime(wanted)!, now)
  if (orders.some((order) => parse(order) === null)) return null
  const spell = (fractionDigits: number) =>
    rewrite(text, orders, (order) => {
      const { epochSeconds, fraction } = parse(order)!
      const kept = fraction.slice(0, fractionDigits).padEnd(fractionDigits, '0')
      // This way of rounding selects the same whole numbers.
      const roundsUp = fraction.length > fractionDigits && ['<', '>='].includes(order.operator!)
      const epoch = epochSeconds * 10 ** fractionDigits + Number(kept) + Number(roundsUp)
      // Fewer digits wouldn't be a time against the field's ISO times.
      const digits = epoch < 0 ? epoch : String(epoch).padStart(9 + fractionDigits, '0')
      return `${order.field}${order.operator}${digits}`
    })
  return [
    "If it's in seconds since the epoch, use this condition:",
    `  ${spell(0)}`,
    "If it's in milliseconds, use this one:",
    `  ${spell(3)}`,
  ]
}

/**
 * Null unless the value is written like the condition's date or time of day, with more or fewer
 * parts. Numbers and durations differ in length, so their order as text would be wrong.
 */
function adviseQuotes({ value, text }: Incomparable, orders: readonly CompiledOrder[]) {
  const own = textOf(value)
  const isAlike = ({ wanted }: Comparison) => {
    const rest = own.slice(wanted.length) + wanted.slice(own.length)
    return /^\d\d+[-:]/.test(wanted) && beginsAlike(own, wanted) && /^([:.,]\d+)*$/.test(rest)
  }
  if (!orders.every(isAlike)) return null
  // As text, 17:00:00 is after 17:00.
  const pad = (wanted: string) => wanted + own.slice(wanted.length).replace(/\d/g, '0')
  const quote = ({ field, operator, wanted }: Comparison) =>
    `${field}${operator}"${operator === '<=' || operator === '>' ? pad(wanted) : wanted}"`
  return ['To compare them as text, use this condition:', `  ${rewrite(text, orders, quote)}`]
}

/** Short enough to check by eye, and therefore narrower than what can be compared. */
const plainForms = {
  number: {
    what: 'plain numbers such as 12 or -0.5',
    pattern: /^-?[0-9]+(\.[0-9]+)?(e[-+]?[0-9]+)?$/,
  },
  time: {
    what: 'dates and times such as 2027-01-04 or 2027-01-04T09:00:00Z',
    pattern: /^\d{4}-\d\d-\d\d([T ][\d:.]+(Z|[+-][\d:]+)?)?$/,
  },
}

function advisePattern({ value, text }: Incomparable, orders: readonly CompiledOrder[]): string[] {
  const own = textOf(value)
  // A year or an epoch can be compared with both kinds.
  const { field, wantedKind, failing } = orders[0]!
  const isTime = wantedKind === 'time' || (!failing.includes('iso') && /^\d{4}[-/]\d/.test(own))
  const { what, pattern } = plainForms[isTime ? 'time' : 'number']
  // The pattern doesn't know which days a month has.
  const [purpose, guard] = pattern.test(own)
    ? ['leave out this value', `${field}!="${own}"`]
    : [`compare only ${what}, and leave out all other values`, `${field}~${pattern.source}`]
  return [`To ${purpose}, use this condition:`, `  ${addGuard(text, orders, guard)}`]
}

/** The condition with `guard` before each of these comparisons, but only once before a range. */
const addGuard = (text: string, comparisons: readonly Comparison[], guard: string): string =>
  rewrite(text, comparisons, (comparison, source) => {
    const previous = comparisons[comparisons.indexOf(comparison) - 1]
    const isJoined =
      previous && /^\s*(and|&&)\s*$/i.test(text.slice(previous.end, comparison.start))
    return isJoined ? source : `${guard} and ${source}`
  })
