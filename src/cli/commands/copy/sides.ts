/** The two clusters of a copy. The one that the options do not name is the local cluster. */

import { describeCluster } from '../../../client/admin/cluster.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { refused } from '../../../compat/tool-error.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { anonymous } from '../../../operations/copy/access-rules.ts'
import type { Side } from '../../../operations/copy/sides.ts'
import { parseJaas } from '../../../security/jaas.ts'
import { connect, openNamedCluster, tryCluster } from '../../connect/cluster.ts'
import { clusterNamed, type NamedCluster } from '../../connect/settings/named-clusters.ts'
import type { Machine } from '../../run/machine.ts'

export type SideOptions = {
  readonly home?: string
  readonly allowWrites?: boolean
  readonly fromCluster?: string
  readonly fromBootstrapServer?: string
  readonly toCluster?: string
  readonly toBootstrapServer?: string
}

/** How long another cluster may take for its first answer. */
const answerLimitMs = 10_000

/** Null stands for the local cluster. */
export function clustersOf(
  options: SideOptions,
  machine: Machine,
): { from: NamedCluster | null; to: NamedCluster | null } {
  const named = (side: string, name: string | undefined, addresses: string | undefined) => {
    if (name !== undefined && addresses !== undefined) {
      throw refused(`--${side}-cluster cannot be used with --${side}-bootstrap-server`)
    }
    if (name !== undefined) return clusterNamed(name, machine, options)
    return addresses === undefined ? null : { name: addresses, addresses, settings: new Map() }
  }
  const from = named('from', options.fromCluster, options.fromBootstrapServer)
  const to = named('to', options.toCluster, options.toBootstrapServer)
  if (from !== null || to !== null) return { from, to }
  throw refused(
    'no source cluster specified\n' +
      'Pass --from-cluster NAME (see "jackdaw clusters") or --from-bootstrap-server ' +
      'HOST:PORT. To copy from the local cluster, pass --to-cluster NAME.',
  )
}

export async function withSide<T>(
  named: NamedCluster | null,
  { home, machine }: { home: string | undefined; machine: Machine },
  work: (side: Side) => Promise<T>,
): Promise<T> {
  const cluster = await (named === null
    ? openNamedCluster(machine, home === undefined ? {} : { home })
    : openNamed(named, machine))
  try {
    const { clusterId, nodes } = await describeCluster(cluster)
    const name = named?.name ?? 'the local cluster'
    return await work({
      cluster,
      name,
      isLocal: named === null,
      clusterId: clusterId ?? name,
      principal: findPrincipal(named),
      brokerCount: nodes.length,
      connect: selectCluster(named, home),
    })
  } finally {
    cluster.close()
  }
}

/** A certificate or a token is mapped to a principal by rules that only the broker knows. */
function findPrincipal(named: NamedCluster | null): string | null {
  const protocol = named?.settings.get('security.protocol')?.toUpperCase() ?? 'PLAINTEXT'
  if (named === null || protocol === 'PLAINTEXT') return anonymous
  if (protocol === 'SSL') {
    return [...named.settings.keys()].some((name) => name.startsWith('ssl.keystore.'))
      ? null
      : anonymous
  }
  const login = named.settings.get('sasl.jaas.config')
  const options = login === undefined ? null : parseJaas(login).options
  const user = options?.has('tokenauth') ? undefined : options?.get('username')
  return user === undefined ? null : `User:${user}`
}

function selectCluster(named: NamedCluster | null, home: string | undefined): ConnectOptions {
  if (named === null) return home === undefined ? {} : { home }
  return named.name === named.addresses ? { bootstrapServer: named.name } : { cluster: named.name }
}

async function openNamed(named: NamedCluster, machine: Machine): Promise<Cluster> {
  const answer = await tryCluster(named, { machine, limitMs: answerLimitMs })
  if (!answer.ok) throw refused(`${named.name} is unreachable: ${answer.error.message}`)
  return connect(named, machine)
}
