/** The only access to Node's HTTP server. */

import http, { type IncomingMessage, type RequestListener } from 'node:http'
import https from 'node:https'
import { systemClock } from './clock.ts'
import { takeSockets } from './handed-sockets.ts'

export interface HttpServer {
  readonly port: number
  /** Stops listening and breaks all connections. */
  close(): void
}

/** Port 0 takes any free port. */
export async function serveHttp(
  { host, port }: { readonly host: string; readonly port: number },
  handle: RequestListener,
): Promise<HttpServer> {
  const server = http.createServer(handle)
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen({ host, port }, () => {
      server.off('error', reject)
      resolve()
    })
  })
  const bound = server.address()
  return {
    port: typeof bound === 'object' && bound !== null ? bound.port : port,
    close: () => {
      server.close()
      server.closeAllConnections()
    },
  }
}

/** The first byte of a handshake. No HTTP request begins with it. */
const tlsHandshake = 0x16

/**
 * Serves the connections that another process hands over, until that process ends. With a
 * certificate and its key in PEM, clients can use HTTP and HTTPS on the same port.
 */
export function serveHandedHttp(
  handle: RequestListener,
  identity: string | null,
): { readonly ended: Promise<void> } {
  const plain = http.createServer(handle)
  const secured = identity && https.createServer({ cert: identity, key: identity }, handle)
  const ended = takeSockets((socket) => {
    if (!secured) return void plain.emit('connection', socket)
    socket.once('data', (bytes: Uint8Array) => {
      socket.pause()
      socket.unshift(bytes)
      const isPlain = bytes[0] !== tlsHandshake
      const server = isPlain ? plain : secured
      server.emit('connection', socket)
      // With TLS, Node itself reads what is here already.
      if (isPlain) socket.resume()
    })
    socket.on('error', () => {})
  })
  return { ended }
}

/** So long a client can go on sending a body that is too large, and read the refusal. */
const refusedForMs = 2000

/** Null if the body is larger. The rest is then thrown away, and the connection ends soon. */
export async function readBody(request: IncomingMessage, bytesMax: number): Promise<string | null> {
  const chunks: Uint8Array[] = []
  let size = Number(request.headers['content-length'] ?? 0)
  if (size <= bytesMax) {
    size = 0
    // The connection must stay open for the response.
    const body: AsyncIterable<Uint8Array> = request.iterator({ destroyOnReturn: false })
    for await (const chunk of body) {
      size += chunk.length
      if (size > bytesMax) break
      chunks.push(chunk)
    }
  }
  if (size <= bytesMax) return Buffer.concat(chunks).toString()
  request.resume()
  systemClock.schedule(refusedForMs, () => {
    if (!request.complete) request.destroy()
  })
  return null
}
