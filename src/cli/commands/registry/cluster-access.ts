/** Connects the built-in registry to the local cluster over TCP, as its callers would connect. */

import type { Cluster } from '../../../client/cluster.ts'
import { answeringBrokers } from '../../../cluster/brokers.ts'
import {
  allowsAnonymous,
  type ClientListener,
  listClientListeners,
} from '../../../cluster/client-listeners.ts'
import { authorityPath } from '../../../cluster/home.ts'
import { findOwnerToken, type RunningRegistry } from '../../../cluster/registry.ts'
import { securedAddresses } from '../../../cluster/secure.ts'
import type { ClusterAccess, RegistryLogin } from '../../../registry/server/callers.ts'
import { connect } from '../../connect/cluster.ts'
import { formatJaasConfig, javaSettings } from '../../local/client-settings.ts'
import type { Context } from '../../run/context.ts'
import { silent } from '../../run/machine.ts'

/** Both the caller and the registry wait for this connection. */
const loginTimeoutMs = '5000'
/** How long to cache the listeners. Looking them up reads a file for each broker. */
const listenersCacheMs = 1000
const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

type Route = {
  readonly addresses: readonly string[]
  readonly settings: readonly (readonly [string, string])[]
}

export function createClusterAccess(
  { machine, host, home }: Context,
  { host: registryHost, port }: RunningRegistry,
): ClusterAccess {
  let listeners: readonly ClientListener[] | null = null
  /** One for each name, because the brokers' listeners of that name have the same passwords. */
  let distinctListeners: readonly ClientListener[] = []
  let listedAt = Number.NEGATIVE_INFINITY
  const findListeners = () => {
    if (host.clock.monotonic() - listedAt < listenersCacheMs) return listeners
    listedAt = host.clock.monotonic()
    const brokers = answeringBrokers(host, home)
    // While every broker is down or paused, the last known listeners still apply.
    if (brokers.length === 0) return listeners
    listeners = listClientListeners(brokers)
    const merge = (key: 'addresses' | 'authenticating') =>
      Object.assign({}, ...brokers.toReversed().map((broker) => broker[key]))
    distinctListeners = listClientListeners([
      { addresses: merge('addresses'), authenticating: merge('authenticating') },
    ])
    return listeners
  }
  const isOpen = () => {
    const known = findListeners()
    return known !== null && allowsAnonymous(known, registryHost)
  }

  function listRoutes(login: RegistryLogin | null): Route[] {
    const known = findListeners() ?? []
    const withPassword = login === null ? [] : listSaslRoutes(distinctListeners, login)
    const secured = securedAddresses(host, home)
    if (login !== null && secured.length > 0) {
      const authority = authorityPath(home)
      const settings = javaSettings({ ...login, addresses: secured, authority })
      return [{ addresses: secured, settings }, ...withPassword]
    }
    if (!isOpen()) return withPassword
    // Clients often send the credentials of another cluster to one that needs none.
    const open = known.filter(({ authentication }) => authentication === null)
    return [{ addresses: open.map(({ address }) => address), settings: [] }]
  }

  function connectOver(route: Route): Promise<Cluster> {
    const settings = new Map([
      ['default.api.timeout.ms', loginTimeoutMs],
      ['request.timeout.ms', loginTimeoutMs],
      ...route.settings,
    ])
    return connect(
      { name: 'local', addresses: route.addresses.join(','), settings },
      silent(machine),
    )
  }

  return {
    allowsAnonymous: isOpen,
    readOwnerToken: () => findOwnerToken(host, home, port),
    listRoutes: (login) => listRoutes(login).map((route) => () => connectOver(route)),
  }
}

const listSaslRoutes = (listeners: readonly ClientListener[], login: RegistryLogin): Route[] =>
  listeners.flatMap(({ address, authentication }) => {
    if (authentication?.protocol !== 'SASL_PLAINTEXT') return []
    return passwordMechanisms
      .filter((mechanism) => authentication.mechanisms.includes(mechanism))
      .map((mechanism) => ({
        addresses: [address],
        settings: [
          ['security.protocol', 'SASL_PLAINTEXT'],
          ['sasl.mechanism', mechanism],
          ['sasl.jaas.config', formatJaasConfig(mechanism, login)],
        ] as const,
      }))
  })
