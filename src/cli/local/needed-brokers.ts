/** Gives the local cluster the brokers that a command's topics need. */
import { plural } from '../../base/format.ts'
import { type BrokerProcess, statusOf } from '../../cluster/brokers.ts'
import { chooseBrokerCount, impliedBrokersMax } from '../../cluster/local.ts'
import { confirm } from '../output/confirm.ts'
import type { Context } from '../run/context.ts'
import type { Machine } from '../run/machine.ts'
import { applies } from '../run/terminal-rules.ts'
import { describeStart } from './introduction.ts'

/** The size of a new cluster for the topics of `--apply`. Says so if it isn't the usual one. */
export function sizeNewCluster({ stderr }: Machine, needed: number | undefined): number {
  const count = chooseBrokerCount(needed)
  if (count > 1)
    stderr.write(`jackdaw: starting ${count} brokers for a replication factor of ${count}\n`)
  return count
}

/**
 * Asks a person at a terminal whether to enlarge the local cluster to `needed` brokers, and does
 * so. Returns whether it has added any. A script is never asked, and its cluster stays as it is.
 */
export async function offerMoreBrokers(context: Context, needed: number): Promise<boolean> {
  const { machine, host, home } = context
  if (!applies('offerBrokers', machine)) return false
  const brokers = statusOf(host, home)
  const missing = needed - brokers.length
  // A stopped broker should be started, not replaced.
  const isWhole = brokers.every(({ state }) => state === 'running')
  if (missing <= 0 || needed > impliedBrokersMax || !isWhole) return false
  const question = `This needs ${needed} brokers, but the local cluster has ${brokers.length}. Add ${plural(missing, 'broker')}?`
  if (!(await confirm(machine, question))) return false
  const { growCluster } = await import('./resize.ts')
  const onStarted = (broker: BrokerProcess) =>
    machine.stderr.write(`${describeStart([broker], new Set())}\n`)
  await growCluster(context, { onStarted, onVotersChanged() {} }, needed)
  return true
}
