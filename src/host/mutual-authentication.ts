/**
 * The handshake of control sockets that other users can reach or take over. Both sides prove that
 * they know a secret before any data flows:
 *
 *   client ──▶ its nonce
 *   server ──▶ its nonce, HMAC(secret, "server" + nonces)
 *   client ──▶ HMAC(secret, "client" + nonces)
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import net from 'node:net'

const secretBytes = 32
const nonceBytes = 32
const proofBytes = 32
/** Only for servers. A client has its own timeouts, and may wait for a paused broker. */
const handshakeTimeoutMs = 60_000

/** `accept` gets only the connections of clients that know this server's new secret. */
export function createAuthenticatingServer(accept: (socket: net.Socket) => void): {
  server: net.Server
  secret: string
} {
  const secret = randomBytes(secretBytes).toString('hex')
  const server = net.createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => {})
    authenticateClient(socket, secret).then(
      () => accept(socket.resume()),
      () => socket.destroy(),
    )
  })
  return { server, secret }
}

export async function authenticateServer(socket: net.Socket, secret: string): Promise<void> {
  const clientNonce = randomBytes(nonceBytes)
  socket.write(clientNonce)
  const reply = await readExactly(socket, nonceBytes + proofBytes)
  const nonces = Buffer.concat([clientNonce, reply.subarray(0, nonceBytes)])
  verify(reply.subarray(nonceBytes), prove(secret, 'server', nonces))
  socket.write(prove(secret, 'client', nonces))
}

async function authenticateClient(socket: net.Socket, secret: string): Promise<void> {
  const timer = setTimeout(() => socket.destroy(), handshakeTimeoutMs).unref()
  try {
    const serverNonce = randomBytes(nonceBytes)
    const nonces = Buffer.concat([await readExactly(socket, nonceBytes), serverNonce])
    socket.write(Buffer.concat([serverNonce, prove(secret, 'server', nonces)]))
    verify(await readExactly(socket, proofBytes), prove(secret, 'client', nonces))
  } finally {
    clearTimeout(timer)
  }
}

const prove = (secret: string, role: 'client' | 'server', nonces: Buffer): Buffer =>
  createHmac('sha256', secret).update(role).update(nonces).digest()

function verify(proof: Buffer, expected: Buffer): void {
  if (!timingSafeEqual(proof, expected)) throw new Error("the other side doesn't know the secret")
}

/** Leaves the socket paused, with any further bytes in its buffer. */
function readExactly(socket: net.Socket, size: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let received = Buffer.alloc(0)
    const fail = () => reject(new Error('the connection was closed during the handshake'))
    const take = (chunk: Buffer) => {
      received = Buffer.concat([received, chunk])
      if (received.length < size) return
      socket.pause().off('data', take).off('end', fail).off('close', fail)
      if (received.length > size) socket.unshift(received.subarray(size))
      resolve(received.subarray(0, size))
    }
    socket.on('data', take).on('end', fail).on('close', fail).resume()
  })
}

export const socketError = (
  syscall: string,
  code: string,
  address: string,
  cause?: unknown,
): Error =>
  Object.assign(new Error(`${syscall} ${code} ${address}`, { cause }), { syscall, code, address })
