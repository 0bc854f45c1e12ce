/**
 * Holds the port of a local cluster's schema registry. The first connection starts the registry,
 * which gets this connection and all later ones. It is a process of its own, so that a large schema
 * never delays a record.
 *
 * One broker of the cluster holds the port. The others look every second whether it still runs.
 */
import type { Cancel, Clock } from '../host/clock.ts'
import type { Disk } from '../host/disk.ts'
import { type SocketTaker, startSocketTaker } from '../host/handed-sockets.ts'
import { listenRaw, type ServerSocket } from '../host/net.ts'
import { checkProcess, type Processes } from '../host/processes.ts'
import type { Random } from '../host/random.ts'
import type { Logger } from './logger.ts'
import {
  createOwnerToken,
  type OwnerToken,
  ownerTokenPath,
  type RegistryHolder,
  readRegistryHolder,
} from './registry-holder.ts'

export interface RegistryPortOptions {
  readonly clock: Clock
  readonly disk: Disk
  readonly processes: Processes
  readonly random: Random
  readonly logger: Logger
  readonly host: string
  /** 0 for a private cluster: its first broker takes any free port. */
  readonly port: number
  readonly isFirst: boolean
  /** Names the process that holds the port. */
  readonly file: string
  /** The registry and its arguments. */
  readonly program: readonly [path: string, ...args: string[]]
}

const ownerOnly = 0o600
const lookMs = 1000
/** For the registry to leave its group, so that the next one need not wait for it. */
const endTimeoutMs = 1000

export class RegistryPort {
  readonly #options: RegistryPortOptions
  #server: ServerSocket | null = null
  #registry: SocketTaker | null = null
  #stopLooking: Cancel = () => {}
  #isClosed = false
  #hasWarned = false

  static async open(options: RegistryPortOptions): Promise<RegistryPort> {
    const port = new RegistryPort(options)
    await port.#look()
    return port
  }

  private constructor(options: RegistryPortOptions) {
    this.#options = options
  }

  async #look(): Promise<void> {
    const server = await this.#listen()
    if (this.#isClosed) await server?.close()
    else if (server !== null) this.#server = server
    else
      this.#stopLooking = this.#options.clock.schedule(lookMs, () => void this.#look(), {
        mayRunEarly: true,
      })
  }

  /** Null if another process has the port. */
  async #listen(): Promise<ServerSocket | null> {
    const { processes, file, isFirst, logger } = this.#options
    const holder = readRegistryHolder(this.#options, file)
    const liveness = holder === null ? 'ended' : checkProcess(processes, holder)
    // If the system doesn't describe the holder, only binding shows whether it's still there.
    if (liveness === 'alive') return null
    const port = this.#options.port || (holder?.port ?? 0)
    if (port === 0 && !isFirst) return null
    let server: ServerSocket | null = null
    try {
      const address = { host: this.#options.host, port }
      server = await listenRaw(address, (raw) => this.#registryProcess().take(raw), {
        pauseOnConnect: true,
      })
      this.#noteHolder((server.address as typeof address).port)
      return server
    } catch (error) {
      // Without the file, nobody would find the registry.
      void server?.close()
      if (liveness === 'unknown') return null
      if (!this.#hasWarned) {
        logger.warn({ port, reason: String(error) }, 'the schema registry cannot bind its port')
      }
      this.#hasWarned = true
      return null
    }
  }

  /** Writes the files again if one was deleted. */
  restoreFile(): void {
    const { disk, file } = this.#options
    const address = this.#server?.address
    if (!address || !('port' in address)) return
    const isMissing = [file, ownerTokenPath(file)].some((path) => disk.stat(path) === null)
    if (isMissing) this.#noteHolder(address.port)
  }

  #noteHolder(port: number): void {
    const { disk, processes, random, file, host } = this.#options
    const token: OwnerToken = { port, token: createOwnerToken(random) }
    disk.replaceFile(ownerTokenPath(file), Buffer.from(JSON.stringify(token)), ownerOnly)
    const { pid } = process
    const holder: RegistryHolder = { host, port, pid, identity: processes.identity(pid) }
    disk.writeFile(`${file}.tmp`, Buffer.from(JSON.stringify(holder)))
    disk.rename(`${file}.tmp`, file)
  }

  #registryProcess(): SocketTaker {
    if (this.#registry !== null) return this.#registry
    const [program, ...args] = this.#options.program
    const registry = startSocketTaker(program, args)
    this.#registry = registry
    void registry.ended.then(() => {
      this.#registry = null
    })
    return registry
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#stopLooking()
    const registry = this.#registry
    registry?.end()
    // It would wait for the end of all connections.
    void this.#server?.close()
    if (registry === null) return
    await new Promise<void>((resolve) => {
      const cancel = this.#options.clock.schedule(endTimeoutMs, resolve, { keepAlive: true })
      void registry.ended.then(() => {
        cancel()
        resolve()
      })
    })
  }
}
