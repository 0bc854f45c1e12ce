import type { Cluster } from '../../client/cluster.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import { withCluster } from '../connect/admin.ts'
import type { Server } from '../connect/server.ts'
import { findTarget } from '../connect/target.ts'
import { requireOptions } from '../options/checks.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import type { Options } from '../options/options.ts'
import { parse } from '../options/parse.ts'
import { printsVersion } from '../options/version.ts'
import { chosenForm, type Form } from '../output/form.ts'
import { Gaps, reportMissing } from '../output/gaps.ts'
import { type Call, isKafkaScript } from './invocation.ts'
import { commandName, type Machine } from './machine.ts'
import type { Tool } from './tool.ts'

export type Run = {
  readonly options: Options
  readonly cluster: Cluster
  readonly machine: Machine
  readonly form: Form
  /** Whatever the action adds is reported after it, with exit code 1. */
  readonly gaps: Gaps
}

/** Returns the exit code, or nothing for 0. `wanted` is the result of `check`. */
export type Act<Wanted = unknown> = (run: Run & { readonly wanted: Wanted }) => Promise<unknown>

/** Without a server, `needsServer` is true: the command line must name one. */
export type Check<Wanted> = (
  options: Options,
  at: { needsServer: boolean; server: Server; machine: Machine },
) => Wanted | Promise<Wanted>

/** Creates a tool that sends its requests to a cluster and ends, as most of Kafka's tools do. */
export function adminTool<Wanted = void>(
  declaration: ToolDeclaration,
  {
    check,
    required = [],
    act,
    failure,
    callFailure,
    parserFailure,
    countBrokers,
    configFile = (options) => options.text('command-config'),
  }: {
    /** Checks the command line in the order of Kafka's tool, before there is a client. */
    check?: Check<Wanted>
    required?: readonly string[]
    act: Act<Wanted>
    failure: NonNullable<Tool['failure']>
    /** Replaces `failure` once the command line is parsed, if the exit code depends on it. */
    callFailure?: (error: unknown, call: Call) => unknown
    /** The output for an error of the option parser, if it is not that of other errors. */
    parserFailure?: (error: ToolError) => ToolError
    /** How many brokers the command needs, in case it creates the local cluster. */
    countBrokers?: (options: Options, wanted: Wanted) => number
    configFile?: (options: Options, machine: Machine) => string | undefined
  },
): Tool {
  const run = async (machine: Machine): Promise<number> => {
    const options = parse(machine.argv, declaration.options, parserFailure)
    if (printsVersion(options, declaration, machine)) return 0
    return perform({ options, machine }).catch((error) => {
      throw callFailure?.(error, { options, machine }) ?? error
    })
  }
  const perform = async (call: Call): Promise<number> => {
    const { options, machine } = call
    let { server } = await findTarget(options, machine)
    const needsServer = server.kind === 'none'
    if (check === undefined && needsServer) requireOptions(options, 'bootstrap-server')
    requireOptions(options, ...required)
    const wanted = (await check?.(options, { needsServer, server, machine })) as Wanted
    server = { ...server, brokers: countBrokers?.(options, wanted) }
    const form = chosenForm(options, machine)
    const at = { tool: declaration.name, server, machine, file: configFile(options, machine) }
    const gaps = new Gaps(isKafkaScript(call))
    const code = await withCluster(options, at, (cluster, quiet) =>
      act({ options, cluster, machine: quiet, form, wanted, gaps }),
    )
    const gapCode = reportMissing(machine, commandName(declaration.name, machine), gaps.missing)
    return (typeof code === 'number' && code) || gapCode
  }
  return { declaration, run, failure }
}
