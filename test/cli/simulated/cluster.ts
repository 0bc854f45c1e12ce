/** Real brokers on a simulated clock, disk and network, for the commands of `process.ts`. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { onTestFinished, vi } from 'vitest'
import { systemHost } from '../../../src/client/settings.ts'
import * as local from '../../../src/cluster/local.ts'
import * as names from '../../../src/host/names.ts'
import { SeededRandom } from '../../sim/random.ts'
import { Trace } from '../../sim/trace.ts'
import { SimBroker } from '../../sim/world/broker.ts'
import { Machine } from '../../sim/world/machine.ts'
import { SimNet } from '../../sim/world/net.ts'
import { WorldTime } from '../../sim/world/time.ts'

export const socketOf = (id: number | '{id}') => `/broker-${id}.sock`

/** Kafka's defaults, where the brokers of `test/sim` have others. */
const defaults = {
  listeners: 'PLAINTEXT://127.0.0.1:1909{id},CONTROLLER://broker{id}:9093',
  'jackdaw.socket': socketOf('{id}'),
  'jackdaw.history.file': '/history.jsonl',
  'jackdaw.controller.socket': '/controller-{}.sock',
  'jackdaw.checkpoint.folder': '/checkpoints',
  'auto.create.topics.enable': 'true',
  'leader.imbalance.check.interval.seconds': '300',
  'replica.lag.time.max.ms': '30000',
  'group.initial.rebalance.delay.ms': '0',
  'group.min.session.timeout.ms': '6000',
  'group.consumer.session.timeout.ms': '45000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '10000',
  'metadata.log.max.record.bytes.between.snapshots': '20971520',
}

type OnEnd = (cleanUp: () => Promise<void>) => void

const stepsPerTurn = 1024
const hasImmediate = () => process.getActiveResourcesInfo().includes('Immediate')

export class SimulatedCluster {
  readonly time = new WorldTime()
  readonly net = new SimNet(new SeededRandom(1), new Trace())
  readonly brokers: SimBroker[]
  /** The working directory of the commands. */
  readonly folder = mkdtempSync(join(tmpdir(), 'jackdaw-simulated-'))
  /** The client whose code is running. */
  client = new Machine('client', this.time)
  hasClientRun = false
  isRegistryDown = false
  #importCount = 0
  #isOver = false

  /** Call it in a test, or pass `onEnd`. The clock starts at 2027-01-15T08:00:00Z. */
  static async start(
    count: number,
    config: Record<string, string>,
    onEnd: OnEnd = onTestFinished,
  ): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster(count, config)
    cluster.#replaceSystem(onEnd)
    for (const broker of cluster.brokers) broker.start()
    await cluster.until(() => cluster.brokers.every(({ isReady }) => isReady))
    return cluster
  }

  private constructor(count: number, config: Record<string, string>) {
    const { time, net } = this
    net.latency = () => net.slowMs + 0.5
    net.clientHost = '127.0.0.1'
    const voters = Array.from({ length: count }, (_, index) => index + 1)
    const properties = {
      ...defaults,
      'jackdaw.peers': voters.join(','),
      'offsets.topic.replication.factor': String(count),
      'transaction.state.log.replication.factor': String(count),
      'transaction.state.log.min.isr': '1',
      ...config,
    }
    const usual = { voters, time, net, properties, clockRate: 1, slowMsMax: 0 }
    this.brokers = voters.map(
      (id) => new SimBroker({ ...usual, id, random: new SeededRandom(id), directories: ['/data'] }),
    )
  }

  get bootstrap(): string {
    return this.brokers.map(({ id }) => `127.0.0.1:1909${id}`).join(',')
  }

  /** Time only passes in here. Returns false if the condition doesn't hold by the deadline. */
  async until(isDone: () => boolean, timeoutMs = 600_000): Promise<boolean> {
    const deadline = this.time.now + timeoutMs
    do {
      await new Promise((resolve) => process.nextTick(resolve))
      if (this.time.steps % stepsPerTurn === 0) await nextTurn()
      // The clean-up waits in the same way, and each loop would take the other's immediate for work.
      while (this.#isBusy && !this.#isOver) await nextTurn()
      if (this.#isOver) throw new Error('the test has ended')
      this.hasClientRun = false
      for (const { failure } of this.brokers) if (failure !== null) throw failure
    } while (!isDone() && this.time.step(deadline))
    return isDone()
  }

  /** Imports and immediates take real time, which no result may depend on. */
  get #isBusy(): boolean {
    return this.#importCount > 0 || (this.hasClientRun && hasImmediate())
  }

  async sleep(ms: number): Promise<void> {
    await this.until(() => false, ms)
  }

  async control(action: string, id: number): Promise<void> {
    const broker = this.brokers[id - 1]!
    if (action === 'stop') broker.stop(() => {})
    else if (action === 'pause' || action === 'resume') broker.machine[action]()
    else broker[action as 'start' | 'kill']()
    await this.until(() =>
      action === 'stop' ? !broker.isUp : action !== 'start' || broker.isReady,
    )
  }

  #replaceSystem(onEnd: OnEnd): void {
    const [realHost, realFolder] = [Object.getOwnPropertyDescriptors(systemHost), process.cwd()]
    Object.defineProperties(systemHost, {
      clock: { get: () => this.client },
      net: { get: () => this.net.of(this.client) },
      random: { value: new SeededRandom(1) },
    })
    const { findOrStartLocal } = local
    vi.spyOn(local, 'findOrStartLocal').mockImplementation(async (options) => {
      const running = this.brokers.filter(({ isUp }) => isUp)
      if (!options.autoStart) return findOrStartLocal(options)
      return running.map(({ id }) => ({ path: socketOf(id) }))
    })
    vi.spyOn(names, 'resolves').mockResolvedValue(false)
    // `vitest.config.ts` passes each `import()` of the source through this function.
    vi.stubGlobal('trackImport', (loading: Promise<unknown>) => {
      this.#importCount++
      return loading.finally(() => this.#importCount--)
    })
    vi.stubEnv('TZ', 'UTC')
    process.chdir(this.folder)
    onEnd(async () => {
      // A cancelled test goes on. Its commands must stand still before the real system returns.
      this.#isOver = true
      do await nextTurn()
      while (this.#isBusy)
      process.chdir(realFolder)
      rmSync(this.folder, { recursive: true })
      Object.defineProperties(systemHost, realHost)
      // Vitest keeps every spy, and with it this cluster, unless the spy is reset.
      vi.resetAllMocks().restoreAllMocks().unstubAllGlobals().unstubAllEnvs()
    })
  }
}
