/** Translates `jackdaw consume`, `produce` and `lag` into command lines of their tools. */

import { ToolError } from '../../compat/tool-error.ts'
import { consumeCommand } from '../commands/consume/declaration.ts'
import { lagCommand } from '../commands/lag/declaration.ts'
import { produceCommand } from '../commands/produce/declaration.ts'
import type { Shorthand } from '../options/command.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import { rejectEmptyName } from '../options/empty-values.ts'
import { normalize } from '../options/normalize.ts'
import { beginsWithName, expandAliases, hasOption, type Spellings } from '../options/words.ts'
import type { Machine } from '../run/machine.ts'
import { formatOption, takeNames } from './take-names.ts'

const shorthands = [produceCommand, consumeCommand, lagCommand]

export const findShorthand = (name: string): Shorthand | undefined =>
  shorthands.find((shorthand) => shorthand.name === name)

export const listAliases = (shorthand: Shorthand): { readonly [alias: string]: string } => ({
  '-b': '--bootstrap-server',
  '-t': '--topic',
  '-h': '--help',
  ...shorthand.aliases,
})

/** `machine.argv` has the words after the command's name. */
export function translateShorthand(
  shorthand: Shorthand,
  { options }: ToolDeclaration,
  machine: Machine,
): { argv: string[]; spellings: Spellings } {
  const { subject, presets, inapplicable = [], tool } = shorthand
  const { words, spellings } = expandAliases(machine.argv, listAliases(shorthand), options)
  const { words: given, unknownAsTyped = '' } = normalize(words, options)
  const rejected = inapplicable.find((name) => hasOption(given, name))
  if (rejected !== undefined) {
    throw new ToolError(`--${rejected} doesn't apply to this command`, {
      hint: `It belongs to "jackdaw ${tool}".`,
    })
  }
  // The name may follow options, as in `jackdaw consume --from-beginning orders`.
  const isNamed = hasOption(given, subject) || hasOption(given, 'include')
  const found = isNamed
    ? null
    : takeNames(words, options, shorthand.takesSeveral ? topicForms : null)
  if (found?.names[0] === '') throw rejectEmptyName(subject)
  if (
    shorthand === produceCommand &&
    (isNamed || found) &&
    /^-+([^A-Za-z-]|$)/.test(unknownAsTyped)
  ) {
    throw new ToolError(`unknown option ${unknownAsTyped}`, {
      hint: 'If that is the value, put --value before it.',
    })
  }
  const named = found
    ? [...formatOption(`--${subject}`, found.names.join(',')), ...found.others]
    : [...(beginsWithName(words) ? [`--${subject}`] : []), ...words]
  return { argv: [...presets(named, machine), ...named], spellings }
}

/** A number is more likely a mistake than a name, which `refuseStrays` explains. */
const topicForms = { form: /^(?!\d+$)[\w.,][\w.,-]*$/, formAfterDashes: /^[\w.,-]+$/ }
