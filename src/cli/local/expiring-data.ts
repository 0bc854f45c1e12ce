import { terminalText } from '../../base/terminal-text.ts'
import { Cluster } from '../../client/cluster.ts'
import type { BrokerProcess } from '../../cluster/brokers.ts'
import type { Home } from '../../cluster/home.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { describeDue, describeKept, readExpiry } from '../../inspect/expiry.ts'
import { releaseArguments } from '../../protocol/configs/keep-before.ts'
import type { Machine } from '../run/machine.ts'
import { findHomeOption } from './local-command.ts'

type Local = { readonly machine: Machine; readonly home: Home }

/** Names what only the grace period, or only `jackdaw.keep.before`, still keeps. */
export async function describeExpiringData(
  { machine, home }: Local,
  brokers: readonly BrokerProcess[],
  patienceMs?: number,
): Promise<{ due?: string; kept?: string }> {
  const bootstrap = brokers.flatMap(({ socket }) => (socket === '' ? [] : { path: socket }))
  if (bootstrap.length === 0) return {}
  const cluster = new Cluster({ bootstrap })
  try {
    const { due, kept } = await readExpiry(cluster, patienceMs)
    const where = findHomeOption({ home, machine })
    const format = (words: readonly string[]) =>
      formatCommand(['configs', ...words], where, machine.commands.of)
    return {
      ...(due && {
        due: `${describeDue(due)}. To keep everything, run: ${format(due.keepArguments)}`,
      }),
      ...(kept && {
        kept: `${describeKept(kept)}. To let them expire, run: ${format(releaseArguments)}`,
      }),
    }
  } finally {
    cluster.close()
  }
}

export async function warnOfExpiringData(
  local: Local,
  brokers: readonly BrokerProcess[],
): Promise<void> {
  const { due: text } = await describeExpiringData(local, brokers)
  if (text === undefined) return
  local.machine.stderr.write(`jackdaw: ${terminalText(text).replace(' run: ', ' run:\n  ')}\n`)
}
