/** Ends the network cuts of a broker that no longer exists. Each other broker holds a copy of them. */
import { changeFaults } from '../client/admin/faults.ts'
import { statusOf } from '../cluster/brokers.ts'
import type { LocalCluster } from '../cluster/local-cluster.ts'
import { KafkaError } from '../protocol/errors.ts'
import type { Warn } from './own-topics.ts'

/** Warns about a broker that keeps one, instead of failing. All other faults stay. */
export async function endCuts(
  { host, home }: LocalCluster,
  cutId: number,
  warn: Warn,
): Promise<void> {
  for (const { id, state, brokerProcess } of statusOf(host, home)) {
    const removed = (brokerProcess?.faults?.network ?? [])
      .filter(({ brokerId, cutFrom }) => brokerId === cutId && cutFrom !== 'none')
      .map((fault) => fault.id)
    if (removed.length === 0) continue
    const problem = `broker ${id} keeps the cut of broker ${cutId}`
    if (state === 'paused') {
      warn(
        `${problem}, because it's paused; run "jackdaw resume ${id}" and then "jackdaw fail --end"`,
      )
    } else if (state === 'running') {
      await changeFaults(brokerProcess!.socket, { removed }).catch((error) => {
        if (!(error instanceof KafkaError)) throw error
        warn(`${problem}: ${error.message}`, [['fail', '--end']])
      })
    }
  }
}
