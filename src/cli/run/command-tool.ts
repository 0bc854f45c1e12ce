import type { Cluster } from '../../client/cluster.ts'
import { openAdmin, withAdmin } from '../connect/admin.ts'
import type { ToolOption } from '../option-names.ts'
import { serverMissing } from '../options/argparse.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import type { Options } from '../options/options.ts'
import { chosenForm, type Form } from '../output/form.ts'
import { Gaps, reportMissing } from '../output/gaps.ts'
import { type ArgparseStyle, argparse4j } from './argparse4j.ts'
import { isKafkaScript } from './audience.ts'
import { type Declared, defineTool } from './define-tool.ts'
import type { LazyInvocation } from './invocation.ts'
import type { Machine } from './machine.ts'
import type { Tool } from './tool.ts'

/** Returns the exit code, or nothing for 0. */
export type Command<Name extends ToolOption> = (
  at: LazyInvocation<Name> & {
    form: Form
    /** Collects what the command couldn't find out. It's reported afterwards, with exit code 1. */
    gaps: Gaps
    /** Connects to the cluster and runs `work`. */
    withCluster: <T>(work: (cluster: Cluster, machine: Machine) => Promise<T>) => Promise<T>
  },
) => Promise<unknown>

/** Creates a tool whose first argument is a command. */
export function commandTool<Declaration extends ToolDeclaration>(
  declaration: Declaration,
  {
    commands,
    failure,
    configFile = (options: Options) => options.text('command-config'),
    offlineCommands = [],
    ...style
  }: ArgparseStyle & {
    commands: { readonly [name: string]: Command<Declared<Declaration>> }
    failure: NonNullable<Tool['failure']>
    configFile?: (options: Options<Declared<Declaration>>, machine: Machine) => string | undefined
    /** Commands that need no client. The others create it before they check their arguments. */
    offlineCommands?: readonly string[]
  },
): Tool {
  const run = async (invocation: LazyInvocation<Declared<Declaration>>): Promise<number> => {
    const { command, options, machine, presentation } = invocation
    const open = async () => {
      const { server } = (await invocation.resolve()).target
      if (server.kind === 'none') {
        const error = serverMissing(declaration, command)
        throw style.parserFailure?.(error) ?? error
      }
      const file = configFile(options, machine)
      return openAdmin(options, { tool: declaration.name, server, machine, file })
    }
    // Like Kafka's tool, reports an invalid address before other errors. A local cluster is only
    // started when the command needs it.
    const isNamed = options.given.some((name) => name.startsWith('bootstrap-'))
    const opened = isNamed && !offlineCommands.includes(command!) ? await open() : null
    const withCluster = async <T>(work: (cluster: Cluster, machine: Machine) => Promise<T>) =>
      withAdmin(opened ?? (await open()), machine, work)
    const form = chosenForm(options, machine)
    const gaps = new Gaps(isKafkaScript(machine))
    const code = await commands[command!]!({ ...invocation, form, gaps, withCluster })
    const gapCode = reportMissing(machine, presentation.name, gaps.missing)
    return (typeof code === 'number' && code) || gapCode
  }
  return defineTool(declaration, { parser: argparse4j(style), run, failure })
}
