/** The addresses of a home's brokers, from their properties files and the command line. */

import { orNull } from '../base/or-null.ts'
import { splitCommas } from '../base/split-commas.ts'
import {
  advertisedAddress,
  hostAndPort,
  type ListenerAddress,
  listenerText,
  parseListeners,
} from '../broker/network/listener-addresses.ts'
import { type BrokerProcess, brokerIds, type ClusterHost, statusOf } from './brokers.ts'
import { type Home, socketPath } from './home.ts'
import { keep, type PortHost, settleListeners } from './ports.ts'
import { editFile, readWritten, type Settings, withProperty } from './settings/file.ts'
import {
  type Overrides,
  parseOverrides,
  readKeptOverrides,
  readSettings,
  recordOverrides,
} from './settings/overrides.ts'

/** Empty if the broker will refuse the setting. */
export const listListeners = (settings: Settings, name = 'listeners'): ListenerAddress[] =>
  parsedOrNull(name, settings.get(name)) ?? []

/** host:port of the first listener, as clients reach it. Empty if no listener uses TCP. */
export function addressIn(
  { disk }: Pick<ClusterHost, 'disk'>,
  home: Home,
  id: number,
  overrides?: Overrides,
): string {
  const properties = readSettings({ disk }, home, id, overrides)
  const controllers = splitCommas(properties.get('controller.listener.names') ?? 'CONTROLLER')
  const first = listListeners(properties).find(({ name }) => !controllers.includes(name))
  if (first === undefined) return ''
  return hostAndPort(advertisedAddress(first, listListeners(properties, 'advertised.listeners')))
}

/** Whether `address`, as a client is configured with it, leads to a broker of this home. */
export function isLocalAddress(host: ClusterHost, home: Home, address: string): boolean {
  const ids = brokerIds(host, home)
  if (ids.some((id) => socketPath(home, id) === address)) return true
  const configured = ids.flatMap((id) => {
    const properties = readSettings(host, home, id)
    return ['listeners', 'advertised.listeners'].flatMap((name) => listListeners(properties, name))
  })
  // A running broker may have been started with other listeners.
  const running = statusOf(host, home).flatMap(({ brokerProcess }) =>
    Object.values(brokerProcess?.addresses ?? {}),
  )
  const known = [...configured.map(hostAndPort), ...running].map(normalizeAddress)
  return known.includes(normalizeAddress(address))
}

/** Gives all spellings of an address, such as those of the loopback interface, the same form. */
export const normalizeAddress = (text: string): string =>
  text
    .toLowerCase()
    .replace(/^\w*:\/\//, '')
    .replace(/^(localhost|\[(?:::1?)?\]|0\.0\.0\.0|):/, '127.0.0.1:')

/**
 * Earlier releases chose a port at each start. Writes a fixed port into the properties files of
 * such a home.
 */
export async function settlePorts(
  host: PortHost,
  home: Home,
  id: number,
  onMoved: (message: string) => void,
): Promise<void> {
  const properties = readWritten(host, home, id)
  if (properties.get('jackdaw.port.fallback') !== 'true') return
  const before = listenersIn(properties)
  const after = await settleListeners(host, home, before)
  for (const [index, { port }] of after.entries()) {
    const had = before[index]!.port
    if (port !== had) {
      onMoved(`port ${had} is in use; broker ${id} now listens on port ${port}`)
    }
  }
  const settle = (text: string) =>
    withProperty(text, 'jackdaw.port.fallback', null).replace(
      '# The next free port is taken where this one is not; "jackdaw status" tells which.',
      '# The broker keeps this port. "jackdaw start --port NUMBER" changes it.',
    )
  editFile(host, home, id, (text) => withListeners(settle(text), after))
}

/** Changes the port of a broker's first listener in its properties file, and returns the old one. */
export function movePort(
  host: Pick<PortHost, 'disk'>,
  home: Home,
  id: number,
  port: number,
): number {
  const [first, ...others] = listenersIn(readWritten(host, home, id))
  editFile(host, home, id, (text) => withListeners(text, [{ ...first!, port }, ...others]))
  keep(host, home, port)
  return first!.port
}

/**
 * Fixes the ports that the system has chosen for a temporary broker, in its file or its overrides,
 * because clients will reconnect to them.
 */
export function keepPorts(
  host: Pick<PortHost, 'disk'>,
  home: Home,
  { id, addresses = {} }: Pick<BrokerProcess, 'id' | 'addresses'>,
): void {
  const overrides = readKeptOverrides(home, id)
  if (overrides === undefined) return
  const settings = readSettings(host, home, id, overrides)
  // The status file has the advertised port, which needn't be the listener's.
  const hidden = listListeners(settings, 'advertised.listeners').flatMap(({ name, port }) =>
    port === 0 ? [] : name,
  )
  const listeners = listListeners(settings)
  if (listeners.every(({ port }) => port !== 0)) return
  const kept = listeners.map((listener) => {
    const port = Number(/:(\d+)$/.exec(addresses[listener.name] ?? '')?.[1] ?? 0)
    if (listener.port !== 0 || port === 0 || hidden.includes(listener.name)) return listener
    keep(host, home, port)
    return { ...listener, port }
  })
  if (!replacesListeners(overrides)) editFile(host, home, id, (text) => withListeners(text, kept))
  else recordOverrides(host, home, id, [...overrides, `listeners=${kept.map(listenerText)}`])
}

/** Whether the listeners of the properties files do not count in this start. */
export const replacesListeners = (overrides: readonly string[]): boolean =>
  parseOverrides(overrides).has('listeners')

/**
 * `--override listeners=…` applies to all brokers of a start, but each needs its own ports: the
 * first broker gets the named ones, and the others add their `distance` from it.
 */
export function ownListeners(overrides: readonly string[], distance: number): string[] {
  return overrides.map((each) => {
    const [, name, value] = /^\s*((?:advertised\.)?listeners)\s*=(.*)$/.exec(each) ?? []
    const given = name === undefined ? null : parsedOrNull(name, value)
    if (given === null || distance === 0) return each
    const listeners = given.map((listener) => ({
      ...listener,
      port: listener.port === 0 ? 0 : listener.port + distance,
    }))
    return `${name}=${listeners.map(listenerText).join(',')}`
  })
}

/**
 * How far the ports of the broker at `index` are from those of the first. Brokers that `ports`
 * doesn't list follow its last one.
 */
export function findPortDistance(ports: readonly number[] | undefined, index: number): number {
  if (ports === undefined) return index
  const listed = Math.min(index, ports.length - 1)
  return ports[listed]! - ports[0]! + index - listed
}

export const defaultListeners = 'PLAINTEXT://127.0.0.1:9092'

const listenersIn = (settings: Settings): ListenerAddress[] =>
  parseListeners('listeners', splitCommas(settings.get('listeners') ?? defaultListeners))

const withListeners = (text: string, listeners: readonly ListenerAddress[]): string =>
  withProperty(text, 'listeners', listeners.map(listenerText).join(','))

/** Null if the broker will refuse the value. The broker then reports the reason. */
function parsedOrNull(name: string, value: string | undefined): ListenerAddress[] | null {
  return orNull(() => parseListeners(name, splitCommas(value)))
}
