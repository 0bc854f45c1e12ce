/** The rules for strings and numbers. */
import { JsonNumber, type JsonValue } from '../../json-value.ts'
import { compareNumbers, decimalOf, decimalText, isMultiple } from '../decimal.ts'
import type { NumberNode, StringNode } from '../model/nodes.ts'
import { isFormatted } from './formats.ts'
import type { Visit } from './visit.ts'

export function checkString(node: StringNode, value: JsonValue, visit: Visit): void {
  if (typeof value !== 'string') {
    if (node.isRequired) visit.failType('String', value)
    return
  }
  const { minLength, maxLength, pattern, format } = node
  if (minLength !== undefined || maxLength !== undefined) {
    const length = characterCount(value)
    if (length < (minLength ?? 0)) {
      visit.fail(`expected minLength: ${minLength}, actual: ${length}`, 'minLength')
    }
    if (length > (maxLength ?? length)) {
      visit.fail(`expected maxLength: ${maxLength}, actual: ${length}`, 'maxLength')
    }
  }
  if (visit.isDone) return
  if (pattern !== undefined && !pattern.occursIn(value)) {
    visit.fail(`string [${value}] does not match pattern ${pattern.source}`, 'pattern')
  }
  if (format !== undefined && !isFormatted(value, format)) {
    visit.fail(`[${value}] is not a valid ${format}`, 'format')
  }
}

/** A character above U+FFFF counts once. */
function characterCount(text: string): number {
  let count = 0
  for (const _ of text) count++
  return count
}

export function checkNumber(node: NumberNode, value: JsonValue, visit: Visit): void {
  if (!(value instanceof JsonNumber)) {
    if (node.isRequired) visit.failType(node.isInteger ? 'Integer' : 'Number', value)
    return
  }
  if (node.isInteger && !isInteger(value, node.isDecimalAllowed)) {
    visit.failType('Integer', value)
    return
  }
  checkLimits(node, value, visit)
  if (node.multipleOf !== undefined) {
    const isFitting = isMultiple(decimalOf(value), decimalOf(node.multipleOf))
    if (!isFitting) {
      visit.fail(
        `${decimalText(value)} is not a multiple of ${decimalText(node.multipleOf)}`,
        'multipleOf',
      )
    }
  }
}

const isInteger = (value: JsonNumber, isDecimalAllowed: boolean): boolean =>
  value.isInteger || (isDecimalAllowed && isMultiple(decimalOf(value), { digits: 1n, exponent: 0 }))

function checkLimits(node: NumberNode, value: JsonNumber, visit: Visit): void {
  const { minimum, maximum, exclusiveMinimum, exclusiveMaximum } = node
  /** `sign` is 1 for a lower limit. */
  const check = (limit: JsonNumber | undefined, sign: 1 | -1, isExclusive: boolean) => {
    if (limit === undefined) return
    const distance = sign * compareNumbers(value, limit)
    if (distance > 0 || (distance === 0 && !isExclusive)) return
    const comparison = sign === 1 ? 'greater' : 'less'
    const name = sign === 1 ? 'inimum' : 'aximum'
    const [relation, keyword] = isExclusive
      ? [`${comparison} than`, `exclusiveM${name}`]
      : [`${comparison} or equal to`, `m${name}`]
    visit.fail(`${decimalText(value)} is not ${relation} ${decimalText(limit)}`, keyword)
  }
  check(minimum, 1, node.isMinimumExclusive)
  check(exclusiveMinimum, 1, true)
  check(maximum, -1, node.isMaximumExclusive)
  check(exclusiveMaximum, -1, true)
}
