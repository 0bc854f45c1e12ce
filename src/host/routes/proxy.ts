/** Streams through a SOCKS5 or HTTP proxy, which also resolves the target's name. */

import http from 'node:http'
import type { Duplex } from 'node:stream'
import { SocksClient } from 'socks'
import { timers } from '../timers.ts'
import { type Dial, formatTcpAddress, RouteFailed, type TcpAddress } from './dial.ts'
import type { ProxyServer } from './proxy-settings.ts'

const timeoutMs = 10_000

export const dialOverProxy =
  (proxy: ProxyServer): Dial =>
  (target) =>
    (proxy.kind === 'socks' ? connectOverSocks : connectOverHttp)(proxy, target)

async function connectOverSocks(proxy: ProxyServer, target: TcpAddress): Promise<Duplex> {
  const { host, port, login } = proxy
  const credentials = login && { userId: login.user, password: login.password }
  try {
    const { socket } = await SocksClient.createConnection({
      command: 'connect',
      proxy: { host, port, type: 5, ...credentials },
      destination: { host: target.host, port: target.port },
      timeout: timeoutMs,
    })
    return socket
  } catch (error) {
    // The library's error has the password among its fields, so only its text is used.
    const { message } = error as Error
    const reason = /rejected connection - (.*)/.exec(message)?.[1]
    if (reason !== undefined) throw cannotReach(proxy, target, reason)
    throw /authentication/i.test(message) ? loginFailed(proxy) : unusable(proxy, message)
  }
}

function connectOverHttp(proxy: ProxyServer, target: TcpAddress): Promise<Duplex> {
  const { host, port, login } = proxy
  const path = formatTcpAddress(target)
  const pair = login && Buffer.from(`${login.user}:${login.password}`).toString('base64')
  const headers = { host: path, ...(pair && { 'proxy-authorization': `Basic ${pair}` }) }
  return new Promise((resolve, reject) => {
    const request = http.request({ host, port, method: 'CONNECT', path, headers, agent: false })
    const cancel = timers.runAfter(timeoutMs, () => request.destroy(new Error('timed out')), true)
    request.on('connect', ({ statusCode = 0 }, socket, head) => {
      cancel()
      if (statusCode >= 200 && statusCode < 300) {
        if (head.length > 0) socket.unshift(head)
        return resolve(socket)
      }
      socket.destroy()
      const isLogin = statusCode === 407 || statusCode === 401
      reject(isLogin ? loginFailed(proxy) : cannotReach(proxy, target, `HTTP ${statusCode}`))
    })
    request.on('error', ({ message, code }: NodeJS.ErrnoException) => {
      cancel()
      reject(unusable(proxy, message || String(code)))
    })
    request.end()
  })
}

const cannotReach = ({ name }: ProxyServer, target: TcpAddress, reason: string): RouteFailed =>
  new RouteFailed(`proxy ${name} can't reach ${formatTcpAddress(target)}: ${reason}`, 'target')

const unusable = ({ name }: ProxyServer, reason: string): RouteFailed =>
  new RouteFailed(`proxy ${name} failed: ${reason}`, 'hop')

function loginFailed({ name, login }: ProxyServer): RouteFailed {
  const text = login === null ? 'requires USER:PASSWORD@ in its URL' : 'rejected the credentials'
  return new RouteFailed(`proxy ${name} ${text}`, 'refused')
}
