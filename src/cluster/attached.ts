/**
 * A private cluster for a test or a command. It uses free ports by default, and ends with the
 * process that started it.
 */
import { exemptIfDenied } from '../host/unix-sockets.ts'
import { withoutSyncs } from '../host/unsynced-disk.ts'
import { findPortDistance, ownListeners } from './addresses.ts'
import {
  type AttachedSettings,
  checkPorts,
  describeOpenPorts,
  explainMissingRegistry,
  explainTemporaryFailure,
  listIneffectiveSettings,
  parseFirstBrokerId,
  withoutNodeId,
} from './attached-settings.ts'
import {
  answeringBrokers,
  type BrokerProcess,
  brokerIds,
  ClusterError,
  type ClusterHost,
  stopBrokers,
} from './brokers.ts'
import { dataPath, type Home, temporaryHome } from './home.ts'
import type { Login } from './login.ts'
import { pauseOrResume } from './pause.ts'
import { asOwner, runningRegistry } from './registry.ts'
import { type OverridesByBroker, readSettings } from './settings/overrides.ts'
import {
  assertNoneRuns,
  explainingFullDisk,
  refuseOtherSize,
  startBrokers,
  startLocked,
  withBrokers,
  withStartLock,
} from './start.ts'
import { votersWanted } from './voters.ts'

export interface AttachedOptions extends AttachedSettings {
  /** The number of brokers. By default, those of `home`, or one. */
  readonly brokers: number | undefined
  /** Without `brokers`, chooses the size if the cluster turns out to be new. */
  readonly sizeNewCluster?: () => number
  /** A home that is kept. By default the cluster gets a new home, which is deleted with it. */
  readonly home?: Home | undefined
  /** Whether the brokers get a second listener, with TLS and a login. */
  readonly secure?: boolean | undefined
  /** If this rejects, the start fails and leaves nothing behind. */
  readonly interrupted?: Promise<never> | undefined
}

export class AttachedCluster {
  readonly home: Home
  /** About the settings that the cluster ignores. The caller shows them. */
  readonly warnings = new Set<string>()
  readonly #host: ClusterHost
  readonly #all: readonly number[]
  readonly #overrides: readonly string[]
  /** `#overrides` with each broker's own ports. */
  readonly #byBroker: OverridesByBroker
  readonly #isTemporary: boolean
  #brokerProcesses: readonly BrokerProcess[] = []
  #registryUrl: string | null = null

  static start(host: ClusterHost, options: AttachedOptions): Promise<AttachedCluster> {
    const open = () => AttachedCluster.#open(host, options)
    return options.home === undefined ? open() : withStartLock(host, options.home, open)
  }

  static async #open(host: ClusterHost, options: AttachedOptions): Promise<AttachedCluster> {
    const cluster = new AttachedCluster(host, options)
    try {
      if (cluster.#isTemporary) await exemptIfDenied(cluster.home.root)
      const home = { ...cluster.home, isTemporary: cluster.#isTemporary }
      await explainingFullDisk(home, cluster.#startFirstTime(options))
    } catch (error) {
      await cluster.end()
      if (!cluster.#isTemporary) throw error
      throw explainTemporaryFailure(error)
    }
    return cluster
  }

  private constructor(host: ClusterHost, options: AttachedOptions) {
    const { overrides, home, ports, registryPort } = options
    this.#host = home === undefined ? { ...host, disk: withoutSyncs(host.disk) } : host
    this.#all = chooseBrokerIds(host, options)
    checkPorts(options, this.#all)
    // Checked this early because a failed start stops the brokers of its home.
    if (home !== undefined && ports !== undefined) assertNoneRuns(host, home, '--port')
    if (home !== undefined && registryPort !== undefined)
      assertNoneRuns(host, home, '--registry-port')
    this.#overrides = [
      // The last value counts, so the caller can turn it off.
      ...(home === undefined ? ['jackdaw.early.fetch=true'] : []),
      ...(home === undefined ? withoutNodeId(overrides) : overrides),
      ...(registryPort === undefined ? [] : [`jackdaw.registry.port=${registryPort}`]),
    ]
    this.#byBroker = new Map(
      this.#all.map((id, index) => [
        id,
        ownListeners(this.#overrides, findPortDistance(ports, index)),
      ]),
    )
    this.#isTemporary = home === undefined
    this.home = home ?? temporaryHome()
  }

  async #startFirstTime(options: AttachedOptions): Promise<void> {
    const { ports, registryPort, interrupted, secure = false, registry } = options
    const { warnings } = this
    const started = await startLocked(this.#host, this.home, {
      ...{ all: this.#all, overrides: this.#overrides, ports, secure, registry, interrupted },
      attached: { removesHome: this.#isTemporary },
      onWarning: (_, text) => warnings.add(text),
    })
    this.#noteStarted(started)
    if (this.#isTemporary) {
      for (const text of listIneffectiveSettings(options, this.#all)) warnings.add(text)
    }
    if (secure && ports !== undefined) {
      const properties = readSettings(this.#host, this.home, this.#all[0]!, this.#overrides)
      const fixed = this.#all.map((_, index) => ports[0]! + findPortDistance(ports, index))
      for (const text of describeOpenPorts(properties, fixed)) warnings.add(text)
    }
    const reason = this.#registryUrl === null ? await this.#explainMissingRegistry() : null
    if (reason === null) return
    if (registryPort !== undefined) throw new ClusterError(reason)
    warnings.add(reason)
  }

  #explainMissingRegistry(): Promise<string | null> {
    return explainMissingRegistry(this.#overrides, async (port) => {
      const { describePortClash } = await import('./port-clash.ts')
      return describePortClash(this.#host, this.home, this.#byBroker, (other) => other === port)
    })
  }

  /** The brokers as of their last start. */
  get brokers(): readonly BrokerProcess[] {
    return this.#brokerProcesses
  }

  runningBrokers(): BrokerProcess[] {
    return answeringBrokers(this.#host, this.home)
  }

  withBrokers(work: (brokers: readonly BrokerProcess[]) => Promise<void>): Promise<void> {
    return withBrokers(this.#host, this.home, work)
  }

  get bootstrapServers(): string {
    return this.#brokerProcesses.map(({ address }) => address).join(',')
  }

  /** Null without a schema registry. */
  get registryUrl(): string | null {
    return this.#registryUrl
  }

  /** The owner's token for the registry. Null while none is running. */
  readRegistryToken(): string | null {
    const running = runningRegistry(this.#host, this.home)
    if (running?.url !== this.#registryUrl) return null
    return asOwner(this.#host, this.home, running).getOwnerToken()
  }

  /**
   * Starts the brokers that do not run, each on its previous port. Without ids, starts all brokers.
   */
  async startBrokers(ids: readonly number[] = []): Promise<void> {
    const started = await startBrokers(this.#host, this.home, {
      ids: this.#meant(ids),
      inherited: this.#byBroker,
      attached: { removesHome: this.#isTemporary },
    })
    this.#noteStarted(started)
  }

  #noteStarted(started: readonly BrokerProcess[]): void {
    const ids = this.#ids
    const earlier = this.#brokerProcesses.filter(({ id }) => ids.includes(id))
    const known = new Map([...earlier, ...started].map((broker) => [broker.id, broker]))
    this.#registryUrl ??= runningRegistry(this.#host, this.home)?.url ?? null
    this.#brokerProcesses = [...known.values()].sort((a, b) => a.id - b.id)
  }

  /**
   * Makes a user for the listeners with TLS. `setPassword` reaches the brokers over their sockets.
   */
  async createLogin(
    setPassword: (sockets: readonly string[], user: string, password: string) => Promise<void>,
  ): Promise<Login> {
    // Most clusters need no code for certificates.
    const { createLogin } = await import('./login.ts')
    const sockets = this.#brokerProcesses.map(({ socket }) => socket)
    return createLogin(this.#host, this.home, (user, password) =>
      setPassword(sockets, user, password),
    )
  }

  async stopBrokers(ids: readonly number[], signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await stopBrokers(this.#host, this.home, this.#meant(ids), signal)
  }

  #meant(ids: readonly number[]): readonly number[] {
    this.ensureKnown(ids)
    return ids.length === 0 ? this.#ids : ids
  }

  /** Without the removed brokers, and in a temporary home with the added ones. */
  get #ids(): readonly number[] {
    return brokerIds(this.#host, this.home).filter(
      (id) => this.#isTemporary || this.#all.includes(id),
    )
  }

  /** Throws for a broker that the cluster does not have. */
  ensureKnown(ids: readonly number[]): void {
    for (const id of ids) {
      if (!this.#ids.includes(id)) throw new ClusterError(`there is no broker ${id}`)
    }
  }

  async pause(id: number): Promise<void> {
    await pauseOrResume(this.#host, this.home, id, 'SIGSTOP')
  }

  async resume(id: number): Promise<void> {
    await pauseOrResume(this.#host, this.home, id, 'SIGCONT')
  }

  /** A temporary cluster has no data worth an orderly stop. */
  async end(): Promise<void> {
    if (!this.#isTemporary) return this.stopBrokers([], 'SIGTERM')
    const stopped = this.stopBrokers([], 'SIGKILL')
    try {
      // The system takes about as long to free the processes, so both happen at once.
      this.#host.disk.removeTree(this.home.root)
    } catch {
      // A broker was still creating or holding a file.
    }
    await stopped
    this.#host.disk.removeTree(this.home.root)
  }
}

function chooseBrokerIds(
  host: ClusterHost,
  { home, brokers, sizeNewCluster, overrides }: AttachedOptions,
): number[] {
  const known = home === undefined ? [] : brokerIds(host, home)
  if (brokers === undefined && known.length > 0) return known
  const count = brokers ?? sizeNewCluster?.() ?? 1
  const firstId = home === undefined ? parseFirstBrokerId(overrides, count) : 1
  const numbered = Array.from({ length: count }, (_, index) => firstId + index)
  if (home === undefined || known.length === 0) return numbered
  if (count > known.length) {
    // Unless the home's creation was interrupted, further brokers would form a cluster of their own.
    if (numbered.every((id) => host.disk.stat(dataPath(home, id)) !== null)) return numbered
    throw refuseOtherSize(home, count, known.length)
  }
  const majority = Math.ceil(votersWanted(known.length) / 2)
  if (count >= majority || answeringBrokers(host, home).length > 0) return known.slice(0, count)
  throw new ClusterError(
    `--brokers ${count}: the cluster in ${home.root} has ${known.length} brokers, and needs ` +
      `${majority} for a quorum\nOmit --brokers to start all of them.`,
  )
}
