/** The order and the limits of TLS handshakes, on a clock of the test. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { type Handshake, Handshakes } from '../../src/host/handshakes.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const newClients = (count: number, begin: (client: number) => void = () => {}) => {
  const failures: string[] = []
  const clients = Array.from(
    { length: count },
    (_, client): Handshake => ({
      begin: () => begin(client),
      fail: (reason) => failures.push(`${client}: ${reason}`),
    }),
  )
  return { clients, failures }
}

test('1500 clients get their handshakes in order, and none is disconnected', () => {
  const handshakes = new Handshakes()
  const begun: number[] = []
  const { clients, failures } = newClients(1500, (client) => begun.push(client))
  for (const each of clients) handshakes.expect(each)
  for (const each of clients) handshakes.enqueue(each)
  vi.advanceTimersByTime(100)
  expect(begun).toHaveLength(250)
  // Each round trip is shorter than the time that a client has.
  while (begun.length < clients.length) {
    const before = begun.length
    vi.advanceTimersByTime(800)
    for (const client of begun.slice(before - 250)) handshakes.remove(clients[client]!)
    vi.advanceTimersByTime(100)
    expect(begun.length).toBeGreaterThan(before)
  }
  expect(begun).toEqual(clients.map((_, client) => client))
  expect(failures).toEqual([])
})

test('other clients are served after every ten new handshakes', () => {
  const handshakes = new Handshakes()
  const events: string[] = []
  const { clients } = newClients(25, (client) => events.push(`${client}`))
  for (const each of clients) handshakes.enqueue(each)
  setImmediate(() => events.push('other client'))
  vi.advanceTimersByTime(1)
  expect(events.indexOf('other client')).toBeLessThan(events.indexOf('20'))
  expect(events).toHaveLength(26)
})

test('a client that does not answer is disconnected for others after a second', () => {
  const handshakes = new Handshakes()
  const begun: number[] = []
  const { clients, failures } = newClients(251, (client) => begun.push(client))
  for (const each of clients) handshakes.expect(each)
  for (const each of clients) handshakes.enqueue(each)
  vi.advanceTimersByTime(100)
  expect(begun).toHaveLength(250)
  vi.advanceTimersByTime(1001)
  expect(begun).toContain(250)
  expect(failures).toEqual(['0: it was the oldest of 250 unfinished handshakes'])
})

test('the oldest of too many silent clients are disconnected, but not within a second', () => {
  const handshakes = new Handshakes()
  const { clients, failures } = newClients(1200)
  for (const each of clients.slice(0, 1100)) handshakes.expect(each)
  expect(failures).toEqual([])
  vi.advanceTimersByTime(1001)
  handshakes.expect(clients[1100]!)
  expect(failures).toHaveLength(101)
  expect(failures[0]).toBe('0: it was the oldest of 1000 clients that had sent nothing')
})

test('a handshake may take 30 s, without the time that its connection waits for a limit', () => {
  const handshakes = new Handshakes()
  const { clients, failures } = newClients(2)
  for (const each of clients) handshakes.expect(each)
  handshakes.remove(clients[1]!)
  vi.advanceTimersByTime(31_000)
  expect(failures).toEqual(['0: it did not finish within 30 s'])
  handshakes.expect(clients[1]!)
  vi.advanceTimersByTime(29_000)
  expect(failures).toHaveLength(1)
  vi.advanceTimersByTime(2000)
  expect(failures).toHaveLength(2)
})
