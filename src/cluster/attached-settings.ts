/** Checks the ports and settings of an attached cluster, and explains those that it can't obey. */
import { joinWords, plural } from '../base/format.ts'
import { describeTakenPort, moveLocalClusterAdvice } from '../broker/network/port-taken.ts'
import { protocolOf } from '../broker/network/security-protocols.ts'
import { findPortDistance, listListeners, replacesListeners } from './addresses.ts'
import { brokerIdMax, brokersMax, ClusterError } from './brokers.ts'
import { isPort, portMax } from './ports.ts'
import { parseOverrides } from './settings/overrides.ts'

export interface AttachedSettings {
  /** The configurations of the brokers, as name=value. */
  readonly overrides: readonly string[]
  /** One port for each broker, or only the first one, which the others follow. By default, free ones. */
  readonly ports?: readonly number[] | undefined
  readonly registryPort?: number | undefined
  /** False: no schema registry. */
  readonly registry?: boolean | undefined
}

const otherPortAdvice = 'choose another port'

/** Undefined for 0 and for no value, which both ask for a free port. */
export function parseFixedPort(
  option: string,
  given: string | number | undefined,
): number | undefined {
  const text = String(given ?? 0)
  if (/^\d+$/.test(text) && Number(text) <= portMax) return Number(text) || undefined
  throw new ClusterError(`${option} must be a number from 0 to ${portMax}, not "${text}"`)
}

/** The value of `--port`: one port, or a list with one for each broker. */
export function parseFixedPorts(given: string | undefined): number[] | undefined {
  if (!given?.includes(',')) {
    const port = parseFixedPort('--port', given)
    return port === undefined ? undefined : [port]
  }
  const entries = given.split(',').map((entry) => entry.trim())
  if (!entries.every((entry) => /^\d+$/.test(entry) && isPort(Number(entry)))) {
    throw new ClusterError(`--port must list numbers from 1 to ${portMax}, not "${given}"`)
  }
  if (entries.length > brokersMax) {
    throw new ClusterError(
      `--port lists ${entries.length} ports, but a cluster can have at most ${brokersMax} brokers`,
    )
  }
  return entries.map(Number)
}

/** In a temporary cluster, `node.id` is the ID of the first broker. */
export function parseFirstBrokerId(overrides: readonly string[], brokers: number): number {
  const text = findOverride(overrides, 'node.id') ?? '1'
  const highest = brokerIdMax - (brokers - 1)
  if (/^\+?\d+$/.test(text) && Number(text) <= highest) return Number(text)
  throw new ClusterError(`node.id must be a number from 0 to ${highest}, not "${text}"`)
}

/** Each broker has its own ID in its properties file. */
export const withoutNodeId = (overrides: readonly string[]): string[] =>
  overrides.filter((text) => !parseOverrides([text]).has('node.id'))

export function checkPorts(
  { overrides, ports, registryPort, registry }: AttachedSettings,
  ids: readonly number[],
): void {
  if (registryPort !== undefined && registry === false) {
    throw new ClusterError("--registry-port can't be used with --no-registry")
  }
  if (ports === undefined) return
  if (ports.length > 1 && ports.length !== ids.length) {
    throw new ClusterError(
      `--port lists ${ports.length} ports, but the cluster has ${plural(ids.length, 'broker')}: list one for each broker`,
    )
  }
  const first = ports[0]!
  const all = ids.map((_, index) => first + findPortDistance(ports, index))
  if (!all.every(isPort)) {
    throw new ClusterError(
      `${ids.length} brokers need ports ${first} to ${all.at(-1)}, but the highest is ${portMax}`,
    )
  }
  for (const [index, port] of all.entries()) {
    const twin = all.indexOf(port, index + 1)
    if (twin < 0 && port !== registryPort) continue
    const other = twin < 0 ? 'the schema registry' : `broker ${ids[twin]}`
    throw new ClusterError(
      `broker ${ids[index]} and ${other} can't both have port ${port}: ${otherPortAdvice}`,
    )
  }
  const listeners = findOverride(overrides, 'listeners')
  if (listeners !== undefined && !listPorts(listeners).includes(first)) {
    throw new ClusterError(
      `the listeners setting doesn't include port ${first}: remove the setting or the port`,
    )
  }
  checkMovedPorts(overrides, ports, ids)
}

/** A port that moved to 0 would silently become a free one. */
function checkMovedPorts(
  overrides: readonly string[],
  ports: readonly number[],
  ids: readonly number[],
): void {
  for (const name of ['listeners', 'advertised.listeners']) {
    for (const port of listPorts(findOverride(overrides, name) ?? '').filter(isPort)) {
      for (const [index, id] of ids.entries()) {
        const moved = port + findPortDistance(ports, index)
        if (isPort(moved)) continue
        throw new ClusterError(
          `port ${port} in ${name} would become ${moved} for broker ${id}, but ports range from 1 to ${portMax}`,
        )
      }
    }
  }
}

/** The warnings about settings that a broker accepts, but that miss their aim in a new home. */
export function listIneffectiveSettings(
  { overrides, ports }: AttachedSettings,
  ids: readonly number[],
): string[] {
  const warnings: string[] = []
  const id = findOverride(overrides, 'broker.id')
  if (id !== undefined && Number(id) !== ids[0]) {
    warnings.push(`broker.id=${id} is ignored: use node.id to set the first broker's ID`)
  }
  const [advertised] = listPorts(findOverride(overrides, 'advertised.listeners') ?? '')
  if (advertised && ports === undefined && !replacesListeners(overrides)) {
    warnings.push(
      `advertised.listeners sends clients to port ${advertised}, where this cluster doesn't listen; ` +
        `replace it with "--port ${advertised}", or with a test library's port option`,
    )
  }
  return warnings
}

/** The warning for a secured cluster with fixed ports, which belong to its first listeners. */
export function describeOpenPorts(
  properties: ReadonlyMap<string, string>,
  ports: readonly number[],
): string[] {
  const listeners = listListeners(properties)
  const protocolMap = properties.get('listener.security.protocol.map') ?? ''
  if (protocolOf(listeners[0]!.name, listeners, protocolMap).endsWith('SSL')) return []
  const subject =
    ports.length === 1 ? `port ${ports[0]} has` : `ports ${joinWords(ports.map(String))} have`
  return [
    `${subject} no TLS, because the secure option adds listeners on other ports. ` +
      'For TLS on a fixed port, set "listeners" and a key store instead',
  ]
}

/** Rewords a broker's reason that assumes a lasting home. Returns any other error as it is. */
export function explainTemporaryFailure(error: unknown): unknown {
  if (!(error instanceof ClusterError)) return error
  const message = error.message.replaceAll(moveLocalClusterAdvice, otherPortAdvice)
  return message === error.message ? error : new ClusterError(message, { cause: error })
}

/** Why the schema registry isn't running. Null if the overrides give it no fixed port. */
export async function explainMissingRegistry(
  overrides: readonly string[],
  describeClash: (port: number) => Promise<string | null>,
): Promise<string | null> {
  const port = Number(findOverride(overrides, 'jackdaw.registry.port'))
  if (!isPort(port)) return null
  const clash = await describeClash(port)
  if (clash !== null) return clash
  const holder = (await import('../host/ports.ts')).portHolder(port)
  return holder === null
    ? `the schema registry can't listen on port ${port}: ${otherPortAdvice}`
    : `the schema registry's ${describeTakenPort(port, holder)}, or ${otherPortAdvice}`
}

const findOverride = (overrides: readonly string[], name: string): string | undefined =>
  parseOverrides(overrides).get(name)

const listPorts = (listeners: string): number[] =>
  listeners.split(',').map((listener) => Number(/:(\d+)\s*$/.exec(listener)?.[1]))
