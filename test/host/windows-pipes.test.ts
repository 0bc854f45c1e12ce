/** The authentication of named pipes, with unix sockets in their place. */
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { connectToPipe, listenOnPipe } from '../../src/host/windows/pipes.ts'
import { reasonOf } from '../../src/wire/reasons.ts'

async function listen() {
  const directory = fs.mkdtempSync(join(tmpdir(), 'pipes-'))
  const system = { directory, namePrefix: `${directory}/`, openFlags: 'wx', isPaused: () => false }
  const path = join(directory, '1.sock')
  const accepted: net.Socket[] = []
  const echo = (socket: net.Socket) => void accepted.push(socket.pipe(socket))
  const server = await listenOnPipe(path, echo, system)
  onTestFinished(() => {
    server.close()
    fs.rmSync(directory, { recursive: true })
  })
  const listing = fs.readdirSync(directory).find((name) => name.endsWith('.pipe'))!
  const { name, secret } = JSON.parse(fs.readFileSync(join(directory, listing), 'utf8'))
  return { system, path, accepted, server, name, secret, echo }
}

test("a client that can read the user's profile exchanges data, however it spells the path", async () => {
  const { path, system } = await listen()
  const socket = await connectToPipe(path.replace('1.sock', '1.SOCK'), system)
  socket.end('request')
  expect(String(await once(socket, 'data'))).toBe('request')
})

test.each([
  { client: 'guesses the proof', prove: () => Buffer.alloc(32) },
  { client: "returns the server's proof", prove: (reply: Buffer) => reply.subarray(32) },
])('a client that $client is disconnected before it reaches the broker', async ({ prove }) => {
  const { name, accepted } = await listen()
  const socket = net.connect(name)
  socket.write(Buffer.alloc(32))
  const [reply] = await once(socket, 'data')
  socket.write(Buffer.concat([prove(reply), Buffer.from('request')]))
  await once(socket, 'close')
  expect(accepted).toEqual([])
})

test("a client sends only its nonce to a server that took over a dead broker's pipe", async () => {
  const { path, system, server, name } = await listen()
  server.close()
  const received = new Promise<Buffer[]>((resolve) => {
    const other = net.createServer((socket) => {
      socket.write(Buffer.alloc(64))
      resolve(socket.toArray())
      other.close()
    })
    other.listen(name)
  })
  await expect(connectToPipe(path, system)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
  expect(Buffer.concat(await received)).toHaveLength(32)
})

test.each(['EPERM', 'EPIPE'])(
  '%s on a pipe suggests that the broker runs elevated',
  async (code) => {
    const { path, system } = await listen()
    const connect = vi
      .spyOn(net, 'connect')
      .mockImplementation(() => new net.Socket().destroy(Object.assign(new Error(code), { code })))
    onTestFinished(() => connect.mockRestore())
    expect(await connectToPipe(path, system).catch(reasonOf)).toContain('runs elevated')
  },
)

test("a second listener is refused while the first one runs, and replaces a dead one's listing", async () => {
  const { path, system, server, echo } = await listen()
  await expect(listenOnPipe(path, echo, system)).rejects.toMatchObject({ code: 'EADDRINUSE' })
  server.close()
  const next = await listenOnPipe(path, echo, system)
  ;(await connectToPipe(path, system)).end().resume()
  next.close()
})
