/** Sockets of the system, on a unix socket. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { type ServerSocket, type Socket, type SocketEvents, systemNet } from '../../src/host/net.ts'
import { nodeInternals } from '../../src/host/node-internals.ts'

let folder: string
let server: ServerSocket | null
let sockets: Socket[]

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'jackdaw-net-'))
  server = null
  sockets = []
})
afterEach(async () => {
  vi.restoreAllMocks()
  for (const socket of sockets) socket.destroy()
  await server?.close()
  rmSync(folder, { recursive: true, force: true })
})

const silent: SocketEvents = { data() {}, drain() {}, close() {} }

/** Returns the client's side of a connection whose server side has these event handlers. */
async function connected(events: SocketEvents): Promise<Socket> {
  const address = { path: join(folder, 'socket') }
  server ??= await systemNet.listen(address, (socket) => {
    sockets.push(socket)
    return events
  })
  const client = await systemNet.connect(address, silent)
  sockets.push(client)
  return client
}

test.each([
  { how: 'in the buffer that the receiver offers', canMove: true },
  { how: "as copies if Node.js can't move a connection", canMove: false },
])('received bytes arrive $how', async ({ canMove }) => {
  if (!canMove) vi.spyOn(nodeInternals, 'moveConnection').mockReturnValue(undefined)
  const sent = Buffer.alloc(300_000, 'abcdefgh')
  const whole = Buffer.alloc(sent.length)
  const done = deferred<void>()
  let filled = 0
  let chunksInPlace = 0
  const client = await connected({
    ...silent,
    room: () => (filled === 0 ? null : whole.subarray(filled)),
    data(chunk) {
      if (chunk.buffer === whole.buffer) chunksInPlace++
      else whole.set(chunk, filled)
      filled += chunk.length
      if (filled === sent.length) done.resolve()
    },
  })
  client.write([sent])
  await done.promise
  expect(whole.equals(sent)).toBe(true)
  expect(chunksInPlace > 0).toBe(canMove)
})
