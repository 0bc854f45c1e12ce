import { type BrokerStatus, statusOf, stopBrokers } from '../cluster/brokers.ts'
import type { LocalCluster } from '../cluster/local-cluster.ts'
import { pauseOrResume } from '../cluster/pause.ts'
import { startBrokers } from '../cluster/start.ts'
import type { BrokerState, LocalBrokers } from '../inspect/types.ts'

const stateOf: { readonly [state in BrokerStatus['state']]: BrokerState } = {
  running: 'running',
  paused: 'paused',
  stopped: 'stopped',
  // The process exists, but does not answer clients yet.
  starting: 'unreachable',
  stopping: 'unreachable',
}

/** The brokers of the local cluster, for a console that shows and controls them. */
export function localBrokers({ host, home }: LocalCluster): LocalBrokers {
  return {
    states: () =>
      statusOf(host, home).map(({ id, state, brokerProcess }) => ({
        id,
        state: stateOf[state],
        address: brokerProcess?.address || null,
      })),
    kill: async (id) => void (await stopBrokers(host, home, [id], 'SIGKILL')),
    stop: async (id) => void (await stopBrokers(host, home, [id])),
    pause: async (id) => void (await pauseOrResume(host, home, id, 'SIGSTOP')),
    resume: async (id) => void (await pauseOrResume(host, home, id, 'SIGCONT')),
    start: async (id) => void (await startBrokers(host, home, { ids: [id] })),
    async startAll() {
      for (const { id, state } of statusOf(host, home)) {
        if (state === 'paused') await pauseOrResume(host, home, id, 'SIGCONT')
      }
      // After a reset there are no brokers, so this creates a cluster, as the automatic start does.
      await startBrokers(host, home, { all: [1], prefersExisting: true })
    },
  }
}
