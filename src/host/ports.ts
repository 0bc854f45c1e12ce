/** The TCP ports of this machine: which are free, and which process listens on a port. */

import { spawnSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import fs from 'node:fs'
import net from 'node:net'
import { orNull } from '../base/or-null.ts'
import { isWindows } from './platform.ts'
import { hasForeignProc } from './processes.ts'
import { wouldShadow } from './shadowed-port.ts'
import { namesIn } from './user.ts'
import { findListener } from './windows/ports.ts'

export interface PortHolder {
  /** Null if the process belongs to another user or container. */
  readonly pid: number | null
  /** The name of its program. Empty if the pid is null. */
  readonly name: string
  /** The paths of its open files, as far as this user may see them. */
  readonly files: readonly string[]
}

/** The only access to the ports of this machine. */
export interface Ports {
  /**
   * Reserves a port for this process's cluster. Returns false if the port is in use, or if another
   * process reserves it.
   */
  claim(port: number): Promise<boolean>
}

/** The errors of `listen` if the machine lacks this address or IPv6. */
export const missingAddressCodes = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL']

const loopbackHosts = ['127.0.0.1', '::1'] as const

/**
 * Another cluster could choose the same port before the broker listens on it. The lock for this
 * time is the UDP port of the same number, which Kafka does not use: the kernel gives it to one
 * process only, and frees it when the process ends.
 */
export async function claimPort(port: number): Promise<boolean> {
  const socket = createSocket('udp4')
  const isOurs = await new Promise<boolean>((resolve) => {
    socket.once('error', () => resolve(false))
    socket.bind({ address: loopbackHosts[0], port, exclusive: true }, () => resolve(true))
  })
  if (isOurs && (await isFree(port))) {
    socket.unref()
    return true
  }
  socket.close()
  return false
}

export async function isFree(
  port: number,
  hosts: readonly string[] = loopbackHosts,
): Promise<boolean> {
  for (const host of hosts) {
    if ((await wouldShadow(host, port)) || !(await canListen(host, port))) return false
  }
  return true
}

function canListen(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = net.createServer()
    server.once('error', ({ code = '' }: NodeJS.ErrnoException) =>
      resolve(missingAddressCodes.includes(code)),
    )
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(true)))
  })
}

/** Null if no process listens on the port, or if the system does not report it. */
export function portHolder(port: number): PortHolder | null {
  if (!isWindows) return listenerFromProc(port) ?? listenerFromLsof(port)
  const pid = findListener(port)
  return pid === null ? null : { pid, name: 'a program', files: [] }
}

//    0: 0100007F:2384 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000  0 193767 …
const listening = '0A'

function listenerFromProc(port: number): PortHolder | null {
  const hex = port.toString(16).toUpperCase().padStart(4, '0')
  const sockets = ['tcp', 'tcp6']
    .flatMap((table) => readText(`/proc/net/${table}`).split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local, , state]) => state === listening && local?.endsWith(`:${hex}`))
    .map((fields) => `socket:[${fields[9]}]`)
  if (sockets.length === 0) return null
  for (const entry of hasForeignProc() ? [] : namesIn('/proc')) {
    if (!/^\d+$/.test(entry)) continue
    const files = namesIn(`/proc/${entry}/fd`).map((fd) => linkTarget(`/proc/${entry}/fd/${fd}`))
    if (!files.some((file) => sockets.includes(file))) continue
    const name = readText(`/proc/${entry}/comm`).trim()
    return { pid: Number(entry), name, files: files.filter((file) => file.startsWith('/')) }
  }
  return { pid: null, name: '', files: [] }
}

/** Each line of `lsof -F` is a letter for the field, followed by the value. */
export function listenerFromLsof(port: number): PortHolder | null {
  const lsof = (...args: string[]) =>
    (spawnSync('lsof', ['-nP', ...args], { encoding: 'utf8' }).stdout ?? '').split('\n')
  const found = lsof(`-iTCP:${port}`, '-sTCP:LISTEN', '-Fpc')
  const field = (letter: string) => found.find((line) => line.startsWith(letter))?.slice(1)
  const pid = field('p')
  if (pid === undefined) return null
  const files = lsof('-p', pid, '-Fn').filter((line) => line.startsWith('n/'))
  return { pid: Number(pid), name: field('c') ?? '', files: files.map((line) => line.slice(1)) }
}

/** A process may end or close a file while we look at it. */
const readText = (path: string): string => orNull(() => fs.readFileSync(path, 'latin1')) ?? ''
const linkTarget = (path: string): string => orNull(() => fs.readlinkSync(path)) ?? ''
