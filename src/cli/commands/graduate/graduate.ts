/** `jackdaw graduate` */

import { areAllStopped, ClusterError } from '../../../cluster/brokers.ts'
import { readGraduation } from '../../../cluster/graduation.ts'
import { isPort, portMax } from '../../../cluster/ports.ts'
import { assertServiceRuns } from '../../../cluster/service.ts'
import { migrate } from '../../../operations/graduate/graduate.ts'
import { TerminalReporter } from '../../output/terminal-reporter.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Signal } from '../../run/machine.ts'
import { forbidsStart } from '../../run/without-start.ts'

export interface GraduateOptions {
  readonly to?: readonly string[]
  readonly from?: boolean
  readonly back?: boolean
  readonly host?: string
  readonly port?: string
  readonly secure?: boolean
  readonly throttle?: string
  readonly replicationFactor?: string
  readonly yes?: boolean
}

/** As for `apply --plan`: something would change. */
const unconfirmedExitCode = 2

export async function graduate(context: Context, options: GraduateOptions): Promise<number> {
  const { machine, host, home } = context
  if ([options.to, options.from, options.back].filter(Boolean).length > 1) {
    throw new ClusterError('use only one of --to, --from and --back')
  }
  const migration = { ...options, port: parsePort(options.port), limits: parseLimits(options) }
  // Once the cluster has left, only `--from` can start the home's brokers.
  if (
    forbidsStart(machine) &&
    areAllStopped(host, home) &&
    readGraduation(host, home)?.phase !== 'gone'
  ) {
    assertServiceRuns(host, home)
    throw new ClusterError(`no broker is running in ${home.root}; start one with "jackdaw start"`)
  }
  const reporter = new TerminalReporter(machine, 'jackdaw')
  const interrupted = new Promise<Signal>((resolve) => machine.onSignal(resolve))
  const outcome = await migrate(context, migration, { reporter, interrupted })
  if (outcome === 'done') return 0
  if (outcome === 'unconfirmed') return unconfirmedExitCode
  reporter.progress(null)
  // The terminal has echoed ^C.
  machine.stderr.write('\n')
  reporter.warn(
    'the cluster is still usable. Run "jackdaw graduate" to resume, or "jackdaw graduate ' +
      '--back" to roll back',
  )
  return exitCodeOf[outcome]
}

const units = ['b', 'kb', 'mb', 'gb']

function parseLimits({ throttle, replicationFactor }: GraduateOptions) {
  const limits: { throttle?: number; replicationFactor?: number } = {}
  if (throttle !== undefined) {
    const [, count, unit = 'b'] =
      /^(\d{1,12}(?:\.\d+)?) ?([kmg]?b)?$/.exec(throttle.toLowerCase()) ?? []
    limits.throttle = Math.round(Number(count) * 1000 ** units.indexOf(unit))
    if (!(limits.throttle >= 1 && Number.isSafeInteger(limits.throttle))) {
      throw new ClusterError(`--throttle must be a size such as 50MB, not "${throttle}"`)
    }
  }
  if (replicationFactor !== undefined) {
    if (!/^[1-9]\d*$/.test(replicationFactor)) {
      throw new ClusterError(`--replication-factor must be a number, not "${replicationFactor}"`)
    }
    limits.replicationFactor = Number(replicationFactor)
  }
  return limits
}

function parsePort(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (isPort(Number(text))) return Number(text)
  throw new ClusterError(`--port must be a number from 1 to ${portMax}, not "${text}"`)
}
