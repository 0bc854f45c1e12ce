/** Stand-ins on loopback for the ways into a private network, whose names only they resolve. */
import http from 'node:http'
import net from 'node:net'
import type { Duplex } from 'node:stream'

/** The local port for a `HOST:PORT`. */
export type Resolve = (address: string) => number | undefined

export async function listenOnLoopback(server: net.Server) {
  const sockets = new Set<{ destroy?(): void; end(): void }>()
  server.on('connection', (socket) => sockets.add(socket.on('error', () => {})))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    port: (server.address() as net.AddressInfo).port,
    close() {
      for (const socket of sockets) socket.destroy ? socket.destroy() : socket.end()
      server.close()
    },
  }
}

/** Connects to the port, and joins it to the stream that `accept` returns. */
export function relay(
  port: number | undefined,
  accept: () => Duplex & { close?(): void },
  reject: () => void,
): void {
  if (port === undefined) return void reject()
  const target = net.connect(port, '127.0.0.1').once('error', reject)
  target.once('connect', () => {
    const client = accept()
    target.off('error', reject).on('error', () => {})
    target.on('close', () => (client.close ? client.close() : client.end()))
    client.on('error', () => {}).on('close', () => target.destroy())
    client.pipe(target).pipe(client)
  })
}

export const socksProxy = (resolve: Resolve) =>
  net.createServer((client) => {
    const reply = (code: number) => client.write(Buffer.from([5, code, 0, 1, 0, 0, 0, 0, 0, 0]))
    client.once('data', () => {
      client.write(Buffer.from([5, 0]))
      client.once('data', (request) => {
        client.pause()
        const address = `${request.subarray(5, -2)}:${request.readUInt16BE(request.length - 2)}`
        const accept = () => {
          reply(0)
          return client
        }
        relay(request[3] === 3 ? resolve(address) : undefined, accept, () => reply(4))
      })
    })
  })

export const httpProxy = (resolve: Resolve, login: string) =>
  http.createServer().on('connect', ({ url, headers }, client) => {
    if (headers['proxy-authorization'] !== `Basic ${btoa(login)}`) {
      return void client.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n')
    }
    const accept = () => {
      client.write('HTTP/1.0 200 Connection established\r\n\r\n')
      return client
    }
    relay(resolve(url!), accept, () => client.end('HTTP/1.1 502 Bad Gateway\r\n\r\n'))
  })
