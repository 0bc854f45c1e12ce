/** What a command that moves replicas prints while it waits, and when it's interrupted. */
import { plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Absence } from '../../cluster/majority.ts'
import {
  type ConnectOptions,
  formatCommand,
  isLocalCluster,
} from '../../inspect/connect-options.ts'
import { quoteRemedies, readAbsences } from '../../operations/absences.ts'
import type { MoveObstacle } from '../../operations/move-obstacles.ts'
import type { MoveEvents } from '../../operations/moves.ts'
import { printWarning } from '../output/messages.ts'
import { StatusLine } from '../output/status-line.ts'
import { context } from '../run/context.ts'
import { exitCodeOf, type Machine, type Signal } from '../run/machine.ts'

/** With an address as the target, only its `client` can tell whether that's the local cluster. */
export async function warnBeforeMoves(
  machine: Machine,
  target: ConnectOptions,
  client?: Cluster,
): Promise<void> {
  if (isLocalCluster(target) || (await client?.settings.findLocalCluster?.()))
    await (await import('./drifted-settings.ts')).warnOfDrifts(context(machine, target))
}

/** Resolves with the result of `work`, or with the exit code after a signal. */
export async function followMoves<T extends object | undefined>(
  machine: Machine,
  target: ConnectOptions,
  work: (events: MoveEvents) => Promise<T>,
  client?: Cluster,
): Promise<T | number> {
  const status = new StatusLine(machine)
  const warn = (...lines: string[]) => {
    status.clear()
    printWarning(machine, lines.join('\n'))
  }
  let isMoving = false
  const interrupted = new Promise<Signal>((resolve) => machine.onSignal(resolve)).then((signal) => {
    if (isMoving)
      warn(
        'the moves continue in the background',
        'Run the command again to wait for them and finish.',
      )
    return exitCodeOf[signal]
  })
  const working = work({
    beforeMoves: () => warnBeforeMoves(machine, target, client),
    onMoving(value) {
      isMoving = value
      status.clear()
    },
    onContinued: (count) => warn(`waiting for ${plural(count, 'earlier reassignment')} to finish`),
    onProgress: (text) => status.show(text),
    readAbsences: () => findAbsences(machine, target),
    onObstacle: (obstacle) => warn(obstacle.text, ...listRemedies(obstacle, machine, target)),
  })
  return Promise.race([working, interrupted]).finally(() => status.clear())
}

const findAbsences = (machine: Machine, target: ConnectOptions): Absence[] =>
  isLocalCluster(target) ? readAbsences(context(machine, target)) : []

function listRemedies(obstacle: MoveObstacle, machine: Machine, target: ConnectOptions): string[] {
  if (obstacle.kind === 'throttle') {
    const { remedy } = obstacle
    return remedy === null ? [] : [`To lift this throttle, run "${formatCommand(remedy, target)}".`]
  }
  const absences = findAbsences(machine, target).filter(({ id }) => id === obstacle.brokerId)
  if (absences.length === 0) return []
  return [`Run ${quoteRemedies(absences, (words) => formatCommand(words, target))}.`]
}
