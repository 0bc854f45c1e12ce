/**
 * Refuses the bare values of `--where` that were probably meant as something else. Compared as
 * text, they would make `=` match nothing and `!=` everything.
 */
import { type Comparison, ConditionError, isOrder, pathStep } from './where-syntax.ts'

const wholePath = new RegExp(String.raw`^\$(?=\.[\p{L}_@]|\[["'])(?:${pathStep})+$`, 'u')

/** `and` or `or`, in front of a name that lacks its `$.` and of an operator. */
const beforeBareName = new RegExp(
  String.raw`\s(?:and|or|&&|\|\|)[\s(]{1,20}(?=[\p{L}_@][\p{L}\p{M}\p{N}_@-]*(?:${pathStep})*\s*(?:!?[=~]|[<>]))`,
  'giu',
)
const ownField = /^(?:(?:key|value|partition|offset|timestamp)\s*[=!<>~]|headers?\.)/

/** A number or a quoted text, then `and` or `or`. */
const unfinished = /^(?:[-+]?\d[\d.]*|"[^"]*"|'[^']*')\s+(and|or|&&|\|\|)(?:\s+(.*))?$/is

/** A further condition on a JSON field, in a syntax that we lack. */
const strayCondition =
  /(?:\s(?:and|or)\b|[&|,;])(?:[\s(!]|not\b){0,20}(?:\$\.[a-z_]|\.[\w-]+\s*[=!<>~])/i

/** What an empty shell variable leaves of `key>$A and key<$B`. */
const lacksValue = /^(?:(?:and|or)\s|&&|\|\|).*[=<>~$]|(?:\s(?:and|or)\s|&&|\|\|).*[=<>~]$/is

const quoteIt = 'to compare with the whole text, put it in double quotes'

/** `text` is the whole condition, and `name` the option that takes it. Throws a ConditionError. */
export function refuseMistakes(comparison: Comparison, text: string, name: string): void {
  const { field, operator = '', wanted, isQuoted } = comparison
  if (isQuoted) return
  const isPath = field.startsWith('$')
  if (isPath) refuseAmbiguousValue(comparison, text, name)
  if (operator.endsWith('~')) return
  const [, joiner, rest = ''] = unfinished.exec(wanted) ?? []
  if (joiner !== undefined && (isOrder(comparison) || (isPath && /[=<>~]/.test(rest)))) {
    throw new ConditionError(
      `${name} needs a complete comparison after "${joiner}", such as $.status<300` +
        `${rest === '' ? '' : `, not "${rest}"`}; ${quoteIt}`,
    )
  }
  if (isOrder(comparison) && lacksValue.test(wanted))
    throw new ConditionError(`${name} lacks a value in "${text.trim()}"; ${quoteIt}`)
  const stray = wanted.search(strayCondition)
  if (stray >= 0) {
    throw new ConditionError(
      `${name} can't read "${wanted.slice(stray).trim()}" as a further comparison, such as "and $.ok!=true"; ${quoteIt}`,
    )
  }
}

function refuseAmbiguousValue(comparison: Comparison, text: string, name: string): void {
  const { field, operator = '', wanted, end } = comparison
  const start = text.slice(0, end).trimEnd().length - wanted.length
  const withValue = (value: string) =>
    (text.slice(0, start) + value + text.slice(start + wanted.length)).trim()
  const asText = `to compare with that text, write ${withValue(`"${wanted}"`)}`
  if (wholePath.test(wanted)) {
    throw new ConditionError(
      `${name} can't compare the field ${field} with the field ${wanted}; ` +
        `to do that, pipe --output objects into jq, and ${asText}`,
    )
  }
  let isAmbiguous = false
  const joined = wanted.replace(beforeBareName, (joiner: string, index: number) => {
    if (operator.endsWith('~') && isInsideGroup(wanted, index)) return joiner
    isAmbiguous = true
    return ownField.test(wanted.slice(index + joiner.length)) ? joiner : `${joiner}$.`
  })
  if (!isAmbiguous) return
  throw new ConditionError(
    `${name} can read "${wanted}" in two ways; for another comparison, write ${withValue(joined)}, and ${asText}`,
  )
}

/** Whether this place of a regular expression is between parentheses or brackets. */
function isInsideGroup(pattern: string, index: number): boolean {
  const before = pattern
    .slice(0, index)
    .replaceAll(/\\./gs, '')
    .replaceAll(/\[[^\]]*\]/g, '')
  return before.includes('[') || before.split('(').length > before.split(')').length
}
