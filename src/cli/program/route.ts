/** Decides what a command line of `jackdaw` runs, without running it. */
import { commandNames } from '../../compat/command-names.ts'
import { findHelpOption, findProgramArguments } from '../options/words.ts'
import { isForPerson, mayBeKafkaScript } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'
import type { Preparation } from '../run/run-tool.ts'
import type { Tool } from '../run/tool.ts'
import { findTool } from '../tools.ts'
import {
  findShortForm,
  listActions,
  onlyAsksForHelp,
  resolveToolAlias,
  type ShortForm,
  translateWords,
} from './short-forms.ts'
import { findShorthand, listAliases, translateShorthand } from './shorthands.ts'

export interface ToolHelpRequest {
  readonly tool: string
  /** The verb of a short form, such as `create`. */
  readonly action: string | undefined
  /** The tool as the user has called it, if that isn't `jackdaw TOOL`. */
  readonly called?: string
  readonly isBrief: boolean
  /** Whether one of Kafka's launchers has run `jackdaw TOOL`. */
  readonly isLauncher?: boolean
}

export type Route =
  /** One of Jackdaw's own commands, or the help. */
  | { readonly kind: 'program'; readonly argv: readonly string[] }
  /** The help of a tool with verbs, or of one of its verbs. */
  | ({ readonly kind: 'tool help' } & ToolHelpRequest)
  | ({
      readonly kind: 'tool'
      readonly tool: Tool
      readonly machine: Machine
      /** The line to look up among other CLIs' commands, unless errors must stay Kafka's. */
      readonly guess?: readonly string[]
    } & Pick<Preparation, 'translate'>)

export async function findRoute(machine: Machine): Promise<Route> {
  const [typedName = '', ...words] = machine.argv
  const name = resolveToolAlias(typedName, words)
  const isProgram = findShorthand(name) === undefined && findTool(name) === undefined
  if (isProgram) return { kind: 'program', argv: machine.argv }
  const called = machine.env.JACKDAW_COMMAND ?? `jackdaw ${name}`
  const guess = words.some(isHelp) ? {} : { guess: [name, ...words] }
  const toHelp = (action: string | undefined): Route => ({
    kind: 'tool help',
    tool: name,
    action,
    called,
    isBrief: !words.includes('--help'),
    isLauncher: machine.env.JACKDAW_KAFKA_LAUNCHER === '1',
  })

  /** `command` differs from `name` if a short form has selected it. */
  async function routeTo(command: string, form: ShortForm): Promise<Route> {
    const shorthand = findShorthand(command)
    const tool = await (shorthand?.load ?? findTool(command)!)()
    const { declaration } = tool
    const commands = commandNames(called, declaration.name)
    const given = { ...machine, argv: form.words, commands }
    const own = { ...given, verb: name }
    if (shorthand !== undefined) {
      const aliases = listAliases(shorthand)
      const end = findProgramArguments(form.words, aliases, declaration.options)
      const argv = form.words.slice(0, end)
      const help = findHelpOption(argv, aliases, declaration.options)
      if (help !== undefined)
        return command === name ? { kind: 'program', argv: [name, help] } : toHelp(form.action)
      const translate = () => translateShorthand(shorthand, declaration, { ...given, argv })
      if (end === undefined) return { kind: 'tool', tool, machine: own, translate, ...guess }
      // There is no guess, because a corrected line might rewrite or drop the program's words.
      const programArguments = form.words.slice(end)
      return { kind: 'tool', tool, machine: { ...own, argv, programArguments }, translate }
    }
    const translate = () => translateWords(declaration, form)
    if (form.flag !== undefined) {
      const end = form.words.includes('--') ? form.words.indexOf('--') : undefined
      if (form.words.slice(0, end).some(isHelp)) return toHelp(form.action)
      const title = `${called} ${form.action ?? 'list'}`
      const named = { ...own, commands: { ...commands, own: title } }
      return { kind: 'tool', tool, machine: named, translate, ...guess }
    }
    if (/^(jackdaw )?kafka-/.test(called)) return { kind: 'tool', tool, machine: given }
    const short = findShortForm(declaration, given)
    if (short?.nested !== undefined) {
      return { kind: 'program', argv: [name, short.nested, ...short.words] }
    }
    if (short !== null) return routeTo(short.command ?? command, short)
    if (words.includes('-h')) {
      const { asksForMainScreen } = await import('./main-tools.ts')
      if (asksForMainScreen(declaration, given)) return toHelp(undefined)
    }
    // A script that `jackdaw shims --short` wrote stands in for Kafka's, unless a person runs it.
    const isOwnName = called.startsWith('jackdaw ') || isForPerson(machine)
    const hasOwnHelp =
      listActions(name).length > 0 || (declaration.main !== undefined && words.includes('-h'))
    if (isOwnName && hasOwnHelp && onlyAsksForHelp(declaration, words)) return toHelp(undefined)
    return {
      kind: 'tool',
      tool,
      machine: given,
      translate,
      ...(!mayBeKafkaScript(declaration, machine) && guess),
    }
  }

  return routeTo(name, { words })
}

const isHelp = (word: string | undefined): boolean => word === '--help' || word === '-h'
