import {
  formatOutageWarning,
  formatRemedies,
  type QuorumOutage,
} from '../../client/quorum-outage.ts'
import { type BrokerStatus, statusOf } from '../../cluster/brokers.ts'
import { findHome } from '../../cluster/home.ts'
import { isMajorityLost, listAbsent } from '../../cluster/majority.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { explainLostMajority, listRemedies } from '../../inspect/judgment.ts'
import type { Context } from '../run/context.ts'
import type { Machine } from '../run/machine.ts'
import { findHomeOption } from './local-command.ts'

/** Such as `broker 3 is stopped; run "jackdaw start 3"`, by ID. */
export function describeAbsentBrokers(
  { env }: Machine,
  root: string | undefined,
): Map<number, string> {
  const target = root === undefined ? {} : { home: root }
  return new Map(
    listAbsent(statusOf(clusterHost, findHome(root, env))).map(({ id, state }) => {
      const [command] = listRemedies([{ id, state }], target)
      return [id, `broker ${id} is ${state}; run "${command}"`]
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
  return formatRemedies(listRemedies(listAbsent(brokers), target))
}

/** Null unless these processes prove that the metadata quorum has lost its majority. */
export function judgeProcesses(
  { machine, home }: Pick<Context, 'machine' | 'home'>,
  brokers: readonly BrokerStatus[],
): QuorumOutage | null {
  if (!isMajorityLost(brokers)) return null
  return explainLostMajority(listAbsent(brokers), findHomeOption({ home, machine }))
}

/** Stops or pauses brokers, and warns if that takes the majority from those that still run. */
export async function warnIfMajorityTaken(
  context: Context,
  change: () => Promise<void>,
): Promise<void> {
  const { machine, host, home } = context
  const wasLost = isMajorityLost(statusOf(host, home))
  await change()
  const outage = wasLost ? null : judgeProcesses(context, statusOf(host, home))
  if (outage !== null) machine.stderr.write(`jackdaw: ${formatOutageWarning(outage)}\n`)
}
