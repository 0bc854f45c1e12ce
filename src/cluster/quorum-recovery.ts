/** What `start` does and `status` says when no majority of a home's voters can vote. */

import { nameBrokers } from '../base/format.ts'
import { plainWord } from '../base/shell-word.ts'
import { orderPath } from '../broker/history-files.ts'
import { readOrder, writeOrder } from '../broker/recovery/quorum-order.ts'
import { planQuorum, type QuorumPlan } from '../broker/recovery/quorum-plan.ts'
import { pollUntil } from '../host/clock.ts'
import {
  type BrokerStatus,
  type ClusterHost,
  runningProcess,
  statusOf,
  stopBrokers,
} from './brokers.ts'
import { readGraduation } from './graduation.ts'
import { dataPath, type Home, historyPath } from './home.ts'
import { votersWanted } from './voters.ts'

const findOrder = (home: Home, id: number) => orderPath(historyPath(home, id))
const votersWaitMs = 10_000
const pollMs = 20
const watchMs = 200

export async function checkVoters(
  host: ClusterHost,
  home: Home,
  ids: readonly number[],
): Promise<void> {
  // The other voters of a migration aren't in this home.
  if (readGraduation(host, home) !== null) return
  const { holdBackOutdated } = await import('../broker/recovery/outdated-voters.ts')
  holdBackOutdated(
    ids.map((id) => ({
      id,
      disk: host.disk,
      dataPath: dataPath(home, id),
      orderPath: findOrder(home, id),
      isRunning: runningProcess(host, home, id) !== null,
    })),
  )
}

/** Null if there can be a leader, or while a running broker hasn't said that there is none. */
export function findQuorumPlan(brokers: readonly BrokerStatus[]): QuorumPlan | null {
  const isUnknown = ({ state, brokerProcess }: BrokerStatus) =>
    state === 'paused' || state === 'stopping' || (state !== 'stopped' && !brokerProcess?.standing)
  if (brokers.some(isUnknown)) return null
  return planQuorum(
    brokers.map(({ id, brokerProcess }) => ({ id, standing: brokerProcess?.standing ?? null })),
    votersWanted(brokers.length),
  )
}

/** Resolves with null when `started` is settled, or with a plan if it never will be. */
export async function watchStart(
  host: ClusterHost,
  home: Home,
  { ids, started }: { ids: readonly number[]; started: Promise<unknown> },
): Promise<QuorumPlan | null> {
  let isOver = false
  let wake = () => {}
  const end = () => {
    isOver = true
    wake()
  }
  started.then(end, end)
  for (;;) {
    await new Promise<void>((resolve) => {
      const cancel = host.clock.schedule(watchMs, resolve, { keepAlive: true })
      wake = () => {
        cancel()
        resolve()
      }
    })
    if (isOver) return null
    const plan = findQuorumPlan(statusOf(host, home))
    // A broker has no status file while it loads.
    if (plan !== null && ids.every((id) => plan.present.includes(id))) return plan
  }
}

export function describeQuorumPlan(plan: QuorumPlan, { root }: Home): string {
  const { leaderId, endOffset, present, absent, mayHaveLost, reasons } = plan
  const command = (words: string) => `"jackdaw ${words} --home ${plainWord(root)}"`
  const problem = `no majority of the metadata quorum can vote${reasons}`
  const source = `from the metadata log of broker ${leaderId}`
  const risk = mayHaveLost
    ? `Any changes to topics, configs and ACLs from its offset ${endOffset} on may be lost.`
    : 'That log has all committed metadata.'
  if (absent.length === 0) return `${problem}. To go on ${source}, run ${command('start')}. ${risk}`
  const forced = command(`start ${present.join(' ')} --force-quorum`)
  return `${problem}. Start all brokers with ${command('start')}. To go on without ${nameBrokers(absent)}, ${source}, run ${forced}. ${risk}`
}

/** The caller holds the lock on the home, and starts the brokers again. */
export async function giveOrders(host: ClusterHost, home: Home, plan: QuorumPlan): Promise<void> {
  await stopBrokers(host, home, plan.present)
  for (const [id, order] of plan.orders) writeOrder(host.disk, findOrder(home, id), order)
}

/** Until the others vote again, the cluster depends on one broker. */
export async function awaitVoters(
  host: ClusterHost,
  home: Home,
  ids: readonly number[],
): Promise<void> {
  const areBack = () => ids.every((id) => readOrder(host.disk, findOrder(home, id)) === null)
  await pollUntil(host.clock, areBack, { timeoutMs: votersWaitMs, intervalMs: pollMs })
}
