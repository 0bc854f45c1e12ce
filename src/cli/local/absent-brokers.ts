import { statusOf } from '../../cluster/brokers.ts'
import { findHome } from '../../cluster/home.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { readTargetOptions } from '../connect/target.ts'
import type { Call } from '../run/invocation.ts'

const remedies = { stopped: 'start', paused: 'resume' }

/** The commands that bring these local brokers back. */
export function suggestRemedies(ids: ReadonlySet<number>, { options, machine }: Call): string[] {
  const target = readTargetOptions(options)
  const home = findHome(target.home, machine.env)
  const brokers = statusOf(clusterHost, home).filter(({ id }) => ids.has(id))
  return Object.entries(remedies).flatMap(([state, verb]) => {
    const words = brokers.filter((broker) => broker.state === state).map(({ id }) => String(id))
    return words.length === 0 ? [] : [formatCommand([verb, ...words], target)]
  })
}
