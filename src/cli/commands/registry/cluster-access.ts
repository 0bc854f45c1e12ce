/** Connects the built-in registry to the local cluster over TCP, as its callers would connect. */

import { answeringBrokers } from '../../../cluster/brokers.ts'
import {
  allowsAnonymous,
  type ClientListener,
  listClientListeners,
} from '../../../cluster/client-listeners.ts'
import { findOwnerToken, type RunningRegistry } from '../../../cluster/registry.ts'
import { authorityPath, securedAddresses } from '../../../cluster/secure.ts'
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
  let listedAt = Number.NEGATIVE_INFINITY
  const findListeners = () => {
    if (host.clock.monotonic() - listedAt < listenersCacheMs) return listeners
    listedAt = host.clock.monotonic()
    const brokers = answeringBrokers(host, home)
    // While every broker is down or paused, the last known listeners still apply.
    if (brokers.length > 0) listeners = listClientListeners(brokers)
    return listeners
  }
  const isOpen = () => {
    const known = findListeners()
    return known !== null && allowsAnonymous(known, registryHost)
  }

  function findRoute(login: RegistryLogin | null): Route | null {
    const secured = securedAddresses(host, home)
    if (login !== null && secured.length > 0) {
      const settings = javaSettings({
        ...login,
        addresses: secured,
        authority: authorityPath(home),
      })
      return { addresses: secured, settings }
    }
    const known = findListeners() ?? []
    // Clients often send the credentials of another cluster to one that needs none.
    if (isOpen())
      return {
        addresses: known.flatMap(({ address, authentication }) =>
          authentication === null ? [address] : [],
        ),
        settings: [],
      }
    for (const { address, authentication } of known) {
      const mechanism = passwordMechanisms.find((name) => authentication?.mechanisms.includes(name))
      if (
        login === null ||
        mechanism === undefined ||
        authentication?.protocol !== 'SASL_PLAINTEXT'
      )
        continue
      const settings = [
        ['security.protocol', 'SASL_PLAINTEXT'],
        ['sasl.mechanism', mechanism],
        ['sasl.jaas.config', formatJaasConfig(mechanism, login)],
      ] as const
      return { addresses: [address], settings }
    }
    return null
  }

  return {
    allowsAnonymous: isOpen,
    readOwnerToken: () => findOwnerToken(host, home, port),
    async connect(login) {
      const route = findRoute(login)
      if (route === null) return null
      const settings = new Map([
        ['default.api.timeout.ms', loginTimeoutMs],
        ['request.timeout.ms', loginTimeoutMs],
        ...route.settings,
      ])
      return connect(
        { name: 'local', addresses: route.addresses.join(','), settings },
        silent(machine),
      )
    },
  }
}
