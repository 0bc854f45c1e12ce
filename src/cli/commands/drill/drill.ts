import { UserError } from '../../../base/user-error.ts'
import type { AttachedCluster } from '../../../cluster/attached.ts'
import { type DrillOptions, isSnapshot, type Plan, planDrills } from '../../../drill/plan.ts'
import { runDrills } from '../../../drill/run-drills.ts'
import { readTemplates, TemplateWriter } from '../../../drill/templates.ts'
import { brokerCount, brokerOverrides } from '../../../drill/temporary-cluster.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { startAttachedCluster } from '../../local/attached-cluster.ts'
import { listClusterVariables, parseVariable } from '../../local/cluster-variables.ts'
import { jsonLine } from '../../output/json.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf } from '../../run/machine.ts'
import { createPrinter } from './printer.ts'
import type { Execution } from './snapshot.ts'

interface Options extends DrillOptions {
  readonly env?: readonly string[]
  readonly override?: readonly string[]
  readonly json?: boolean
}

const exitCodes = { ok: 0, failed: 1, noBaseline: 2, noCluster: 125 }

/** Exit code 1 always means a finding, so every error gets another one. */
export async function drill(
  context: Context,
  command: readonly string[],
  options: Options,
): Promise<number> {
  const { machine, host } = context
  const printer = createPrinter(machine, options.json === true)
  const interruption = new AbortController()
  const { signal } = interruption
  machine.onSignal((name) => interruption.abort(exitCodeOf[name]))
  let cluster: AttachedCluster | undefined
  let writer: TemplateWriter | undefined
  let isStarting = false
  try {
    const more = (options.env ?? []).map(parseVariable)
    const plan = planDrills(command[0]!, options, host)
    const templates = readTemplates(options.template ?? [], command)
    const execute = isSnapshot(options)
      ? (await import('./snapshot.ts')).prepareSnapshot(context, plan, options)
      : prepareDrills(context, plan, options)
    const overrides = [...brokerOverrides, ...(options.override ?? [])]
    isStarting = true
    const started = await startAttachedCluster(context, {
      brokers: brokerCount,
      overrides,
      topicFile: options.apply,
    })
    isStarting = false
    cluster = started.cluster
    const env = { ...machine.env, ...(await listClusterVariables(host, started, more)) }
    const { bootstrapServers, registryUrl, home } = cluster
    const place = { bootstrapServers, registryUrl, directory: home.root }
    writer = new TemplateWriter(templates, place, host.disk)
    const prepareCommand = (instance: number) => writer!.prepare(command, instance)
    const surroundings = { cluster, clock: host.clock, signal, command, env, prepareCommand }
    return exitCodes[await execute(surroundings, printer)]
  } catch (error) {
    printer.stop()
    if (signal.aborted) return signal.reason
    const stack = machine.argv.includes('--debug') && (error as Error).stack
    machine.stderr.write(`jackdaw drill: ${stack || describeError(error)}\n`)
    return isStarting || (cluster && !(error instanceof UserError))
      ? exitCodes.noCluster
      : exitCodes.noBaseline
  } finally {
    await cluster?.end()
    writer?.removeTargets()
  }
}

function prepareDrills({ machine }: Context, plan: Plan, options: Options): Execution {
  return async (surroundings, printer) => {
    const report = await runDrills(plan, surroundings, printer)
    printer.finish(report)
    if (options.json) machine.stdout.write(jsonLine(report))
    await plan.saveReports(report)
    if (report.drills.some(({ failed }) => failed)) return 'failed'
    return report.baseline.verdict === 'ok' ? 'ok' : 'noBaseline'
  }
}
