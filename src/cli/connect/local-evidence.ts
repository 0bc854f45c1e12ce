import type { ClientSettings } from '../../client/settings.ts'
import type { Address } from '../../host/net.ts'
import { addressText } from '../../wire/address.ts'
import { isKafkaScript } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'

/** Lets a client look at the local processes, if these addresses may lead to them. */
export function offerLocalEvidence(
  machine: Machine,
  home: string | undefined,
  { bootstrap, isLocal }: { readonly bootstrap: readonly Address[]; readonly isLocal: boolean },
): Pick<ClientSettings, 'findLostMajority' | 'findLocalCluster' | 'readLocalEvidence'> {
  const addresses = bootstrap.map(addressText)
  const isLoopback = addresses.some((text) => /^(localhost:|127\.|\[::1\])/i.test(text))
  if (isKafkaScript(machine) || !(isLocal || isLoopback)) return {}
  const client = { machine, root: home, addresses: isLocal ? null : addresses }
  const load = () => import('../local/client-evidence.ts')
  return {
    findLostMajority: async () => (await load()).findLostMajority(client),
    findLocalCluster: async () => (await load()).findLocalCluster(client),
    readLocalEvidence: async () => (await load()).findLocalEvidence(client),
  }
}
