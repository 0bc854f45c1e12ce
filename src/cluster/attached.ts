/**
 * A private cluster for a test or a command. It uses free ports by default, and ends with the
 * process that started it.
 */
import { exemptIfDenied } from '../host/unix-sockets.ts'
import { withoutSyncs } from '../host/unsynced-disk.ts'
import { findPortDistance, keepPorts, ownListeners, readBrokerProperties } from './addresses.ts'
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
import { type Home, temporaryHome } from './home.ts'
import type { Login } from './login.ts'
import { pauseOrResume } from './pause.ts'
import { asOwner, runningRegistry } from './registry.ts'
import { assertNoneRuns, type Start, startBrokers, withBrokers } from './start.ts'
import { votersWanted } from './voters.ts'

export interface AttachedOptions extends AttachedSettings {
  /** The number of brokers. By default, those of `home`, or one. */
  readonly brokers: number | undefined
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
  readonly #ports: readonly number[] | undefined
  readonly #isTemporary: boolean
  readonly #isSecured: boolean
  readonly #registry: boolean | undefined
  #brokerProcesses: readonly BrokerProcess[] = []
  #registryUrl: string | null = null

  static async start(host: ClusterHost, options: AttachedOptions): Promise<AttachedCluster> {
    const cluster = new AttachedCluster(host, options)
    try {
      if (cluster.#isTemporary) await exemptIfDenied(cluster.home.root)
      await cluster.#startFirstTime(options)
    } catch (error) {
      await cluster.end()
      if (!cluster.#isTemporary) throw error
      throw explainTemporaryFailure(error)
    }
    return cluster
  }

  private constructor(host: ClusterHost, options: AttachedOptions) {
    const { overrides, home, secure = false, registry, ports, registryPort } = options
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
    this.#ports = ports
    this.#isTemporary = home === undefined
    this.#isSecured = secure
    this.#registry = registry
    this.home = home ?? temporaryHome()
  }

  async #startFirstTime(options: AttachedOptions): Promise<void> {
    const { ports, registryPort, interrupted } = options
    const { warnings } = this
    await this.startBrokers([], { ports, interrupted, onWarning: (_, text) => warnings.add(text) })
    if (this.#isTemporary) {
      for (const text of listIneffectiveSettings(options, this.#all)) warnings.add(text)
    }
    if (this.#isSecured && ports !== undefined) {
      const properties = readBrokerProperties(this.#host, this.home, this.#all[0]!, this.#overrides)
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
      const brokers = this.#all.map(
        (id, index) =>
          [id, ownListeners(this.#overrides, findPortDistance(this.#ports, index))] as const,
      )
      return describePortClash(this.#host, this.home, new Map(brokers), (other) => other === port)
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
  async startBrokers(
    ids: readonly number[] = [],
    options: Pick<Start, 'ports' | 'interrupted' | 'onWarning'> = {},
  ): Promise<void> {
    const brokerProcesses = await startBrokers(this.#host, this.home, {
      all: this.#ids,
      ids: this.#meant(ids),
      overrides: this.#overrides,
      earlierPorts: this.#ports,
      attached: { removesHome: this.#isTemporary },
      secure: this.#isSecured,
      registry: this.#registry,
      ...options,
    })
    const known = new Map(
      this.#brokerProcesses.map((brokerProcess) => [brokerProcess.id, brokerProcess]),
    )
    for (const brokerProcess of brokerProcesses) {
      if (!known.has(brokerProcess.id) && this.#isTemporary) {
        keepPorts(this.#host, this.home, brokerProcess)
      }
      known.set(brokerProcess.id, brokerProcess)
    }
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

  /** Includes the brokers that `jackdaw broker add` has added to a temporary home. */
  get #ids(): readonly number[] {
    return this.#isTemporary
      ? [...new Set([...this.#all, ...brokerIds(this.#host, this.home)])]
      : this.#all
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
  { home, brokers: count, overrides }: AttachedOptions,
): number[] {
  const firstId = home === undefined ? parseFirstBrokerId(overrides, count ?? 1) : 1
  const numbered = Array.from({ length: count ?? 1 }, (_, index) => firstId + index)
  if (home === undefined) return numbered
  const known = brokerIds(host, home)
  if (count === undefined) return known.length === 0 ? numbered : known
  const majority = Math.ceil(votersWanted(known.length) / 2)
  if (count >= majority || answeringBrokers(host, home).length > 0) return numbered
  throw new ClusterError(
    `--brokers ${count}: the cluster in ${home.root} has ${known.length} brokers, and needs ` +
      `${majority} for a quorum\nOmit --brokers to start all of them.`,
  )
}
