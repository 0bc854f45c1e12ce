/** When new connections are accepted, wait or are closed, on a clock of the test. */
import { describe, expect, test } from 'vitest'
import {
  type Arrival,
  ConnectionLimit,
  type Limit,
  type Limits,
  unlimited,
} from '../../src/broker/network/connection-limit.ts'

interface Given {
  broker?: Partial<Limit>
  listener?: Partial<Limit>
  address?: Partial<Limit>
  /** Lets timers fire this much too early. */
  earlyMs?: number
}

class World {
  now = 0
  readonly #timers: { at: number; run: () => void }[] = []
  readonly #open: (() => void)[] = []
  readonly limit: ConnectionLimit
  readonly log: string[] = []

  constructor({ broker, listener, address, earlyMs = 0 }: Given) {
    const limits: Limits = {
      broker: { ...unlimited, ...broker },
      windows: { samples: 11, sampleMs: 1000 },
      ofListener: (name) => (name === 'LIMITED' ? { ...unlimited, ...listener } : unlimited),
      ofAddress: (host) => (host === '10.0.0.1' ? { ...unlimited, ...address } : unlimited),
    }
    const clock = {
      monotonic: () => this.now,
      schedule: (delayMs: number, run: () => void) => {
        this.#timers.push({ at: this.now + delayMs - earlyMs, run })
        return () => {}
      },
    }
    this.limit = new ConnectionLimit({ clock, limits: () => limits })
  }

  arrive(name: string, arrival: Partial<Arrival> = {}): () => void {
    const full = { listener: 'LIMITED', host: '10.0.0.1', isProtected: false, ...arrival }
    const at = () => `${this.now} ${name}`
    return this.limit.arrive(full, {
      admit: () => {
        this.log.push(`${at()} is accepted`)
        const connection = {
          lastActiveAt: this.now,
          destroy: () => this.log.push(`${at()} is disconnected`),
        }
        this.limit.add(connection, full)
        this.#open.push(() => this.limit.remove(connection))
      },
      wait: (reached) => this.log.push(`${at()} waits for ${reached}`),
      refuse: (reached, afterMs) => this.log.push(`${at()} is closed in ${afterMs} ms: ${reached}`),
    })
  }

  /** Ends the connection that was accepted first. */
  end(): void {
    this.#open.shift()!()
  }

  run(until: number): void {
    for (;;) {
      const next = this.#timers.sort((a, b) => a.at - b.at)[0]
      if (next === undefined || next.at > until) break
      this.#timers.shift()
      this.now = next.at
      next.run()
    }
    this.now = until
  }
}

test('a listener with too many connections makes its next one wait, and no other listener', () => {
  const world = new World({ listener: { connections: 1 } })
  world.arrive('a')
  world.arrive('b')
  world.arrive('c', { listener: 'OTHER' })
  world.end()
  expect(world.log).toEqual([
    '0 a is accepted',
    '0 b waits for max.connections',
    '0 c is accepted',
    '0 b is accepted',
  ])
})

describe('an address with too many', () => {
  test('connections is refused until one ends', () => {
    const world = new World({ address: { connections: 1 } })
    world.arrive('a')
    world.arrive('b')
    world.arrive('other', { host: '10.0.0.2' })
    world.end()
    world.arrive('c')
    expect(world.log).toEqual([
      '0 a is accepted',
      '0 b is closed in 0 ms: max.connections.per.ip',
      '0 other is accepted',
      '0 c is accepted',
    ])
  })

  test('new connections per second is refused, and its refused ones do not count', () => {
    const world = new World({ address: { perSecond: 0.2 }, broker: { perSecond: 0.3 } })
    for (const name of ['a', 'b', 'c', 'd', 'e']) world.arrive(name)
    world.arrive('other', { host: '10.0.0.2' })
    expect(world.log).toEqual([
      '0 a is accepted',
      '0 b is accepted',
      // Three connections in a window of 10 s are 0.3 a second. The limit is 0.2.
      '0 c is closed in 1000 ms: connection_creation_rate',
      '0 d is closed in 1000 ms: connection_creation_rate',
      '0 e is closed in 1000 ms: connection_creation_rate',
      '0 other is accepted',
    ])
  })

  test('new connections per second stays open for half a second, however short its throttle time', () => {
    const world = new World({ address: { perSecond: 10 } })
    for (let count = 0; count <= 100; count++) world.arrive('a')
    expect(world.log.at(-1)).toBe('0 a is closed in 500 ms: connection_creation_rate')
  })
})

test('a broker that connects above max.connections takes the place of the client idle longest', () => {
  const world = new World({ broker: { connections: 2 } })
  world.arrive('a')
  world.run(1)
  world.arrive('b')
  world.arrive('broker', { listener: 'BROKERS', isProtected: true })
  expect(world.log).toEqual([
    '0 a is accepted',
    '1 b is accepted',
    '1 broker is accepted',
    '1 a is disconnected',
  ])
})

test('connections above the rate of the broker wait one after the other, those of brokers do not', () => {
  const world = new World({ broker: { perSecond: 0.2 } })
  for (const name of ['a', 'b', 'c', 'd']) world.arrive(name)
  world.arrive('broker', { isProtected: true, listener: 'INTERNAL' })
  world.run(5000)
  expect(world.log).toEqual([
    '0 a is accepted',
    '0 b is accepted',
    '0 c waits for max.connection.creation.rate',
    '0 d waits for max.connection.creation.rate',
    '0 broker is accepted',
    '1000 c is accepted',
    // A connection waits at most as long as one sample.
    '2000 d is accepted',
  ])
})

test('a connection is accepted after its wait, also if the timer fires a moment early', () => {
  const world = new World({ broker: { perSecond: 0.2 }, earlyMs: 0.5 })
  for (const name of ['a', 'b', 'c']) world.arrive(name)
  world.run(5000)
  expect(world.log.at(-1)).toBe('999.5 c is accepted')
})

test('a client that disconnects while it waits gives its place to the next one', () => {
  const world = new World({ broker: { connections: 1 } })
  world.arrive('a')
  const leave = world.arrive('b')
  world.arrive('c')
  leave()
  world.end()
  expect(world.log.at(-1)).toBe('0 c is accepted')
  expect(world.limit.waitingCount).toBe(0)
})
