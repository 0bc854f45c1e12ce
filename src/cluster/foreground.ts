/**
 * The process of `jackdaw start --foreground`. It's the parent of every broker of a lasting
 * cluster, whichever command asks for one, and a broker exits when its parent does.
 */
import { deferred } from '../base/deferred.ts'
import type { AttachedStart } from '../broker/main.ts'
import { stopLine } from '../host/lifeline.ts'
import { isListening } from '../host/listener-probe.ts'
import { type ServerSocket, type Socket, type SocketEvents, systemNet } from '../host/net.ts'
import type { DetachedProcess } from '../host/processes.ts'
import { findMissingSockets } from '../host/socket-files.ts'
import { ClusterError, type ClusterHost, runningProcess, settledStatusOf } from './brokers.ts'
import {
  type Exit,
  type ForegroundRequest,
  foregroundGoneText,
  receiveMessages,
  sendMessage,
} from './foreground-link.ts'
import { foregroundSocketPath, type Home } from './home.ts'
import { withFolders } from './prepare.ts'
import { isOrderlyExit } from './restart-policy.ts'
import { recordOverrides } from './settings/overrides.ts'
import { brokerArguments, launchAttached, withHome } from './start.ts'

interface BrokerExit extends Exit {
  readonly id: number
}

/** A broker that gets SIGTERM while it loads has no handler yet. */
export const isCrash = ({ code, signal }: Exit): boolean =>
  !isOrderlyExit(code) && signal !== 'SIGTERM' && signal !== 'SIGINT'

export class ForegroundCluster {
  readonly #host: ClusterHost
  readonly #home: Home
  readonly #onExit: (exit: BrokerExit) => void
  readonly #children = new Map<Promise<DetachedProcess>, number>()
  readonly #links = new Set<Socket>()
  #server: ServerSocket | null = null
  #onChange = () => {}
  /** By broker ID. An exit doesn't clear one, because it may be noticed after the next launch. */
  readonly #launchFailures = new Map<number, string>()
  #hasLastCrashed = false
  #wasStopped = false
  #isStopping = false

  /** Starts no broker yet. Throws if the cluster is running. */
  static open(
    host: ClusterHost,
    home: Home,
    onExit: (exit: BrokerExit) => void,
  ): Promise<ForegroundCluster> {
    return withHome(host, home, async () => {
      const path = foregroundSocketPath(home)
      const brokers = await settledStatusOf(host, home)
      if (brokers.some(({ state }) => state !== 'stopped') || (await isListening(path))) {
        throw new ClusterError(
          `the cluster in ${home.root} is already running\nRun "jackdaw stop" first.`,
        )
      }
      const cluster = new ForegroundCluster(host, withFolders(host, home), onExit)
      host.disk.remove(path)
      cluster.#server = await systemNet.listen({ path }, (socket) => cluster.#accept(socket))
      return cluster
    })
  }

  private constructor(host: ClusterHost, home: Home, onExit: (exit: BrokerExit) => void) {
    this.#host = host
    this.#home = home
    this.#onExit = onExit
  }

  /** Whether `jackdaw stop` has stopped all brokers. */
  get wasStopped(): boolean {
    return this.#wasStopped
  }

  /** Resolves when no broker runs and no command may start one. */
  async awaitEnd(): Promise<{ failure: string | null }> {
    while (this.#children.size > 0 || this.#links.size > 0) {
      const change = deferred<void>()
      this.#onChange = change.resolve
      await change.promise
    }
    this.#isStopping = true
    const [launchFailure] = this.#launchFailures.values()
    return { failure: launchFailure ?? (this.#hasLastCrashed ? 'the last one has crashed' : null) }
  }

  /** Shuts the remaining brokers down. Resolves with whether all of them did so cleanly. */
  async close(): Promise<boolean> {
    this.#isStopping = true
    const exits = await Promise.all([...this.#children.keys()].map((child) => this.#stop(child)))
    const closed = this.#server?.close()
    for (const link of this.#links) link.destroy()
    await closed
    return !exits.some((exit) => exit !== null && isCrash(exit))
  }

  /** Call it regularly, because a cleaner of temporary files may delete the socket. */
  restoreSocket(): void {
    const missing = findMissingSockets()
    if (missing.length === 0) return
    // Otherwise the directory may be another cluster's by now.
    const isOwn = (id: number) =>
      runningProcess(this.#host, this.#home, id)?.starter?.pid === process.pid
    if ([...this.#children.values()].some(isOwn)) for (const file of missing) file.listenAgain()
  }

  async #stop(launched: Promise<DetachedProcess>): Promise<Exit | null> {
    const child = await launched.catch(() => null)
    if (child === null) return null
    // Not SIGTERM: systemd sends one to every process, and a second one skips the shutdown.
    child.send(`${stopLine}\n`)
    if (this.#children.has(launched)) await this.#host.processes.signal(child.pid, 'SIGCONT')
    return child.ended
  }

  #accept(socket: Socket): SocketEvents {
    this.#links.add(socket)
    return receiveMessages<ForegroundRequest>(
      (request) => this.#take(socket, request),
      () => {
        this.#links.delete(socket)
        this.#onChange()
      },
    )
  }

  #take(link: Socket, request: ForegroundRequest): void {
    if (request.kind === 'launch') {
      void this.#run(link, request.id, request.overrides)
      return
    }
    const named = [...this.#children].filter(([, id]) => request.ids.includes(id))
    if (request.kind === 'stopping') {
      this.#wasStopped ||= named.length === this.#children.size
      this.#launchFailures.clear()
      this.#hasLastCrashed = false
    } else if (request.kind === 'stopped') {
      // A broker has no status file while it loads, so the command couldn't see it.
      for (const [child] of named) void this.#stop(child)
    }
  }

  async #run(link: Socket, id: number, overrides: readonly string[]): Promise<void> {
    const launched = this.#launch(id, overrides)
    this.#children.set(launched, id)
    try {
      const { pid, ended } = await launched
      this.#launchFailures.delete(id)
      sendMessage(link, { kind: 'launched', id, pid })
      const exit = await ended
      this.#hasLastCrashed = isCrash(exit)
      this.#onExit({ id, ...exit })
      sendMessage(link, { kind: 'exited', pid, exit })
    } catch (error) {
      const reason = (error as Error).message
      if (!this.#isStopping)
        this.#launchFailures.set(id, `broker ${id} could not be started: ${reason}`)
      sendMessage(link, { kind: 'refused', id, reason })
    } finally {
      this.#children.delete(launched)
      this.#onChange()
    }
  }

  async #launch(id: number, overrides: readonly string[]): Promise<DetachedProcess> {
    if (this.#isStopping) throw new ClusterError(foregroundGoneText)
    // The command may be of an earlier release, which records nothing.
    recordOverrides(this.#host, this.#home, id, overrides)
    const order: AttachedStart = { args: brokerArguments(this.#host, this.#home, id) }
    const child = await launchAttached(this.#host, this.#home, id, { removesHome: false })
    child.send(`${JSON.stringify(order)}\n`)
    return child
  }
}
