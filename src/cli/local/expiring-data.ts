import { terminalText } from '../../base/terminal-text.ts'
import { Cluster } from '../../client/cluster.ts'
import type { BrokerProcess } from '../../cluster/brokers.ts'
import { findHome, type Home } from '../../cluster/home.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { describeDue, readExpiry } from '../../inspect/expiry.ts'
import type { Machine } from '../run/machine.ts'

type Local = { readonly machine: Machine; readonly home: Home }

/** Names what only the grace period after a break still keeps. Null if there is nothing. */
export async function describeExpiringData(
  { machine, home }: Local,
  brokers: readonly BrokerProcess[],
  patienceMs?: number,
): Promise<string | null> {
  const bootstrap = brokers.flatMap(({ socket }) => (socket === '' ? [] : { path: socket }))
  if (bootstrap.length === 0) return null
  const cluster = new Cluster({ bootstrap })
  try {
    const { due } = await readExpiry(cluster, patienceMs)
    if (due === null) return null
    const where = findHome(undefined, machine.env).root === home.root ? {} : { home: home.root }
    const command = formatCommand(['configs', ...due.keepArguments], where, machine.commands.of)
    return `${describeDue(due)}. To keep everything, run: ${command}`
  } finally {
    cluster.close()
  }
}

export async function warnOfExpiringData(
  local: Local,
  brokers: readonly BrokerProcess[],
): Promise<void> {
  const text = await describeExpiringData(local, brokers)
  if (text === null) return
  local.machine.stderr.write(`jackdaw: ${terminalText(text).replace(' run: ', ' run:\n  ')}\n`)
}
