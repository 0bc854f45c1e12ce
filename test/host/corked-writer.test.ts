/** The writer on streams that record each write to the system. */
import { mkdtempSync, rmSync } from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Duplex } from 'node:stream'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { systemClock } from '../../src/host/clock.ts'
import { CorkedWriter } from '../../src/host/corked-writer.ts'
import { systemNet } from '../../src/host/net.ts'

let now: number

beforeEach(() => {
  now = 0
  vi.spyOn(systemClock, 'monotonic').mockImplementation(() => now)
})
afterEach(() => {
  vi.restoreAllMocks()
})

test('writes of one turn are sent at its end, with one call for each socket', async () => {
  const [one, other] = [wire(), wire()]
  expect(one.writer.write(bytes('a'))).toBe(true)
  expect(other.writer.write(bytes('b'))).toBe(true)
  expect(one.writer.write(bytes('c', 'd'))).toBe(true)
  expect([one.calls, other.calls]).toEqual([[], []])
  await turnsEnd()
  expect([one.calls, other.calls]).toEqual([['acd'], ['b']])
})

test('writes of the next turn are sent at the end of that turn', async () => {
  const [one, other] = [wire(), wire()]
  one.writer.write(bytes('a'))
  other.writer.write(bytes('b'))
  await turnsEnd()
  one.writer.write(bytes('c'))
  expect(one.calls).toEqual(['a'])
  await turnsEnd()
  expect(one.calls).toEqual(['a', 'c'])
})

test('a single socket writes at once', async () => {
  const { writer, calls } = wire()
  writer.write(bytes('a'))
  await turnsEnd()
  writer.write(bytes('b', 'c'))
  writer.write(bytes('d'))
  expect(calls).toEqual(['a', 'bc', 'd'])
})

test('a large write is sent at once after the held bytes, and asks the caller to wait', async () => {
  const { writer, calls, socket } = wire()
  const much = 'x'.repeat(socket.writableHighWaterMark)
  writer.write(bytes('a'))
  expect(writer.write(bytes(much))).toBe(false)
  expect(calls).toEqual([`a${much}`])
  await new Promise((resolve) => socket.once('drain', resolve))
  wire().writer.write(bytes('b'))
  expect(writer.write(bytes('c'))).toBe(true)
  expect(calls).toHaveLength(1)
  await turnsEnd()
  expect(calls[1]).toBe('c')
})

test('a long turn sends held bytes before its end', () => {
  const [one, other] = [wire(), wire()]
  one.writer.write(bytes('a'))
  now = 2
  other.writer.write(bytes('b'))
  expect([one.calls, other.calls]).toEqual([['a'], []])
})

test('held bytes are sent before the socket ends', () => {
  const { writer, calls, socket } = wire()
  writer.write(bytes('a'))
  socket.end()
  expect(calls).toEqual(['a'])
})

test('a destroyed socket does not stop the others', async () => {
  const [one, other] = [wire(), wire()]
  one.writer.write(bytes('a'))
  other.writer.write(bytes('b'))
  one.socket.destroy()
  await turnsEnd()
  expect(other.calls).toEqual(['b'])
})

test('the connections of a server hold writes, and those of a client do not', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-turns-'))
  const held = vi.spyOn(net.Socket.prototype, 'cork')
  const server = await systemNet.listen({ path: join(folder, 'test.sock') }, (socket) => ({
    data: (chunk) => void socket.write([chunk]),
    drain() {},
    close() {},
  }))
  try {
    const answered = deferred<string>()
    const client = await systemNet.connect(server.address, {
      data: (chunk) => answered.resolve(Buffer.from(chunk).toString()),
      drain() {},
      close() {},
    })
    client.write(bytes('a'))
    expect(held).not.toHaveBeenCalled()
    expect(await answered.promise).toBe('a')
    client.destroy()
    expect(held).toHaveBeenCalledTimes(1)
  } finally {
    await server.close()
    rmSync(folder, { recursive: true, force: true })
  }
})

function wire() {
  const calls: string[] = []
  const socket = new Duplex({
    read() {},
    write(chunk, _, done) {
      calls.push(String(chunk))
      done()
    },
    writev(chunks, done) {
      calls.push(chunks.map(({ chunk }) => String(chunk)).join(''))
      done()
    },
  }) as net.Socket
  return { socket, calls, writer: new CorkedWriter(socket) }
}

const bytes = (...texts: string[]) => texts.map((text) => Buffer.from(text))

const turnsEnd = () => new Promise((resolve) => setImmediate(resolve))
