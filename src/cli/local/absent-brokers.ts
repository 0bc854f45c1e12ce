import { statusOf } from '../../cluster/brokers.ts'
import { findHome } from '../../cluster/home.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import type { Machine } from '../run/machine.ts'

const remedies = { stopped: 'start', paused: 'resume' }

/** Such as `broker 3 is stopped; run "jackdaw start 3"`, by ID. */
export function describeAbsentBrokers(
  { env }: Machine,
  root: string | undefined,
): Map<number, string> {
  const target = root === undefined ? {} : { home: root }
  return new Map(
    statusOf(clusterHost, findHome(root, env)).flatMap(({ id, state }) => {
      if (state !== 'stopped' && state !== 'paused') return []
      const command = formatCommand([remedies[state], String(id)], target)
      return [[id, `broker ${id} is ${state}; run "${command}"`] as const]
    }),
  )
}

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
