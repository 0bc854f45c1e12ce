/** Connections to a listener that speaks TLS, from their start on. */
import net from 'node:net'
import tls from 'node:tls'
import { afterEach, expect, test, vi } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import type { ServerSocket, Socket } from '../../src/host/net.ts'
import { nodeInternals } from '../../src/host/node-internals.ts'
import { ensureConnects, TlsServer, type TlsServerOptions } from '../../src/host/tls-server.ts'
import { subjectOf } from '../../src/security/certificate.ts'
import { issue } from '../support/certificates.ts'
import { until } from '../support/until.ts'

const root = issue('root', null, { isAuthority: true })
const broker = issue('broker', root)
const client = issue('client', root)
const stranger = issue('stranger', null)
const old = issue('old', root, { signedWith: 'sha1' })

/** Otherwise OpenSSL does not load such a certificate. */
const allowingSha1 = 'DEFAULT@SECLEVEL=0'

const open: (ServerSocket | net.Socket)[] = []
afterEach(async () => {
  vi.restoreAllMocks()
  for (const each of open.splice(0).reverse()) {
    if (each instanceof net.Socket) each.destroy()
    else await each.close()
  }
})

const identityOf = ({ certificate, key }: typeof broker) => ({ chain: certificate, key })

/** Sends back what it receives, and notes why connections end. */
async function serve(
  options: Partial<TlsServerOptions> = {},
  accept: (socket: Socket) => void = () => {},
) {
  const server = new TlsServer({
    authorities: [root.certificate],
    identity: identityOf(broker),
    clientAuth: 'none',
    ...options,
  })
  const ends: (string | undefined)[] = []
  const subjects: (string | null)[] = []
  const waiting: (() => void)[] = []
  const listener = await server.listen({ host: '127.0.0.1', port: 0 }, (socket: Socket) => {
    accept(socket)
    return {
      data: (chunk) => {
        const { peerCertificate } = socket
        subjects.push(peerCertificate ? subjectOf(peerCertificate) : null)
        socket.write([Buffer.from(chunk)])
      },
      drain: () => {},
      close: (cause) => {
        ends.push(cause?.message)
        for (const each of waiting.splice(0)) each()
      },
    }
  })
  open.push(listener)
  const { port } = listener.address as { port: number }
  const ended = async (count = 1) => {
    while (ends.length < count) await new Promise<void>((resolve) => waiting.push(resolve))
    return ends
  }
  return { server, port, subjects, ended }
}

/** Resolves with what comes back, or with the error that ends the connection. */
function exchange(port: number, options: tls.ConnectionOptions = {}): Promise<string> {
  return new Promise((resolve) => {
    const socket = tls.connect({ host: '127.0.0.1', port, ca: [root.certificate], ...options })
    open.push(socket)
    socket.on('secureConnect', () => socket.write('hello'))
    socket.on('data', (chunk) => resolve(String(chunk)))
    socket.on('error', (error) => resolve(error.message))
    socket.on('close', () => resolve('closed'))
  })
}

const plainClient = (port: number, bytes: Buffer) => {
  const socket = net.connect({ host: '127.0.0.1', port })
  open.push(socket)
  socket.on('error', () => {})
  socket.write(bytes)
  return socket
}

test('a client and the server exchange data through TLS', async () => {
  const { port, subjects } = await serve()
  expect(await exchange(port)).toBe('hello')
  expect(subjects).toEqual([null])
})

test('a large message is decrypted into the buffer of its receiver, also after a pause', async () => {
  const sent = Buffer.from(Uint32Array.from({ length: 500_000 }, (_, index) => index).buffer)
  const received = Buffer.alloc(sent.length + 1)
  const done = deferred<void>()
  let filled = 0
  let copiedBytes = 0
  const server = new TlsServer({
    authorities: null,
    identity: identityOf(broker),
    clientAuth: 'none',
  })
  const listener = await server.listen({ host: '127.0.0.1', port: 0 }, (socket) => ({
    room: () => received.subarray(filled),
    data(chunk) {
      if (chunk.buffer !== received.buffer) {
        received.set(chunk, filled)
        copiedBytes += chunk.length
      }
      filled += chunk.length
      if (filled === sent.length) return done.resolve()
      socket.pause()
      setImmediate(() => socket.resume())
    },
    drain() {},
    close() {},
  }))
  const { port } = listener.address as { port: number }
  const socket = tls.connect({ host: '127.0.0.1', port, ca: [root.certificate] })
  open.push(listener, socket)
  socket.write(sent)
  await done.promise
  expect(received.subarray(0, filled).equals(sent)).toBe(true)
  // Only the first TLS record arrives before the receiver has offered its buffer.
  expect(copiedBytes).toBeLessThanOrEqual(16_384)
})

test.each([
  { clientAuth: 'none', who: client, subject: null },
  { clientAuth: 'requested', who: client, subject: 'CN=client' },
  { clientAuth: 'requested', who: null, subject: null },
  { clientAuth: 'required', who: client, subject: 'CN=client' },
] as const)('with ssl.client.auth=$clientAuth a client is $subject', async (row) => {
  const { port, subjects } = await serve({ clientAuth: row.clientAuth })
  const own = row.who === null ? {} : { cert: row.who.certificate, key: row.who.key }
  expect(await exchange(port, own)).toBe('hello')
  expect(subjects).toEqual([row.subject])
})

test.each([
  { clientAuth: 'requested', who: stranger, why: /rejected: depth zero self signed cert/ },
  { clientAuth: 'required', who: stranger, why: /rejected: depth zero self signed cert/ },
  { clientAuth: 'required', who: old, why: /rejected: its signature is too weak, such as SHA-1/ },
  { clientAuth: 'required', who: null, why: /peer did not return a certificate/ },
] as const)('with ssl.client.auth=$clientAuth a connection ends because of $why', async (row) => {
  const { port, ended } = await serve({ clientAuth: row.clientAuth })
  const own = row.who === null ? {} : { cert: row.who.certificate, key: row.who.key }
  expect(await exchange(port, { ...own, ciphers: allowingSha1 })).not.toBe('hello')
  expect(await ended()).toEqual([expect.stringMatching(row.why)])
})

test('a connection ends with a client that does not trust the server', async () => {
  const { port, ended } = await serve()
  expect(await exchange(port, { ca: [stranger.certificate] })).toMatch(/certificate/)
  expect(await ended()).toHaveLength(1)
})

test('a client that shuts down its side still gets the answer', async () => {
  const { port } = await serve()
  const socket = tls.connect({ host: '127.0.0.1', port, ca: [root.certificate] })
  open.push(socket)
  socket.allowHalfOpen = true
  socket.on('secureConnect', () => socket.end('last words'))
  expect(String(await new Promise((resolve) => socket.once('data', resolve)))).toBe('last words')
})

test('a client that does not speak TLS is disconnected at its first byte', async () => {
  const { port, ended } = await serve()
  plainClient(port, Buffer.from([0, 0, 0, 20, 0, 18]))
  expect(await ended()).toEqual([expect.stringContaining('the client does not speak TLS')])
})

test('a first message in many pieces is read as one', async () => {
  const { port } = await serve()
  const proxy = net.createServer((near) => {
    const far = net.connect({ host: '127.0.0.1', port })
    open.push(near, far)
    far.setNoDelay(true)
    near.on('data', (chunk) => {
      for (let at = 0; at < chunk.length; at += 40) far.write(chunk.subarray(at, at + 40))
    })
    far.pipe(near)
  })
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
  const { port: its } = proxy.address() as net.AddressInfo
  expect(await exchange(its)).toBe('hello')
  proxy.close()
})

test('new connections get the new certificate, and open ones go on', async () => {
  const { server, port } = await serve()
  const before = tls.connect({ host: '127.0.0.1', port, ca: [root.certificate] })
  open.push(before)
  await new Promise((resolve) => before.once('secureConnect', resolve))
  const renewed = issue('renewed', root)
  server.renew({ authorities: [root.certificate], identity: identityOf(renewed) })
  const after = tls.connect({ host: '127.0.0.1', port, ca: [root.certificate] })
  open.push(after)
  await new Promise((resolve) => after.once('secureConnect', resolve))
  expect(after.getPeerCertificate().subject.CN).toBe('renewed')
  before.write('still here')
  expect(String(await new Promise((resolve) => before.once('data', resolve)))).toBe('still here')
})

test('a connection that waits for a limit has its whole time for the handshake after that', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
  try {
    const accepted: Socket[] = []
    const { port } = await serve({}, (socket) => {
      socket.pause()
      accepted.push(socket)
    })
    const answer = exchange(port)
    await until(() => expect(accepted).toHaveLength(1))
    vi.advanceTimersByTime(120_000)
    accepted[0]!.resume()
    expect(await answer).toBe('hello')
  } finally {
    vi.useRealTimers()
  }
})

test('a client that resumes its TLS session keeps its name, and a refused client is refused again', async () => {
  const { port, subjects, ended } = await serve({ clientAuth: 'requested' })
  const hello = (options: tls.ConnectionOptions) => {
    const socket = tls.connect({ host: '127.0.0.1', port, ...options })
    open.push(socket)
    socket.on('error', () => {})
    socket.on('secureConnect', () => socket.write('hello'))
    return socket
  }
  const resumes = async ({ certificate, key }: typeof client) => {
    const secureContext = tls.createSecureContext({ ca: root.certificate, cert: certificate, key })
    const session = await new Promise<Buffer | undefined>((resolve) =>
      hello({ secureContext })
        .once('session', resolve)
        .once('close', () => resolve(undefined)),
    )
    const again = hello({ secureContext, ...(session === undefined ? {} : { session }) })
    await new Promise((resolve) => again.once('data', resolve).once('close', resolve))
    return again.isSessionReused()
  }
  expect(await resumes(client)).toBe(true)
  await resumes(stranger)
  expect(await ended(2)).toEqual(Array(2).fill(expect.stringContaining('rejected: depth zero')))
  expect(new Set(subjects)).toEqual(new Set(['CN=client']))
})

const trusting = (who: typeof broker, authority = root) => ({
  authorities: [authority.certificate],
  identity: identityOf(who),
})

test.each([
  { why: 'each trusts the other', from: trusting(client), says: null },
  {
    why: 'the client does not trust the server',
    from: trusting(client, stranger),
    says: /self-signed certificate in certificate chain/,
  },
  {
    why: 'the server does not trust the client',
    from: trusting(stranger),
    says: /rejected: depth zero self signed cert/,
  },
  {
    why: 'they have no version in common',
    from: { ...trusting(client), versions: { least: 'TLSv1.2', most: 'TLSv1.2' } as const },
    says: /version/,
  },
])('a trial handshake shows whether $why', async ({ from, says }) => {
  const versions = { least: 'TLSv1.3', most: 'TLSv1.3' } as const
  const trial = ensureConnects(from, { ...trusting(broker), versions, clientAuth: 'required' })
  if (says === null) await trial
  else await expect(trial).rejects.toThrow(says)
})

const privateApis = ['moveConnection', 'setOnRead', 'getParent', 'allowPartialTrustChain'] as const

test.each(privateApis)('the private API behind %s still works in this Node.js', async (name) => {
  const spy = vi.spyOn(nodeInternals, name)
  expect(await exchange((await serve()).port)).toBe('hello')
  expect(spy).toHaveBeenCalled()
  expect(spy).not.toHaveReturnedWith(undefined)
})

test.each(privateApis)('without %s, clients keep their identities or are refused', async (name) => {
  vi.spyOn(nodeInternals, name).mockReturnValue(undefined)
  const { port, subjects, ended } = await serve({ clientAuth: 'requested' })
  const as = ({ certificate, key }: typeof client) => exchange(port, { cert: certificate, key })
  expect(await as(stranger)).not.toBe('hello')
  await ended()
  expect(await Promise.all([as(client), exchange(port), as(broker)])).toEqual(
    Array(3).fill('hello'),
  )
  expect(subjects.sort()).toEqual(['CN=broker', 'CN=client', null])
})

test('a trusted intermediate authority ends a chain, unless Node.js no longer allows that', async () => {
  const intermediate = issue('intermediate', root, { isAuthority: true })
  const { certificate, key } = issue('member', intermediate)
  const connect = async () => {
    const { port } = await serve({
      authorities: [intermediate.certificate],
      clientAuth: 'required',
    })
    return exchange(port, { cert: certificate, key })
  }
  expect(await connect()).toBe('hello')
  vi.spyOn(nodeInternals, 'allowPartialTrustChain').mockReturnValue(undefined)
  expect(await connect()).not.toBe('hello')
})
