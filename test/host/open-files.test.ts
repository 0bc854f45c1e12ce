import { once } from 'node:events'
import net from 'node:net'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { nodeInternals } from '../../src/host/node-internals.ts'
import { openFilesFault } from '../../src/host/open-files.ts'

afterEach(() => void vi.restoreAllMocks())

async function accept(): Promise<net.Socket> {
  const server = net.createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1')
  const [accepted] = await once(server, 'connection')
  onTestFinished(() => {
    client.destroy()
    accepted.destroy()
    server.close()
  })
  return accepted
}

test('Node.js still reveals the descriptor of a socket', async () => {
  expect(nodeInternals.getDescriptor(await accept())).toBeGreaterThan(2)
})

test.each([
  { max: 52, isRefused: true, why: 'the last 50 files are reserved' },
  { max: 100_000, isRefused: false, why: 'plenty of files are left' },
  { max: Number.POSITIVE_INFINITY, isRefused: false, why: 'the limit is unknown, as on Windows' },
])('with a limit of $max, refusing a connection is $isRefused: $why', async (row) => {
  const socket = await accept()
  expect(openFilesFault(socket, row.max) !== null).toBe(row.isRefused)
  vi.spyOn(nodeInternals, 'getDescriptor').mockReturnValue(undefined)
  expect(openFilesFault(socket, row.max) !== null, 'without the descriptor').toBe(row.isRefused)
})
