import { nearest } from '../../base/nearest.ts'
import { javaError } from '../../compat/exceptions.ts'
import { type ToolError, tryHelp } from '../../compat/tool-error.ts'
import { javaHashMapOrder } from '../../protocol/java-hash-map.ts'
import { javaHashCode } from '../../protocol/names.ts'
import type { Declarations } from './declare.ts'
import { normalize, splitOption } from './normalize.ts'
import { type Occurrence, Options } from './options.ts'

/**
 * Parses a command line as jopt-simple does, with the same exceptions. `report` gives them the form
 * that the tool prints. `Options` converts the values when they are read.
 */
export function parse(
  argv: readonly string[],
  declarations: Declarations,
  report = (error: ToolError): unknown => error,
): Options {
  const given = new Map<string, string[]>()
  const order: Occurrence[] = []
  const { words, operands, unknown, unknownAsTyped } = normalize(argv, declarations)
  for (const word of words) {
    const { name, value } = splitOption(word)
    const values = given.get(name) ?? []
    given.set(name, value === undefined ? values : [...values, value])
    order.push(value === undefined ? { name } : { name, value })
  }
  const fault =
    argumentMissing(order.at(-1), declarations) ??
    unrecognized(unknown, unknownAsTyped, declarations) ??
    unavailable(given, declarations)
  if (fault !== null) throw report(fault)
  return new Options(given, declarations, { order, operands })
}

/** Only the last option can lack its value. Others take the next word. */
function argumentMissing(last: Occurrence | undefined, declarations: Declarations) {
  if (last === undefined || last.value !== undefined) return null
  const { argument } = declarations.find(({ name }) => name === last.name)!
  if (argument === undefined || argument.optional) return null
  return javaError(
    'joptsimple.OptionMissingRequiredArgumentException',
    `Option ${last.name} requires an argument`,
  )
}

function unrecognized(
  name: string | undefined,
  typed: string | undefined,
  declarations: Declarations,
): ToolError | null {
  if (name === undefined) return null
  const known = declarations.map((each) => each.name)
  const meant = nearest(name, known)
  return javaError('joptsimple.UnrecognizedOptionException', `${name} is not a recognized option`, {
    sentence: `unknown option ${typed}`,
    hint: meant === null ? tryHelp : `Did you mean --${meant}?`,
  })
}

function unavailable(
  given: ReadonlyMap<string, string[]>,
  declarations: Declarations,
): ToolError | null {
  if (given.has('help') || given.has('version')) return null
  const conditional = declarations.filter((each) => each.availableIf !== undefined)
  const refused = javaHashMapOrder(conditional, {
    // jopt-simple keeps the conditions in a hash map whose keys are lists of names.
    hash: ({ name }) => (31 + javaHashCode(name)) | 0,
  }).filter(({ name, availableIf }) => {
    return given.has(name) && !availableIf!.some((other) => given.has(other))
  })
  if (refused.length === 0) return null
  const names = refused.map(({ name }) => name).join(', ')
  return javaError(
    'joptsimple.UnavailableOptionException',
    `Option(s) [${names}] are unavailable given other options on the command line`,
    { sentence: describeUnavailable(refused[0]!), hint: tryHelp },
  )
}

const describeUnavailable = ({ name, availableIf = [] }: Declarations[number]): string =>
  `--${name} requires ${availableIf.map((other) => `--${other}`).join(' or ')}`
