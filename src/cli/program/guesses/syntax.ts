/** What a command accepts, read from its declaration, whichever parser it has. */
import { loadDeclaration } from '../../declarations.ts'
import { type Command, isShorthand, optionName } from '../../options/command.ts'
import { type Declarations, isUsedBy, type ToolDeclaration } from '../../options/declare.ts'
import type { KnownOption } from '../../options/swallowed.ts'
import { toolNames } from '../../tools.ts'
import { commands, findToolCommands } from '../commands.ts'
import { indexCommandOptions, listOptions } from '../parse-command.ts'
import { commonAliases, findAction } from '../short-forms.ts'
import { listAliases } from '../shorthands.ts'

export interface Syntax {
  /** The words that select the command, such as `topics create`. */
  readonly path: readonly string[]
  /** By every spelling that the command accepts. */
  readonly options: ReadonlyMap<string, KnownOption>
  readonly operandsMax: number
  /** The options that select an action, or make a command change what it otherwise shows. */
  readonly changing: readonly string[]
  /** Whether options after the first argument belong to another program. */
  readonly passesThrough?: boolean
}

/** The syntax of the command that `words` begin with. Null if there is no such command. */
export async function findSyntax([
  name = '',
  next = '',
]: readonly string[]): Promise<Syntax | null> {
  const action = findAction(name, next)
  const called = action?.command ?? name
  const path = action === undefined ? [name] : [name, next]
  const command =
    commands.find((declared) => declared.name === called) ??
    (action?.nested === undefined ? undefined : findToolCommands(name))
  if (command !== undefined && !isShorthand(command)) return describeOwn(command, next)
  if (command !== undefined) {
    const { tool, inapplicable = [], subject, takesSeveral } = command
    const declaration = await loadDeclaration(tool)
    const usable = declaration.options.filter((option) => !inapplicable.includes(option.name))
    // `produce` takes a value after its topic.
    const operandsMax = takesSeveral
      ? Infinity
      : subject === 'topic' && command.usage.includes('[value]')
        ? 2
        : 1
    const changing = listActionOptions(declaration)
    return { path, options: indexOptions(usable, listAliases(command)), operandsMax, changing }
  }
  if (!toolNames.includes(called)) return null
  const tool = await loadDeclaration(called)
  const subcommand = tool.commands?.find((declared) => declared.name.startsWith(next || '-'))
  const selected = action?.flag?.slice(2)
  const usable = [
    ...tool.options,
    ...(tool.commands ?? []).flatMap(({ options }) => options),
  ].filter(
    (option) => selected === undefined || !option.isRefusedElsewhere || isUsedBy(option, selected),
  )
  const takesAny = action?.takesSeveral || tool.operands !== undefined
  return {
    path: subcommand === undefined ? path : [name, next],
    options: indexOptions(usable, { ...commonAliases, ...action?.aliases }),
    operandsMax: takesAny ? Infinity : action?.subject === undefined ? 0 : 1,
    changing: listActionOptions(tool).filter((name) => name !== action?.flag),
  }
}

const listActionOptions = ({ actions = [] }: ToolDeclaration): string[] =>
  actions.map((name) => `--${name}`)

function indexOptions(
  declarations: Declarations,
  aliases: { readonly [alias: string]: string },
): Map<string, KnownOption> {
  const options = new Map<string, KnownOption>()
  for (const { name, short, argument } of declarations) {
    const value = argument === undefined ? 'none' : argument.optional ? 'optional' : 'required'
    for (const spelling of [`--${name}`, `-${name}`, ...(short ? [`-${short}`] : [])])
      options.set(spelling, { name: `--${name}`, value })
  }
  for (const [alias, replacement] of Object.entries(aliases)) {
    const [name = '', preset] = replacement.split('=')
    const option = options.get(name)
    if (option === undefined || options.has(alias)) continue
    options.set(alias, preset === undefined ? option : { name, value: 'none' })
  }
  return options
}

function describeOwn(parent: Command, next: string): Syntax {
  const subcommand = parent.subcommands?.find(({ name }) => name === next)
  const command = subcommand ?? parent
  const { arguments: args = [] } = command
  return {
    path: subcommand === undefined ? [parent.name] : [parent.name, next],
    options: indexCommandOptions(command),
    passesThrough: command.passesThrough === true,
    changing: listOptions(command)
      .filter(({ changes }) => changes)
      .map(optionName),
    operandsMax: args.some(({ syntax }) => syntax.includes('...')) ? Infinity : args.length,
  }
}
