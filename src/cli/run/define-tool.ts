/** The runner of every tool: it parses the command line and hands the tool its invocation. */
import type { ToolError } from '../../compat/tool-error.ts'
import type { Target } from '../connect/target.ts'
import type { ToolOption } from '../option-names.ts'
import type { OptionName, ToolDeclaration } from '../options/declare.ts'
import { rejectEmptyHome, rejectEmptyName } from '../options/empty-values.ts'
import type { Options } from '../options/options.ts'
import { parse } from '../options/parse.ts'
import { refuseRepeats } from '../options/repeats.ts'
import { printsVersion } from '../options/version.ts'
import { hasOnlyKafkaWords, isOwnCommand, namesSource } from './audience.ts'
import { reportIneffective } from './ineffective.ts'
import { createInvocation, type LazyInvocation } from './invocation.ts'
import type { Machine } from './machine.ts'
import type { Tool } from './tool.ts'

/** Returns an exit code instead if it has answered `--help` or `--version`. */
export type Parser = (
  declaration: ToolDeclaration,
  machine: Machine,
) => { readonly options: Options; readonly command?: string | null } | number

/** The options that a tool can read. */
export type Declared<Declaration extends ToolDeclaration> = OptionName<Declaration> & ToolOption

export function defineTool<Declaration extends ToolDeclaration, Plan = void>(
  declaration: Declaration,
  {
    parser = joptSimple(),
    plan: makePlan,
    joinsGroup = () => false,
    run,
    ...traits
  }: Omit<Tool, 'declaration' | 'run' | 'check' | 'tryParse'> & {
    parser?: Parser
    /** The checks that need no cluster, in the order of Kafka's tool. It must change nothing. */
    plan?: (invocation: LazyInvocation<Declared<Declaration>>) => Promise<Plan>
    /** Whether the tool would read as a member of a group, and so move its offsets. */
    joinsGroup?: (plan: Plan) => boolean
    /** Returns the exit code. */
    run: (invocation: LazyInvocation<Declared<Declaration>>, plan: Plan) => Promise<number>
  },
): Tool {
  const prepare = async (machine: Machine, target?: Target) => {
    const parsed = parser(declaration, machine)
    if (typeof parsed === 'number') return parsed
    refuseEmptyValues(parsed.options, machine)
    if (isOwnCommand(machine)) refuseRepeats(parsed.options, firstWinsOptions)
    const options = parsed.options as Options<Declared<Declaration>>
    const invocation = createInvocation(
      declaration.name,
      { options, machine },
      parsed.command,
      target,
    )
    const plan = (await makePlan?.(invocation)) as Plan
    reportIneffective(declaration, invocation)
    return { invocation, plan }
  }
  return {
    ...traits,
    declaration,
    tryParse(machine) {
      try {
        const parsed = parser(declaration, machine)
        return typeof parsed === 'number' ? null : parsed.options
      } catch {
        // `run` reports the error.
        return null
      }
    },
    async check(machine) {
      const prepared = await prepare(machine, { server: { kind: 'local' }, options: {} })
      return { joinsGroup: typeof prepared !== 'number' && joinsGroup(prepared.plan) }
    },
    async run(machine) {
      const prepared = await prepare(machine)
      return typeof prepared === 'number' ? prepared : run(prepared.invocation, prepared.plan)
    },
  }
}

/** Kafka's tools use the first value of these, and ignore any other. */
const firstWinsOptions = ['to-offset', 'to-datetime', 'from-file'] as const

/** Kafka's tools have no `--home`, but each has its own result for an empty topic name. */
function refuseEmptyValues(options: Options, machine: Machine): void {
  if (options.all('home').includes('')) throw rejectEmptyHome()
  const isForKafka = hasOnlyKafkaWords(options, machine) && namesSource(options)
  if (options.all('topic').includes('') && !isForKafka) throw rejectEmptyName('topic')
}

/** The parser of most of Kafka's tools. `report` gives its errors the form that the tool prints. */
export const joptSimple =
  (report?: (error: ToolError) => unknown): Parser =>
  (declaration, machine) => {
    const options = parse(machine.argv, declaration.options, report)
    return printsVersion(options, declaration, machine) ? 0 : { options }
  }
