import type { ClientSettings } from '../../client/settings.ts'
import type { Address } from '../../host/net.ts'
import { addressText } from '../../wire/address.ts'
import { isKafkaScript } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'

/** Lets a client look at the local processes, if these addresses may lead to them. */
export function watchLocalMajority(
  machine: Machine,
  home: string | undefined,
  { bootstrap, isLocal }: { readonly bootstrap: readonly Address[]; readonly isLocal: boolean },
): ClientSettings['findLostMajority'] {
  const addresses = bootstrap.map(addressText)
  const isLoopback = addresses.some((text) => /^(localhost:|127\.|\[::1\])/i.test(text))
  if (isKafkaScript(machine) || !(isLocal || isLoopback)) return undefined
  return async () => {
    const { findLostMajority } = await import('../local/absent-brokers.ts')
    try {
      return findLostMajority(machine, home, isLocal ? null : addresses)
    } catch {
      // A home that is unusable, or is being deleted, proves nothing and must not fail the client.
      return null
    }
  }
}
