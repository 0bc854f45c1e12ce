/**
 * macOS and Windows let a program listen on a loopback address while another listens on all
 * addresses at the same port, and give the local clients to the first (in_pcbbind in XNU's
 * bsd/netinet/in_pcb.c). Linux refuses.
 */
import net from 'node:net'
import { isMacOs, isWindows } from './platform.ts'
import { timers } from './timers.ts'

/** Windows can take two seconds to report a refusal. */
const connectTimeoutMs = 250

/** The address at which local clients reach a listener on this host. */
const localAddresses = new Map([
  ['', '127.0.0.1'],
  ['0.0.0.0', '127.0.0.1'],
  ['127.0.0.1', '127.0.0.1'],
  ['localhost', '127.0.0.1'],
  ['::', '::1'],
  ['::1', '::1'],
])

/** Whether a new listener would share the port with another. This needs no `lsof` or `netstat`. */
export async function wouldShadow(host: string, port: number): Promise<boolean> {
  const local = localAddresses.get(host)
  if (!(isMacOs || isWindows) || port === 0 || local === undefined) return false
  return acceptsConnections(local, port)
}

/** For an address of this machine. Unlike a trial `listen`, it can't take the port from anybody. */
export function acceptsConnections(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect({ host, port })
    const finish = (isAnswered: boolean) => {
      cancel()
      socket.destroy()
      resolve(isAnswered)
    }
    // After a stall, the timer fires before the connection's event is read.
    const giveUp = () => timers.runAfterIo(() => finish(false))
    const cancel = timers.runAfter(connectTimeoutMs, giveUp, true)
    // A socket that happens to get this port as its own connects to itself.
    socket.on('connect', () => finish(socket.localPort !== port))
    socket.on('error', () => finish(false))
  })
}

/** Fails as `listen` does on Linux. */
export async function refuseShadowing(host: string, port: number): Promise<void> {
  if (!(await wouldShadow(host, port))) return
  const error = new Error(`listen EADDRINUSE: address already in use ${host}:${port}`)
  throw Object.assign(error, { code: 'EADDRINUSE', syscall: 'listen' })
}

/** Hyper-V, WSL and Docker Desktop reserve ranges of ports, which change with each reboot. */
export const isPortReserved = (error: unknown): boolean =>
  isWindows && (error as NodeJS.ErrnoException).code === 'EACCES'
