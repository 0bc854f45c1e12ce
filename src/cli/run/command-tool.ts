import type { Cluster } from '../../client/cluster.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import { openAdmin, withAdmin } from '../connect/admin.ts'
import { findServer } from '../connect/server.ts'
import { parseCommand, serverMissing } from '../options/argparse.ts'
import { kafkaVersion } from '../options/common.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import { askedHelp } from '../options/help.ts'
import type { Options } from '../options/options.ts'
import { chosenForm, type Form } from '../output/form.ts'
import { Gaps, reportMissing } from '../output/gaps.ts'
import { isKafkaScript } from './invocation.ts'
import { commandName, type Machine } from './machine.ts'
import type { Tool } from './tool.ts'

/** Returns the exit code, or nothing for 0. */
export type Command = (at: {
  options: Options
  machine: Machine
  form: Form
  /** Whatever the command adds is reported after it, with exit code 1. */
  gaps: Gaps
  /** Connects to the cluster and runs `work`. */
  withCluster: <T>(work: (cluster: Cluster, machine: Machine) => Promise<T>) => Promise<T>
}) => Promise<unknown>

/** Creates a tool whose first argument is a command. */
export function commandTool(
  declaration: ToolDeclaration,
  {
    commands,
    failure,
    parserFailure = (error) => error,
    helpCode = 0,
    version = kafkaVersion,
    configFile = (options) => options.text('command-config'),
    offlineCommands = [],
  }: {
    commands: { readonly [name: string]: Command }
    failure: NonNullable<Tool['failure']>
    /** The output for an error in the command line, if it is not the usage and the error. */
    parserFailure?: (error: ToolError) => ToolError
    helpCode?: number
    /** The output of `--version`. */
    version?: string
    configFile?: (options: Options, machine: Machine) => string | undefined
    /** Commands that need no client. The others create it before they check their arguments. */
    offlineCommands?: readonly string[]
  },
): Tool {
  const run = async (machine: Machine): Promise<number> => {
    const { command, options } = parseCommand(machine.argv, declaration, parserFailure)
    if (options.has('help')) {
      machine.stdout.write(askedHelp(declaration, machine))
      return helpCode
    }
    if (options.has('version')) {
      machine.stdout.write(`${version}\n`)
      return 0
    }
    const open = async () => {
      const server = await findServer(options, machine)
      if (server.kind === 'none') throw parserFailure(serverMissing(declaration, command))
      const file = configFile(options, machine)
      return openAdmin(options, { tool: declaration.name, server, machine, file })
    }
    // Like Kafka's tool, reports an invalid address before other errors. A local cluster is only
    // started when the command needs it.
    const isNamed = options.has('bootstrap-server') || options.has('bootstrap-controller')
    const opened = isNamed && !offlineCommands.includes(command!) ? await open() : null
    const withCluster = async <T>(work: (cluster: Cluster, machine: Machine) => Promise<T>) =>
      withAdmin(opened ?? (await open()), machine, work)
    const form = chosenForm(options, machine)
    const gaps = new Gaps(isKafkaScript({ options, machine }))
    const code = await commands[command!]!({ options, machine, form, gaps, withCluster })
    const gapCode = reportMissing(machine, commandName(declaration.name, machine), gaps.missing)
    return (typeof code === 'number' && code) || gapCode
  }
  return { declaration, run, failure }
}
