/** Tells whether an address in `controller.quorum.bootstrap.servers` leads to this node alone. */
import { addressesOf, isLoopback, isWildcard } from '../network/listener-addresses.ts'
import type { NodeAddress } from './node-addresses.ts'

/** A controller listener of this node, with its host as in `listeners`. */
export interface ControllerPort extends NodeAddress {
  readonly advertised: NodeAddress
}

export interface OwnListener extends Omit<ControllerPort, 'host'> {
  /** The IP addresses that it's bound to. Empty, `0.0.0.0` or `::` stand for all interfaces. */
  readonly bound: readonly string[]
}

export interface ResolvedServer extends NodeAddress {
  /** Empty if the name doesn't resolve. */
  readonly addresses: readonly string[]
}

export interface Target extends NodeAddress {
  /** `unknown`: the name doesn't resolve, and it may yet turn out to be this node's. */
  readonly owner: 'self' | 'other' | 'unknown'
}

/**
 * Returns the nodes behind a bootstrap server. A name that this node shares with others, such as
 * that of a scaled service, is split into its addresses, in an order that all nodes agree on.
 */
export function findTargets(
  { host, port, addresses }: ResolvedServer,
  listeners: readonly OwnListener[],
  machineAddresses: readonly string[],
): Target[] {
  const isOnMachine = (address: string) => isLoopback(address) || machineAddresses.includes(address)
  const accepts = ({ bound }: OwnListener, address: string) =>
    bound.some((own) =>
      isWildcard(own)
        ? isOnMachine(address) || isWildcard(address)
        : addressesOf(own).includes(address),
    )
  const advertising = listeners.filter(
    ({ advertised }) => advertised.host === host && advertised.port === port,
  )
  // A forwarded port leads here from an address that isn't this machine's.
  if (advertising.length > 0 && addresses.length <= 1) return [{ host, port, owner: 'self' }]
  const candidates = [...advertising, ...listeners.filter((listener) => listener.port === port)]
  if (addresses.length === 0) {
    return [{ host, port, owner: candidates.length > 0 ? 'unknown' : 'other' }]
  }
  const isOwn = (address: string) => candidates.some((listener) => accepts(listener, address))
  if (addresses.every(isOwn)) return [{ host, port, owner: 'self' }]
  if (!addresses.some(isOwn)) return [{ host, port, owner: 'other' }]
  return addresses
    .toSorted()
    .map((address) => ({ host: address, port, owner: isOwn(address) ? 'self' : 'other' }))
}
