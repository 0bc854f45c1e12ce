import { answeringBrokers } from '../../../cluster/brokers.ts'
import { collectTokenWarnings } from '../../../cluster/client-listeners.ts'
import type { Home } from '../../../cluster/home.ts'
import { clusterHost } from '../../../cluster/system-host.ts'
import { shareAddress } from '../../connect/other-cluster.ts'
import type { Finding } from '../../connect/reachability.ts'

/** Which signed tokens the local brokers accept. Their status files tell even if a login fails. */
export function listTokenWarnings(home: Home, bootstrap: string | undefined): Finding[] {
  const brokers = answeringBrokers(clusterHost, home).filter(
    ({ addresses = {} }) =>
      bootstrap === undefined || shareAddress(bootstrap, Object.values(addresses).join(',')),
  )
  return collectTokenWarnings(brokers).map((text) => ({ verdict: 'good', isWarning: true, text }))
}
