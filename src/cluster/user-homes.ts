/** Finds the user's other clusters on this machine, and the one that listens on an address. */

import { orNull } from '../base/or-null.ts'
import { isWildcard } from '../broker/network/listener-addresses.ts'
import { isSameFile } from '../host/files.ts'
import { findHostName, ownAddresses } from '../host/machine-facts.ts'
import type { Address } from '../host/net.ts'
import { listTemporaryFolders } from '../host/private-folder.ts'
import { listListeners } from './addresses.ts'
import { type BrokerProcess, type ClusterHost, statusOf } from './brokers.ts'
import { type Environment, findHome, type Home, temporaryPrefix } from './home.ts'
import { knownRoots } from './ports.ts'
import { listNotedBrokers } from './previous-brokers.ts'
import { findOverrides, readSettings } from './settings/overrides.ts'

/**
 * The first result that isn't null. The selected home comes first, and usually ends the search. A
 * damaged or vanishing directory of one cluster must not fail a command for another.
 */
export function searchHomes<T>(
  host: ClusterHost,
  { selected, env }: { readonly selected: Home; readonly env: Environment },
  examine: (home: Home) => T | null,
): T | null {
  const listers = [
    () => [selected.root],
    () => knownRoots(host, selected),
    // A copy that runs on its original's ports has none of its own.
    () => listNotedBrokers(selected).flatMap(({ directories }) => directories?.[1]?.path ?? []),
    () => listTemporaryFolders(temporaryPrefix),
  ]
  const seen = new Set<string>()
  for (const list of listers) {
    for (const root of orNull(list) ?? []) {
      if (seen.has(root)) continue
      seen.add(root)
      const home = root === selected.root ? selected : findHome(root, env)
      const found = orNull(() => examine(home))
      if (found !== null) return found
    }
  }
  return null
}

/** The broker of this home that has one of these addresses, on any of its listeners. */
export function findListeningBroker(
  host: ClusterHost,
  home: Home,
  addresses: readonly Address[],
): BrokerProcess | null {
  const listensOn = (broker: BrokerProcess) => {
    const settings = readSettings(host, home, broker.id, findOverrides(host, home, broker.id))
    const advertised = [broker.address, ...Object.values(broker.addresses ?? {})].map(splitAddress)
    const listeners = [...advertised, ...listListeners(settings)]
    return addresses.some((address) =>
      'path' in address
        ? isSameFile(address.path, broker.socket)
        : listeners.some(({ host, port }) => port === address.port && leadsTo(address.host, host)),
    )
  }
  const running = statusOf(host, home).flatMap(({ brokerProcess }) => brokerProcess ?? [])
  return running.find(listensOn) ?? null
}

export function splitAddress(text: string): { host: string; port: number } {
  const colon = text.lastIndexOf(':')
  return { host: text.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(text.slice(colon + 1)) }
}

const localhostAddresses = ['127.0.0.1', '::1']

/** Two clusters can have the same port on different addresses, such as 127.0.0.1 and 127.0.0.2. */
function leadsTo(given: string, listening: string): boolean {
  const resolve = (name: string) =>
    name === 'localhost' || isWildcard(name) ? localhostAddresses : [name]
  const [wanted, bound] = [given.toLowerCase(), listening.toLowerCase()]
  if (resolve(wanted).some((address) => resolve(bound).includes(address))) return true
  if (!isWildcard(bound)) return false
  const own = [findHostName().toLowerCase(), ...(ownAddresses() ?? [])]
  return /^127(\.\d+){3}$/.test(wanted) || own.includes(wanted)
}
