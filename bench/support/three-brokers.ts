/** A cluster of three brokers of Jackdaw, and one of Apache Kafka, to be used in the same way. */
import { parseBootstrap } from '../../src/client/bootstrap.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { startApacheKafka } from '../../test/support/apache-cluster.ts'
import { startJackdaw } from '../../test/support/jackdaw-cluster.ts'
import type { Kind } from '../../test/support/launch-node.ts'
import { stockBroker } from './contestants.ts'

export const ids = [1, 2, 3]

export interface Contestant {
  readonly bootstrap: string
  /** The process of each running broker. */
  pids(): Promise<number[]>
  kill(...ids: number[]): Promise<void>
  stopBroker(id: number): Promise<void>
  /** Lets the process stand still. */
  pause(id: number): Promise<void>
  resume(id: number): Promise<void>
  start(...ids: number[]): Promise<void>
  halt(): Promise<void>
  stop(): Promise<void>
}

export function startThree(kind: Kind): Promise<Contestant> {
  return kind === 'jackdaw' ? startOurs() : startTheirs()
}

async function startOurs(): Promise<Contestant> {
  const jackdaw = await startJackdaw({ brokers: 3 })
  return {
    ...jackdaw,
    pids: async () => (await jackdaw.status()).brokers.flatMap(({ pid }) => pid ?? []),
    start: jackdaw.startBrokers,
  }
}

async function startTheirs(): Promise<Contestant> {
  const kafka = await startApacheKafka({ nodes: 3, java: stockBroker })
  const each = async (some: readonly number[], work: (id: number) => Promise<void>) => {
    await Promise.all(some.map(work))
  }
  const signal = (id: number, name: NodeJS.Signals) =>
    void process.kill(kafka.brokers.find((broker) => broker.id === id)!.pid()!, name)
  return {
    bootstrap: kafka.bootstrap,
    pids: async () => kafka.brokers.flatMap(({ pid }) => pid() ?? []),
    kill: (...some) => each(some, (id) => kafka.killBroker(id)),
    stopBroker: kafka.stopBroker,
    pause: async (id) => signal(id, 'SIGSTOP'),
    resume: async (id) => signal(id, 'SIGCONT'),
    start: (...some) => each(some, (id) => kafka.startBroker(id)),
    halt: () => each(ids, (id) => kafka.stopBroker(id)),
    stop: kafka.stop,
  }
}

export type Failure = 'killed' | 'stopped' | 'hanging'

/** Ends a broker, or lets it hang, while all three run. Returns what brings it back. */
export async function fail(
  cluster: Contestant,
  id: number,
  how: Failure,
): Promise<() => Promise<void>> {
  if (how === 'hanging') {
    await cluster.pause(id)
    return () => cluster.resume(id)
  }
  await (how === 'killed' ? cluster.kill(id) : cluster.stopBroker(id))
  return () => cluster.start(id)
}

export async function withAdmin<T>(
  { bootstrap }: Pick<Contestant, 'bootstrap'>,
  job: (admin: Cluster) => Promise<T>,
): Promise<T> {
  const admin = new Cluster({ bootstrap: parseBootstrap(bootstrap) })
  try {
    return await job(admin)
  } finally {
    admin.close()
  }
}
