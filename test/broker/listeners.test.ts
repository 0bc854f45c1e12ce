/** The addresses that a broker listens on, at its start and after a change of `listeners`. */
import net from 'node:net'
import { networkInterfaces } from 'node:os'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { ResponseBudget } from '../../src/base/reusable-buffers.ts'
import type { Broker } from '../../src/broker/broker.ts'
import { Listeners } from '../../src/broker/network/listeners.ts'
import { ClientTimeline } from '../../src/broker/timeline/timeline.ts'
import { systemClock } from '../../src/host/clock.ts'
import { systemDisk } from '../../src/host/disk.ts'
import { type Net, systemNet } from '../../src/host/net.ts'
import { systemRandom } from '../../src/host/random.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { BrokerConfigs } from '../../src/protocol/configs/effective.ts'
import { issue } from '../support/certificates.ts'
import { freePorts } from '../support/ports.ts'
import { type LogLine, rememberingLogger } from '../support/remembering-logger.ts'

const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === '::1'),
)

let settings: Map<string, string>
let opened: Listeners[]
let port: number
beforeEach(async () => {
  settings = new Map([['controller.listener.names', 'CONTROLLER']])
  opened = []
  port = (await freePorts(1))[0]!
})
afterEach(() => Promise.all(opened.map((each) => each.close())))

async function listen(
  listeners: string,
  {
    net = systemNet,
    hasMetadata = false,
    isStarting = hasMetadata,
  }: { net?: Net; hasMetadata?: boolean; isStarting?: boolean } = {},
): Promise<{ listeners: Listeners; lines: LogLine[] }> {
  settings.set('listeners', listeners)
  const logger = rememberingLogger()
  const configs = () => new BrokerConfigs({ fixed: settings })
  const get = (name: string) => configs().get(name as never)
  const broker = {
    id: 1,
    clock: systemClock,
    logger,
    settings: {
      get,
      get broker() {
        return configs()
      },
    },
    image: emptyImage(),
    responseBudget: new ResponseBudget(),
    timeline: new ClientTimeline(systemClock),
    quotas: { windows: { samples: 11, sampleMs: 1000 } },
  } as unknown as Broker
  const ready = Promise.resolve()
  const host = { clock: systemClock, random: systemRandom, net, disk: systemDisk }
  const options = { ...host, broker, properties: settings, ready, quorumReady: ready }
  const made = new Listeners(options)
  await made.bind({ hasMetadata })
  opened.push(made)
  if (!isStarting) await made.open()
  return { listeners: made, lines: logger.lines }
}

/** Whether a port that this test has chosen accepts a connection. */
const answers = (host: string, at = port): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = net.connect({ host, port: at })
    socket.once('error', () => resolve(false))
    socket.once('connect', () => {
      socket.destroy()
      resolve(true)
    })
  })

test.skipIf(!hasIpv6).each([
  { host: '127.0.0.1', reached: { '127.0.0.1': true, '::1': true }, advertised: '127.0.0.1' },
  { host: 'localhost', reached: { '127.0.0.1': true, '::1': true }, advertised: 'localhost' },
  { host: '0.0.0.0', reached: { '127.0.0.1': true, '::1': true }, advertised: 'localhost' },
  { host: '', reached: { '127.0.0.1': true, '::1': true }, advertised: 'localhost' },
  { host: '[::1]', reached: { '127.0.0.1': false, '::1': true }, advertised: '::1' },
])('a listener on "$host" is reached as $reached and advertised as $advertised', async (row) => {
  const { listeners } = await listen(`PLAINTEXT://${row.host}:${port}`)
  for (const [host, isReached] of Object.entries(row.reached)) {
    expect(await answers(host), host).toBe(isReached)
  }
  expect(listeners.endpoints()).toEqual([
    { name: 'PLAINTEXT', host: row.advertised, port, securityProtocol: 0 },
  ])
})

test('a broker on a machine without IPv6 listens on 127.0.0.1 only, without a warning', async () => {
  const missing = Object.assign(new Error('address not available'), { code: 'EADDRNOTAVAIL' })
  const ipv4Only: Net = {
    ...systemNet,
    listen: (address, accept) =>
      'host' in address && address.host.includes(':')
        ? Promise.reject(missing)
        : systemNet.listen(address, accept),
  }
  const { lines } = await listen(`PLAINTEXT://localhost:${port}`, { net: ipv4Only })
  expect(await answers('127.0.0.1')).toBe(true)
  expect(lines).toEqual([])
})

test('a broker opens no port before all its listeners have their certificates', async () => {
  const ports: unknown[] = []
  const watched: Net = {
    ...systemNet,
    listen: (address, accept) => {
      ports.push(address)
      return systemNet.listen(address, accept)
    },
  }
  const opening = listen(`PLAINTEXT://127.0.0.1:${port},SSL://127.0.0.1:0`, { net: watched })
  await expect(opening).rejects.toThrow('there is no certificate')
  expect(ports).toEqual([])
})

test.skipIf(!hasIpv6)('two listeners may share a port on 127.0.0.1 and ::1', async () => {
  const { listeners } = await listen(`A://127.0.0.1:${port},B://[::1]:${port}`)
  expect(listeners.endpoints().map(({ name, host }) => `${name} ${host}`)).toEqual([
    'A 127.0.0.1',
    'B ::1',
  ])
})

test('clients cannot connect to a fixed port before the broker is ready', async () => {
  const { listeners } = await listen(`PLAINTEXT://127.0.0.1:${port}`, { isStarting: true })
  expect(await answers('127.0.0.1')).toBe(false)
  expect(listeners.endpoints()).toMatchObject([{ port }])
  await listeners.open()
  expect(await answers('127.0.0.1')).toBe(true)
})

test('a controller can be reached while its broker starts', async () => {
  await listen(`CONTROLLER://127.0.0.1:${port}`, { isStarting: true })
  expect(await answers('127.0.0.1')).toBe(true)
})

test('a broker whose port is taken names the process that has it', async () => {
  await listen(`PLAINTEXT://127.0.0.1:${port}`)
  await expect(listen(`PLAINTEXT://127.0.0.1:${port}`)).rejects.toThrow(
    new RegExp(
      `^port ${port} is in use by process ${process.pid} \\(.+\\): stop that process, or set`,
    ),
  )
})

test('a change of listeners opens new ones, closes removed ones, and keeps the others', async () => {
  const [second = 0, third = 0] = await freePorts(2)
  const { listeners, lines } = await listen(`A://127.0.0.1:${port},B://127.0.0.1:${second}`)
  expect(await listeners.reconfigure()).toBe(false)
  settings.set('listeners', `A://127.0.0.1:${port},C://127.0.0.1:${third}`)
  expect(await listeners.reconfigure()).toBe(true)
  expect([await answers('127.0.0.1'), await answers('127.0.0.1', third)]).toEqual([true, true])
  expect(await answers('127.0.0.1', second)).toBe(false)
  expect(listeners.endpoints().map(({ name }) => name)).toEqual(['A', 'C'])
  expect(lines).toEqual([])
})

test('a listener whose new port is taken stays on the old one, and an error is logged', async () => {
  const [taken] = await freePorts(1)
  await listen(`OTHER://127.0.0.1:${taken}`)
  const { listeners, lines } = await listen(`A://127.0.0.1:${port}`)
  settings.set('listeners', `A://127.0.0.1:${taken},B://127.0.0.1:${taken}`)
  expect(await listeners.reconfigure()).toBe(false)
  expect(listeners.endpoints()).toMatchObject([{ name: 'A', port }])
  const failure = { level: 'error', message: 'cannot change the listeners' }
  expect(lines).toMatchObject([failure, failure])
  expect(await answers('127.0.0.1')).toBe(true)
})

test.each([
  {
    what: 'another security protocol',
    dynamic: { 'listener.security.protocol.map': 'A:SSL' },
    says: 'Security protocol cannot be updated for existing listener ListenerName(A)',
  },
  {
    what: 'a setting that is only read when the listener opens',
    dynamic: { 'listener.name.a.ssl.client.auth': 'required' },
    says: 'Configs cannot be updated dynamically for existing listener ListenerName(A), restart broker or create a new listener for update',
  },
  {
    what: 'listeners without a security protocol',
    dynamic: { listeners: 'A://:1,B://:2', 'listener.security.protocol.map': 'A:SSL' },
    says: 'listener.security.protocol.map: there is no entry for the listener B',
  },
  { what: 'a limit', dynamic: { 'listener.name.a.max.connections': '5' }, says: null },
  {
    what: 'settings of a listener that it does not have yet',
    dynamic: { 'listener.name.b.ssl.client.auth': 'required' },
    says: null,
  },
])('a running listener is offered $what', async ({ dynamic, says }) => {
  const { listeners } = await listen(`A://127.0.0.1:${port}`)
  const broker = new Map(Object.entries(dynamic as Record<string, string>))
  expect(await listeners.configsFault(new BrokerConfigs({ fixed: settings, broker }))).toBe(says)
})

test('a listener whose protocol has changed since the start is opened again', async () => {
  const { listeners, lines } = await listen(`A://127.0.0.1:${port}`)
  settings.set('listener.security.protocol.map', 'A:SASL_PLAINTEXT')
  settings.set('sasl.enabled.mechanisms', 'SCRAM-SHA-256')
  expect(await listeners.reconfigure()).toBe(true)
  expect(listeners.endpoints()).toMatchObject([{ name: 'A', port, securityProtocol: 2 }])
  expect(await listeners.reconfigure()).toBe(false)
  const broker = new Map([['sasl.enabled.mechanisms', 'SCRAM-SHA-512']])
  expect(await listeners.configsFault(new BrokerConfigs({ fixed: settings, broker }))).toMatch(
    /^Configs cannot be updated dynamically for existing listener/,
  )
  expect(lines).toEqual([])
})

test('an address has the limit of its name, as soon as the limit is set', async () => {
  const { listeners, lines } = await listen(`PLAINTEXT://127.0.0.1:${port}`)
  settings.set('max.connections.per.ip.overrides', 'localhost:1')
  await listeners.limitsChanged()
  const first = net.connect({ host: '127.0.0.1', port })
  await new Promise((resolve) => first.once('connect', resolve))
  const second = net.connect({ host: '127.0.0.1', port })
  await new Promise((resolve) => second.once('close', resolve))
  expect(lines).toMatchObject([
    { level: 'info', message: 'connection refused: max.connections.per.ip is reached' },
  ])
  first.destroy()
})

test('the listener for brokers is exempt from max.connections once a second one is added', async () => {
  settings.set('max.connections', '1')
  const { listeners } = await listen(`PLAINTEXT://127.0.0.1:${port}`)
  settings.set('listeners', `PLAINTEXT://127.0.0.1:${port},B://127.0.0.1:0`)
  await listeners.reconfigure()
  const other = listeners.endpoints().find(({ name }) => name === 'B')!
  const client = net.connect({ host: '127.0.0.1', port: other.port })
  await new Promise((resolve) => client.once('connect', resolve))
  const broker = net.connect({ host: '127.0.0.1', port })
  await new Promise((resolve) => client.once('close', resolve))
  expect(broker.destroyed).toBe(false)
  broker.destroy()
})

describe('a secured listener without its key store', () => {
  const listeners = () => {
    settings.set('listener.security.protocol.map', 'SECURE:SSL')
    settings.set('listener.name.secure.ssl.keystore.type', 'PEM')
    settings.set('listener.name.secure.ssl.keystore.location', '/nonexistent/old.pem')
    return `SECURE://127.0.0.1:${port}`
  }

  test('stops the first start of a broker', async () => {
    await expect(listen(listeners())).rejects.toThrow('/nonexistent/old.pem')
  })

  test('opens when the metadata names another one', async () => {
    const { listeners: made } = await listen(listeners(), { hasMetadata: true })
    expect(await answers('127.0.0.1')).toBe(false)
    const { key, certificate } = issue('broker', issue('root', null, { isAuthority: true }))
    settings.delete('listener.name.secure.ssl.keystore.location')
    settings.set('listener.name.secure.ssl.keystore.key', key)
    settings.set('listener.name.secure.ssl.keystore.certificate.chain', certificate)
    expect(await made.reconfigure()).toBe(true)
    await made.open()
    expect(await answers('127.0.0.1')).toBe(true)
  })

  test('stops the start if the metadata does not help', async () => {
    const { listeners: made } = await listen(listeners(), { hasMetadata: true })
    await made.reconfigure()
    await expect(made.open()).rejects.toThrow('/nonexistent/old.pem')
  })
})
