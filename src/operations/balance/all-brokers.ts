/** Runs work that needs every broker of the local cluster, and ends it if one goes down. */
import { joinWords } from '../../base/format.ts'
import { describeCluster, type Node } from '../../client/admin/cluster.ts'
import { Cluster } from '../../client/cluster.ts'
import { answeringBrokers, ClusterError, statusOf } from '../../cluster/brokers.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { pause, pollUntil } from '../../host/clock.ts'

const watchIntervalMs = 100

/** A broker that has just started, or has missed its heartbeats on a busy machine, is soon back. */
const fencedMsMax = 10_000

/** The message says what state the brokers are in, and `remedy` is the command to run. */
export class BrokerDown extends Error {
  readonly remedy: readonly string[]

  constructor(ids: readonly number[], state: string, remedy: readonly string[]) {
    const names = joinWords(ids.map(String))
    super(`${ids.length === 1 ? `broker ${names} is` : `brokers ${names} are`} ${state}`)
    this.remedy = remedy
  }
}

export async function withAllBrokers<T>(
  local: LocalCluster,
  work: (cluster: Cluster, brokers: readonly Node[]) => Promise<T>,
): Promise<T> {
  const { host, home } = local
  requireRunning(local)
  const bootstrap = answeringBrokers(host, home).map(({ socket }) => ({ path: socket }))
  const cluster = new Cluster({ bootstrap })
  const working = requireUnfenced(cluster).then((brokers) => work(cluster, brokers))
  let isOver = false
  const watch = async (check: () => unknown) => {
    while (!isOver) {
      await check()
      await pause(host.clock, watchIntervalMs)
    }
    return working
  }
  try {
    // The processes are watched apart, because a request may wait for a broker that has died.
    return await Promise.race([
      working,
      watch(() => requireRunning(local)),
      watch(() => requireUnfenced(cluster)),
    ])
  } finally {
    isOver = true
    cluster.close()
    // A broker's death explains any other error, and outdates any result.
    requireRunning(local)
  }
}

function requireRunning({ host, home }: LocalCluster): void {
  const brokers = statusOf(host, home)
  if (brokers.length === 0)
    throw new ClusterError('there is no cluster yet\nRun "jackdaw start" to create one.')
  const state = brokers.find((broker) => broker.state !== 'running')?.state
  if (state === undefined) return
  const ids = brokers.filter((broker) => broker.state === state).map(({ id }) => id)
  throw new BrokerDown(ids, state, [state === 'paused' ? 'resume' : 'start', ...ids.map(String)])
}

async function requireUnfenced(cluster: Cluster): Promise<Node[]> {
  let brokers: Node[] = []
  let fenced: number[] = []
  const isComplete = async () => {
    const { nodes } = await describeCluster(cluster, { includeFenced: true })
    brokers = nodes.sort((a, b) => a.id - b.id)
    fenced = nodes.filter(({ isFenced }) => isFenced).map(({ id }) => id)
    return fenced.length === 0
  }
  const timing = { timeoutMs: fencedMsMax, intervalMs: watchIntervalMs }
  if (await pollUntil(cluster.settings.host.clock, isComplete, timing)) return brokers
  throw new BrokerDown(fenced, 'out of contact with the controller', ['status'])
}
