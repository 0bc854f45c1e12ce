/** Decides what a command line of `jackdaw` runs, without running it. */
import { commandNames } from '../../compat/command-names.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import { isForPerson } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'
import type { Preparation } from '../run/run-tool.ts'
import type { Tool } from '../run/tool.ts'
import { findTool } from '../tools.ts'
import {
  findShortForm,
  listActions,
  resolveToolAlias,
  type ShortForm,
  translateWords,
} from './short-forms.ts'
import { findShorthand, translateShorthand } from './shorthands.ts'

export type Route =
  /** One of Jackdaw's own commands, or the help. */
  | { readonly kind: 'program'; readonly argv: readonly string[] }
  | {
      readonly kind: 'short form help'
      readonly title: string
      readonly form: ShortForm
      readonly declaration: ToolDeclaration
    }
  | ({
      readonly kind: 'tool'
      readonly tool: Tool
      readonly machine: Machine
      /** The line to look up among other CLIs' commands, unless errors must stay Kafka's. */
      readonly guess?: readonly string[]
      /** The tool whose short forms precede its help. */
      readonly shortFormsOf?: string
    } & Pick<Preparation, 'translate'>)

export async function findRoute(machine: Machine): Promise<Route> {
  const [typedName = '', ...words] = machine.argv
  const name = resolveToolAlias(typedName, words)
  const isProgram =
    findShorthand(name) === undefined ? findTool(name) === undefined : asksForHelp(words)
  if (isProgram) return { kind: 'program', argv: machine.argv }
  const called = machine.env.JACKDAW_COMMAND ?? `jackdaw ${name}`
  const guess = words.some(isHelp) ? {} : { guess: [name, ...words] }

  /** `command` differs from `name` if a short form has selected it. */
  async function routeTo(command: string, form: ShortForm): Promise<Route> {
    const shorthand = findShorthand(command)
    const tool = await (shorthand?.load ?? findTool(command)!)()
    const { declaration } = tool
    const commands = commandNames(called, declaration.name)
    const given = { ...machine, argv: form.words, commands }
    const own = { ...given, verb: name }
    if (shorthand !== undefined) {
      const translate = () => translateShorthand(shorthand, declaration, given)
      return { kind: 'tool', tool, machine: own, translate, ...guess }
    }
    const translate = () => translateWords(declaration, form)
    if (form.flag !== undefined) {
      const title = `${called} ${form.action ?? 'list'}`
      if (form.words.some(isHelp)) return { kind: 'short form help', title, form, declaration }
      const named = { ...own, commands: { ...commands, own: title } }
      return { kind: 'tool', tool, machine: named, translate, ...guess }
    }
    if (/^(jackdaw )?kafka-/.test(called)) return { kind: 'tool', tool, machine: given }
    const short = findShortForm(declaration, given)
    if (short?.nested !== undefined) {
      return { kind: 'program', argv: [name, short.nested, ...short.words] }
    }
    if (short !== null) return routeTo(short.command ?? command, short)
    const listsShortForms = words.length === 1 && isHelp(words[0]) && listActions(name).length > 0
    return {
      kind: 'tool',
      tool,
      machine: given,
      translate,
      ...(listsShortForms && { shortFormsOf: name }),
      ...(!mayBeKafkaScript(declaration, machine) && guess),
    }
  }

  return routeTo(name, { words })
}

/** `isKafkaScript` for a command line that may not parse. Such a script keeps Kafka's errors. */
function mayBeKafkaScript({ options, commands = [] }: ToolDeclaration, machine: Machine): boolean {
  const all = [...options, ...commands.flatMap((command) => command.options)]
  const hasAddress = all.some(({ name }) => name === 'bootstrap-server')
  const namesCluster = machine.argv.some((word) => /^--?bootstrap/.test(word))
  return !isForPerson(machine) && (!hasAddress || namesCluster)
}

const isHelp = (word: string | undefined): boolean => word === '--help' || word === '-h'

/** Only before other options, because after one the word could be its value. */
const asksForHelp = (words: readonly string[]): boolean =>
  isHelp(words[0]) || (words.length === 2 && !words[0]!.startsWith('-') && isHelp(words[1]))
