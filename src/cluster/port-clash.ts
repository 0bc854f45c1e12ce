/**
 * Finds two parts of one cluster that were given the same port. This only explains a failure,
 * because the system decides which addresses can share a port.
 */
import {
  addressesOf,
  isWildcard,
  type ListenerAddress,
} from '../broker/network/listener-addresses.ts'
import { portInUseText } from '../broker/network/port-taken.ts'
import { listListeners } from './addresses.ts'
import { ClusterError, type ClusterHost } from './brokers.ts'
import type { Home } from './home.ts'
import { registryHost, registryPortIn } from './registry.ts'
import { type OverridesByBroker, readSettings } from './settings/overrides.ts'

interface PortUser extends Pick<ListenerAddress, 'host' | 'port'> {
  readonly description: string
  /** Null for the schema registry. */
  readonly brokerId: number | null
}

/** Replaces a broker's report of a taken port if the cluster needs that port twice. */
export function explainPortClash(
  host: Pick<ClusterHost, 'disk'>,
  home: Home,
  brokers: OverridesByBroker,
  error: unknown,
): unknown {
  if (!(error instanceof ClusterError)) return error
  const isReported = (port: number) => error.message.includes(portInUseText(port))
  const clash = describePortClash(host, home, brokers, isReported)
  return clash === null ? error : new ClusterError(clash, { cause: error })
}

/** Names both users of a port that `isMeant` accepts. Null if no such port has two. */
export function describePortClash(
  host: Pick<ClusterHost, 'disk'>,
  home: Home,
  brokers: OverridesByBroker,
  isMeant: (port: number) => boolean,
): string | null {
  const users = listPortUsers(host, home, brokers).filter(({ port }) => port !== 0 && isMeant(port))
  for (const [index, first] of users.entries()) {
    const second = users.slice(index + 1).find((other) => overlaps(first, other))
    if (second === undefined) continue
    const clash = `${first.description} and ${second.description} can't both have port ${first.port}`
    const areTwoBrokers = second.brokerId !== null && second.brokerId !== first.brokerId
    return areTwoBrokers ? `${clash}\n${spreadAdvice}` : `${clash}: choose another port`
  }
  return null
}

const spreadAdvice =
  'Each further broker adds one to the ports in "listeners", so leave gaps between them. With ' +
  '"jackdaw run" or "jackdaw start --attached", you can instead list a port for each broker in --port.'

function listPortUsers(
  host: Pick<ClusterHost, 'disk'>,
  home: Home,
  brokers: OverridesByBroker,
): PortUser[] {
  const users: PortUser[] = []
  let registry: PortUser | undefined
  for (const [brokerId, overrides] of brokers) {
    const properties = readSettings(host, home, brokerId, overrides)
    for (const { name, ...address } of listListeners(properties)) {
      users.push({ ...address, brokerId, description: `listener ${name} of broker ${brokerId}` })
    }
    registry ??= {
      host: properties.get('jackdaw.registry.host') ?? registryHost,
      port: registryPortIn(properties) ?? 0,
      brokerId: null,
      description: 'the schema registry',
    }
  }
  return registry === undefined ? users : [...users, registry]
}

/** A listener only fails on its first address. 127.0.0.1 and ::1 can therefore share a port. */
function overlaps(one: PortUser, other: PortUser): boolean {
  if (one.port !== other.port) return false
  if (isWildcard(one.host) || isWildcard(other.host)) return true
  const [ofOne, ofOther] = [addressesOf(one.host), addressesOf(other.host)]
  const isOneBroker = one.brokerId === other.brokerId
  return isOneBroker
    ? ofOne[0] === ofOther[0]
    : ofOne.includes(ofOther[0]!) || ofOther.includes(ofOne[0]!)
}
