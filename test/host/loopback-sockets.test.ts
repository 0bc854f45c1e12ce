/** Control sockets over loopback TCP. Any user can reach their ports, but not their listings. */
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { connectOverLoopback, listenOnLoopback } from '../../src/host/loopback-sockets.ts'
import { connectToStandIn } from '../../src/host/net.ts'
import { exemptIfDenied, isExempt } from '../../src/host/unix-sockets.ts'

function makeDirectory(): string {
  const directory = fs.mkdtempSync(join(tmpdir(), 'jackdaw-loopback-'))
  onTestFinished(() => fs.rmSync(directory, { recursive: true }))
  return directory
}

async function listen(path = join(makeDirectory(), '1.sock')) {
  const accepted: net.Socket[] = []
  const file = await listenOnLoopback(path, (socket) => void accepted.push(socket.pipe(socket)))
  const close = () => new Promise<void>((resolve) => file.close(resolve))
  onTestFinished(close)
  const listing = fs.readFileSync(file.path, 'utf8')
  return { path, file, listing, accepted, close, port: JSON.parse(listing).port as number }
}

async function echo(path: string): Promise<string> {
  const socket = await connectOverLoopback(path)
  socket.end('request')
  return String(await once(socket, 'data'))
}

test('a client that can read the listing exchanges data, also after the listing was restored', async () => {
  const { path, file } = await listen()
  expect(await echo(path)).toBe('request')
  fs.rmSync(file.path)
  file.listenAgain()
  expect(fs.statSync(file.path).mode & 0o777).toBe(0o600)
  expect(await echo(path)).toBe('request')
})

test.each([
  { client: 'guesses the proof', prove: () => Buffer.alloc(32) },
  { client: "returns the server's proof", prove: (reply: Buffer) => reply.subarray(32) },
])('a client that $client is disconnected before it reaches the broker', async ({ prove }) => {
  const { port, accepted } = await listen()
  const socket = net.connect(port, '127.0.0.1')
  socket.write(Buffer.alloc(32))
  const [reply] = await once(socket, 'data')
  socket.write(Buffer.concat([prove(reply), Buffer.from('request')]))
  await once(socket, 'close')
  expect(accepted).toEqual([])
})

test.each([
  { server: 'guesses the proof', answer: (socket: net.Socket) => socket.write(Buffer.alloc(64)) },
  {
    server: 'relays to another broker',
    answer: (socket: net.Socket, port: number) =>
      socket.pipe(net.connect(port, '127.0.0.1')).pipe(socket),
  },
])(
  "a client sends only its nonce to a server on a dead broker's port that $server",
  async (row) => {
    const [dead, other] = [await listen(), await listen()]
    await dead.close()
    const server = net.createServer().listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const { port } = server.address() as net.AddressInfo
    fs.writeFileSync(dead.file.path, JSON.stringify({ ...JSON.parse(dead.listing), port }))
    const received = once(server, 'connection').then(async ([socket]) => {
      row.answer(socket, other.port)
      await once(socket, 'close')
      return socket.bytesRead
    })
    server.on('connection', (socket) => socket.resume())
    await expect(connectOverLoopback(dead.path)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
    expect([await received, other.accepted]).toEqual([32, []])
  },
)

test('a new directory keeps Unix sockets where the system permits them', async () => {
  const directory = makeDirectory()
  await exemptIfDenied(directory)
  expect([isExempt(directory), fs.readdirSync(directory)]).toEqual([false, []])
})

test.each(['realpathSync', 'lstatSync', 'statSync'] as const)(
  "a client finds no stand-in if a reset removes the socket's directory just before %s",
  (name) => {
    const run = join(makeDirectory(), 'run')
    fs.mkdirSync(run)
    fs.writeFileSync(join(run, 'no-unix-sockets'), `${fs.statSync(run, { bigint: true }).ino}\n`)
    expect(isExempt(run)).toBe(true)
    const spy = vi.spyOn(fs, name).mockImplementation(((path: string) => {
      spy.mockRestore()
      fs.rmSync(run, { recursive: true })
      return fs[name](path)
    }) as never)
    onTestFinished(() => spy.mockRestore())
    expect(connectToStandIn({ path: join(run, '1.sock') })).toBeNull()
    expect(fs.existsSync(run)).toBe(false)
  },
)
