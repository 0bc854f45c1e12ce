import { statusOf } from '../../cluster/brokers.ts'
import { findHome } from '../../cluster/home.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import type { Machine } from '../run/machine.ts'

const remedies = { stopped: 'start', paused: 'resume' }

/** A sentence for each command that brings some of these local brokers back. */
export function describeRemedies(
  ids: ReadonlySet<number>,
  { env }: Machine,
  root: string | undefined,
): string[] {
  const home = findHome(root, env)
  const target = root === undefined ? {} : { home: root }
  const brokers = statusOf(clusterHost, home).filter(({ id }) => ids.has(id))
  return Object.entries(remedies).flatMap(([state, verb]) => {
    const words = brokers.filter((broker) => broker.state === state).map(({ id }) => String(id))
    return words.length === 0 ? [] : [`Run "${formatCommand([verb, ...words], target)}".`]
  })
}
