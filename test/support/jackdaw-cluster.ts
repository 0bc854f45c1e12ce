/** Jackdaw as users have it: the commands of `bin/`, and clusters in a home folder of their own. */

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findHome, socketPath } from '../../src/cluster/home.ts'
import { startKafka } from '../../src/library/kafka.ts'
import { freePortRange, nextFirstPort } from './ports.ts'
import { type Command, run } from './processes.ts'
import { projectRoot } from './project.ts'

const bin = join(projectRoot, 'bin')

/** The output of `jackdaw status --json`. */
export type Status = {
  home: string
  clusterId: string
  brokers: {
    id: number
    pid: number | null
    state: string
    roles: string[]
    socket: string
    address: string
    dataDirectory: string
  }[]
}

export type Jackdaw = {
  home: string
  /** The TCP addresses of all brokers, separated by commas. */
  bootstrap: string
  /** The unix socket of the first broker. */
  socket: string
  /** The environment in which a process finds this cluster without an address. */
  env: Record<string, string>
  status(): Promise<Status>
  /** Sends SIGKILL to these brokers, or to all. */
  kill(...ids: number[]): Promise<void>
  startBroker(id: number): Promise<void>
  startBrokers(...ids: number[]): Promise<void>
  stopBroker(id: number): Promise<void>
  /** Lets a broker stand still. It ends with this process all the same. */
  pause(id: number): Promise<void>
  resume(id: number): Promise<void>
  /** Isolates a broker from the others and from clients. Returns the function that ends this. */
  cutOff(id: number): Promise<() => Promise<unknown>>
  /** Stops the brokers and keeps the home. */
  halt(): Promise<void>
  /** Starts the cluster of this home again. */
  start(): Promise<void>
  /** Stops the brokers and removes the home. */
  stop(): Promise<void>
}

/** Whether `npm run build` has built this command. */
export function isBuilt(tool: string): boolean {
  return existsSync(join(bin, tool)) && existsSync(join(projectRoot, 'dist', `${tool}.cjs`))
}

/** In this environment, a command that names no address does not find a cluster of this machine. */
export const noCluster = { JACKDAW_HOME: '/nonexistent/jackdaw', JACKDAW_NO_START: '1' }

/**
 * The command of a Jackdaw tool by its name in `bin/`, with or without `kafka-`. Null if there is
 * none.
 */
export function jackdawCommand(
  tool: string,
  args: readonly string[],
  env: Record<string, string> = {},
): Command | null {
  const path = join(bin, tool.replace(/^kafka-/, ''))
  if (!existsSync(path)) return null
  return { command: process.execPath, args: [path, ...args], env }
}

/** Clusters of other tests use other ports, even while this one is stopped. */
export const portsOfItsOwn = (folder: string): Record<string, string> => ({
  JACKDAW_FIRST_PORT: String(nextFirstPort()),
  XDG_STATE_HOME: join(folder, 'state'),
})

export type JackdawOptions = {
  /** Settings as in server.properties. */
  config?: Record<string, string | number>
  /** The number of brokers; one by default. Their ids start at 1. */
  brokers?: number
}

/** Its fetches wait as Kafka's do, because comparisons and recorded sessions run on it. */
export async function startJackdaw({
  brokers = 1,
  config = {},
}: JackdawOptions = {}): Promise<Jackdaw> {
  // The kernel could give a port of its own choice to another test while the broker is stopped.
  const port = 'listeners' in config ? 0 : await freePortRange(brokers)
  const settings = { 'jackdaw.early.fetch': 'false', ...config }
  const kafka = await startKafka({ brokers, port, config: settings })
  const env = { JACKDAW_HOME: kafka.home }
  // The exit code says whether all brokers run. Here both answers are fine.
  const status = async (): Promise<Status> => {
    const said = await run(jackdawCommand('jackdaw', ['status', '--json'], env)!)
    return JSON.parse(said.stdout.toString())
  }
  const ids = Array.from({ length: brokers }, (_, index) => index + 1)
  return {
    home: kafka.home,
    env,
    bootstrap: kafka.bootstrapServers,
    socket: socketPath(findHome(kafka.home, process.env), 1),
    status,
    kill: (...some) => kafka.kill(...some),
    start: () => kafka.start(),
    startBroker: (id) => kafka.start(id),
    startBrokers: (...some) => kafka.start(...some),
    stopBroker: (id) => kafka.stop(id),
    pause: (id) => kafka.pause(id),
    resume: (id) => kafka.resume(id),
    async cutOff(id) {
      const failure = await kafka.fail({ cutOff: id, from: 'everybody' })
      return () => failure.end()
    },
    halt: () => kafka.stop(...ids),
    stop: () => kafka.stop(),
  }
}

/** Resolves when no process has this id. */
export async function gone(pid: number, timeoutMs = 30_000): Promise<void> {
  const deadline = performance.now() + timeoutMs
  while (isAlive(pid)) {
    if (performance.now() > deadline) throw new Error(`process ${pid} is still there`)
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
  } catch {
    return false
  }
  // A killed child is a zombie until its parent waits for it. It has no open sockets or files.
  if (!existsSync(`/proc/${pid}/stat`)) return !readdirSync('/').includes('proc')
  return !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
}
