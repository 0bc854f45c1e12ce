/** What the files and processes of the local cluster tell a client that may be using it. */
import type { LocalEvidence } from '../../client/local-evidence.ts'
import type { QuorumOutage } from '../../client/quorum-outage.ts'
import { normalizeAddress } from '../../cluster/addresses.ts'
import { type BrokerStatus, brokerIds, statusOf } from '../../cluster/brokers.ts'
import { findHome } from '../../cluster/home.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import type { Machine } from '../run/machine.ts'
import { judgeProcesses } from './absent-brokers.ts'
import { findHomeOption } from './local-command.ts'

interface Client {
  readonly machine: Machine
  /** The value of --home. */
  readonly root: string | undefined
  /** Null if the client has got its addresses from that home. */
  readonly addresses: readonly string[] | null
}

/** Empty unless the client uses the local cluster, and that has at least `countMin` brokers. */
function listBrokers({ machine, root, addresses }: Client, countMin: number): BrokerStatus[] {
  try {
    const home = findHome(root, machine.env)
    if (brokerIds(clusterHost, home).length < countMin) return []
    const brokers = statusOf(clusterHost, home)
    const own = brokers
      .flatMap(({ brokerProcess }) => Object.values(brokerProcess?.addresses ?? {}))
      .map(normalizeAddress)
    const isMeant = addresses?.some((address) => own.includes(normalizeAddress(address))) ?? true
    return isMeant ? brokers : []
  } catch {
    // A home that is unusable, or is being deleted, proves nothing and must not fail the client.
    return []
  }
}

export function findLostMajority(client: Client): QuorumOutage | null {
  const { machine, root } = client
  const brokers = listBrokers(client, 2)
  if (brokers.length === 0) return null
  return judgeProcesses({ machine, home: findHome(root, machine.env) }, brokers)
}

export async function findLocalEvidence(client: Client): Promise<LocalEvidence | null> {
  const { machine, root } = client
  const brokers = listBrokers(client, 1)
  if (brokers.length === 0) return null
  const { readLocalEvidence } = await import('../../inspect/findings/read-local.ts')
  const home = findHome(root, machine.env)
  return readLocalEvidence({ host: clusterHost, home }, brokers, findHomeOption({ home, machine }))
}

export function findLocalCluster(client: Client): { hasAuthorizer: boolean } | null {
  const brokers = listBrokers(client, 1)
  if (brokers.length === 0) return null
  return { hasAuthorizer: brokers.some(({ brokerProcess }) => brokerProcess?.authorizer) }
}
