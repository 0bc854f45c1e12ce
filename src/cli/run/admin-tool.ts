import type { Cluster } from '../../client/cluster.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import { withCluster } from '../connect/admin.ts'
import type { Server } from '../connect/server.ts'
import type { ToolOption } from '../option-names.ts'
import { requireOptions } from '../options/checks.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import type { Options } from '../options/options.ts'
import { chosenForm, type Form } from '../output/form.ts'
import { Gaps, reportMissing } from '../output/gaps.ts'
import { isKafkaScript } from './audience.ts'
import { type Declared, defineTool, joptSimple } from './define-tool.ts'
import type { Call, Invocation, LazyInvocation } from './invocation.ts'
import type { Machine } from './machine.ts'
import type { Tool } from './tool.ts'

export type Run<Name extends ToolOption = ToolOption> = Invocation<Name> & {
  readonly cluster: Cluster
  readonly form: Form
  /** Collects what the action couldn't find out. It's reported afterwards, with exit code 1. */
  readonly gaps: Gaps
}

/** Returns the exit code, or nothing for 0. `wanted` is the result of `check`. */
export type Act<Name extends ToolOption, Wanted = unknown> = (
  run: Run<Name> & { readonly wanted: Wanted },
) => Promise<unknown>

/** Validates the options. `needsServer` is true if there is no cluster to fall back on. */
export type Check<Name extends ToolOption, Wanted> = (
  options: Options<Name>,
  at: { needsServer: boolean; server: Server; machine: Machine },
) => Wanted | Promise<Wanted>

/** Creates a tool that sends its requests to a cluster and ends, as most of Kafka's tools do. */
export function adminTool<Declaration extends ToolDeclaration, Wanted = void>(
  declaration: Declaration,
  {
    check,
    required = [],
    act,
    failure,
    callFailure,
    parserFailure,
    countBrokers,
    userTimeoutMs,
    configFile = (options: Options) => options.text('command-config'),
  }: {
    /** Checks the command line in the order of Kafka's tool, before there is a client. */
    check?: Check<Declared<Declaration>, Wanted>
    required?: readonly Declared<Declaration>[]
    act: Act<Declared<Declaration>, Wanted>
    failure: NonNullable<Tool['failure']>
    /** Replaces `failure` once the command line is parsed, if the exit code depends on it. */
    callFailure?: (error: unknown, call: Call) => unknown
    /**
     * Formats the option parser's errors, if the tool prints them differently from other errors.
     */
    parserFailure?: (error: ToolError) => ToolError
    /** How many brokers the command needs, in case it creates the local cluster. */
    countBrokers?: (options: Options<Declared<Declaration>>, wanted: Wanted) => number
    /** The timeout for each call, if the user has set it with an option. */
    userTimeoutMs?: (options: Options) => number
    configFile?: (options: Options<Declared<Declaration>>, machine: Machine) => string | undefined
  },
): Tool {
  const plan = async ({ resolve }: LazyInvocation<Declared<Declaration>>) => {
    const invocation = await resolve()
    const { options, machine } = invocation
    const { server } = invocation.target
    const needsServer = server.kind === 'none'
    if (check === undefined && needsServer) requireOptions<ToolOption>(options, 'bootstrap-server')
    requireOptions(options, ...required)
    const wanted = (await check?.(options, { needsServer, server, machine })) as Wanted
    return { invocation, wanted }
  }
  const perform = async ({ invocation, wanted }: Awaited<ReturnType<typeof plan>>) => {
    const { options, machine, presentation, target } = invocation
    const server = { ...target.server, brokers: countBrokers?.(options, wanted) }
    const form = chosenForm(options, machine)
    const at = {
      tool: declaration.name,
      server,
      machine,
      file: configFile(options, machine),
      userTimeoutMs: userTimeoutMs?.(options),
    }
    const gaps = new Gaps(isKafkaScript(machine))
    const code = await withCluster(options, at, (cluster, quiet) =>
      act({ ...invocation, cluster, machine: quiet, form, wanted, gaps }),
    )
    const gapCode = reportMissing(machine, presentation.name, gaps.missing)
    return (typeof code === 'number' && code) || gapCode
  }
  const failFor = (call: Call) => (error: unknown) => {
    throw callFailure?.(error, call) ?? error
  }
  return defineTool(declaration, {
    parser: joptSimple(parserFailure),
    plan: (invocation) => plan(invocation).catch(failFor(invocation)),
    run: (invocation, planned) => perform(planned).catch(failFor(invocation)),
    failure,
  })
}
