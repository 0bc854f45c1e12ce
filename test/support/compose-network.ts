/**
 * A stand-in for Docker Compose, made of namespaces: a host with a bridge and no route out, and
 * containers with their own address, host name, /etc/hosts and files.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Command, type Running, runChecked, start } from './processes.ts'

export interface Service {
  /** The first is the service's name. Several services may share one. */
  readonly names: readonly string[]
  readonly hostname: string
  /** Published on the host's loopback interface, as `HOST:CONTAINER`. */
  readonly ports?: readonly string[]
}

export interface Place {
  /** The same command, run in this place. */
  enter(command: Command): Command
}

const isRoot = process.getuid?.() === 0
const namespaces = ['--net', '--mount', '--uts']
const readyTimeoutMs = 60_000
const addressOf = (index: number) => `172.18.0.${index + 2}`

/** Like Docker's userland proxy. */
const forwarder = `
const net = require('node:net')
const listening = JSON.parse(process.argv[1]).map(([from, host, port]) => new Promise((resolve) =>
  net.createServer((client) => {
    const server = net.connect(port, host)
    for (const [a, b] of [[client, server], [server, client]])
      a.setNoDelay().on('error', () => b.destroy()).pipe(b)
  }).listen(from, '127.0.0.1', resolve)))
Promise.all(listening).then(() => console.log('ready'))
process.stdin.on('end', () => process.exit()).resume()`

const lacking = (): string | null => {
  const user = isRoot ? '' : '--map-root-user'
  const probe = `command -v kcat && unshare ${user} ${namespaces.join(' ')} ip link add veth0 type veth peer name veth1`
  return spawnSync('sh', ['-c', probe]).status === 0 ? null : 'it requires kcat, ip and namespaces'
}

/** Why this machine can't run such a network. Null if it can. */
export const composeObstacle = lacking()

export class ComposeNetwork {
  readonly #folder = mkdtempSync(join(tmpdir(), 'jackdaw-compose-'))
  /** A directory that has the same path in every container, and other contents in each. */
  readonly volume = join(this.#folder, 'volume')
  readonly #processes: Running[] = []

  async open(services: readonly Service[]): Promise<{ host: Place; containers: Place[] }> {
    mkdirSync(this.volume)
    const host = await this.#hold(
      { command: 'unshare', args: [...(isRoot ? [] : ['--map-root-user']), ...namespaces] },
      `${this.#mountHosts('host', [])}
      ip link add bridge0 type bridge; ip address add 172.18.0.1/24 dev bridge0; ip link set bridge0 up`,
    )
    const entries = services.map(
      ({ names, hostname }, index) => `${addressOf(index)} ${hostname} ${names.join(' ')}`,
    )
    const mountHosts = this.#mountHosts('containers', entries)
    const containers = await Promise.all(
      services.map(async ({ hostname }, index) => {
        const container = await this.#hold(
          host.enter({ command: 'unshare', args: namespaces }),
          `${mountHosts}; hostname ${hostname}; mount -t tmpfs none '${this.volume}'`,
        )
        await sh(
          host,
          `ip link add veth${index} type veth peer name eth0 netns ${container.pid}
          ip link set veth${index} master bridge0 up`,
        )
        await sh(container, `ip address add ${addressOf(index)}/24 dev eth0; ip link set eth0 up`)
        return container
      }),
    )
    const routes = services.flatMap(({ ports = [] }, index) =>
      ports.map((text) => text.split(':').map(Number)).map(([a, b]) => [a, addressOf(index), b]),
    )
    if (routes.length > 0) {
      const args = ['-e', forwarder, JSON.stringify(routes)]
      await this.#startReady(host.enter({ command: process.execPath, args }))
    }
    return { host, containers }
  }

  /** Starts a process group that `close` ends. */
  start({ command, args, ...rest }: Command): Running {
    const leader = { ...rest, command: 'setsid', args: [command, ...args] }
    const running = start(leader, { keepStdinOpen: true })
    this.#processes.push(running)
    return running
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map(killGroup))
    rmSync(this.#folder, { recursive: true, force: true })
  }

  #mountHosts(name: string, entries: readonly string[]): string {
    const hosts = join(this.#folder, name)
    writeFileSync(hosts, ['127.0.0.1 localhost', ...entries, ''].join('\n'))
    return `mount --bind '${hosts}' /etc/hosts`
  }

  async #hold(unshare: Command, setup: string): Promise<Place & { pid: number }> {
    const script = `ip link set lo up; ${setup}; echo ready; exec cat`
    const { child } = await this.#startReady({
      ...unshare,
      args: [...unshare.args, 'sh', '-ec', script],
    })
    const user = isRoot ? [] : ['--user', '--preserve-credentials']
    const target = ['--target', String(child.pid), ...user, ...namespaces]
    return {
      pid: child.pid!,
      enter: ({ command, args, env }) => ({
        // Without it, glibc may return only the first address of a name.
        env: { ...env, RESOLV_MULTI: 'on' },
        command: 'nsenter',
        args: [...target, command, ...args],
      }),
    }
  }

  async #startReady(command: Command): Promise<Running> {
    const running = this.start(command)
    await running.outputs((text) => text.includes('ready'), readyTimeoutMs)
    return running
  }
}

export async function killGroup({ child, finished }: Running): Promise<void> {
  if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGKILL')
  await finished
}

export const sh = (place: Place, script: string) =>
  runChecked(place.enter({ command: 'sh', args: ['-ec', script] }), { timeoutMs: readyTimeoutMs })
