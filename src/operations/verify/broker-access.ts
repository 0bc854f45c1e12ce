/**
 * Verifies that some brokers of a cluster are no more open than others by asking them: which ACLs
 * they enforce, how their listeners identify clients, and what an anonymous client may do.
 */

import { describeResource } from '../../client/admin/configs.ts'
import { Cluster } from '../../client/cluster.ts'
import { ensureNone, orThrow } from '../../client/result.ts'
import { isLoopback, listListeners } from '../../cluster/node-access.ts'
import { ownAddresses } from '../../host/machine-facts.ts'
import { aclOperations, everyAcl } from '../../protocol/acls.ts'
import { describeAcls } from '../../protocol/apis/describe-acls.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { code, KafkaError } from '../../protocol/errors.ts'

export interface Sides {
  readonly clusterId: string
  readonly sources: readonly number[]
  readonly targets: readonly number[]
}

interface Listener {
  readonly host: string
  readonly port: number
  readonly protocol: string
  readonly requiresCertificate: boolean
  /** Null if the listener doesn't name clients after their certificates. */
  readonly mappingRules: string | null
}

interface Broker {
  readonly id: number
  /** Null if the broker has no authorizer. */
  readonly acls: ReadonlySet<string> | null
  readonly listeners: ReadonlyMap<string, Listener>
}

const probeTimeoutMs = 3000

/** Resolves with one line per fault. */
export async function verifyBrokerAccess(cluster: Cluster, sides: Sides): Promise<string[]> {
  const inspect = (ids: readonly number[]) =>
    Promise.all(ids.map((id) => inspectBroker(cluster, id)))
  const [sources, targets] = [await inspect(sides.sources), await inspect(sides.targets)]
  const faults: string[] = []
  for (const source of sources) {
    for (const target of targets) {
      const found = await compareBrokers(cluster, source, target, sides.clusterId)
      faults.push(...found.map((text) => `broker ${target.id} ${text}, unlike broker ${source.id}`))
    }
  }
  return faults
}

async function compareBrokers(
  cluster: Cluster,
  source: Broker,
  target: Broker,
  clusterId: string,
): Promise<string[]> {
  const faults: string[] = []
  const { acls } = target
  if (source.acls !== null && acls === null) faults.push('has no authorizer')
  if (acls !== null && [...(source.acls ?? [])].some((acl) => !acls.has(acl))) {
    // ACLs are replicated metadata, so a broker that lacks one is behind.
    throw new KafkaError('OFFSET_NOT_AVAILABLE', `broker ${target.id} doesn't have all ACLs yet`)
  }
  for (const [name, before] of source.listeners) {
    const after = target.listeners.get(name)
    if (after === undefined) continue
    if (after.protocol !== before.protocol) faults.push(`uses ${after.protocol} on ${name}`)
    else if (before.requiresCertificate && !after.requiresCertificate) {
      faults.push(`accepts clients without a certificate on ${name}`)
    } else if (before.mappingRules !== null && before.mappingRules !== after.mappingRules) {
      faults.push(`maps certificates to other principals on ${name}`)
    } else if (before.protocol === 'PLAINTEXT' && source.acls !== null) {
      const was = await probeAnonymously(cluster, { ...before, id: source.id, clusterId })
      const is = await probeAnonymously(cluster, { ...after, id: target.id, clusterId })
      const again = await probeAnonymously(cluster, { ...before, id: source.id, clusterId })
      if (was === null || is === null || again === null) continue
      // A topic may be created or deleted between the probes.
      const opened = [...is].find((right) => !was.has(right) && !again.has(right))
      if (opened !== undefined) faults.push(`lets anonymous clients of ${name} ${opened}`)
    }
  }
  return faults
}

async function inspectBroker(cluster: Cluster, id: number): Promise<Broker> {
  const entries = orThrow(await describeResource(cluster, { type: 'broker', name: String(id) }))
  const configs = new Map(entries.map(({ name, value }) => [name, value ?? '']))
  const addresses = [...listListeners(configs), ...listListeners(configs, 'advertised.listeners')]
  const protocols = (configs.get('listener.security.protocol.map') ?? '').toUpperCase().split(',')
  const listeners = new Map<string, Listener>()
  for (const { name, host, port } of addresses) {
    const entry = protocols.map((text) => text.split(':')).find(([key]) => key!.trim() === name)
    const protocol = entry?.[1]?.trim() ?? (/^(SASL_\w+|SSL)$/.test(name) ? name : 'PLAINTEXT')
    const find = (config: string) =>
      configs.get(`listener.name.${name.toLowerCase()}.${config}`) ??
      (protocol === 'SSL' ? configs.get(config) : undefined)
    const clientAuth = find('ssl.client.auth')?.trim().toLowerCase() ?? 'none'
    const usesCertificates = protocol === 'SSL' && clientAuth !== 'none'
    listeners.set(name, {
      ...{ host, port, protocol },
      requiresCertificate: protocol.endsWith('SSL') && clientAuth === 'required',
      mappingRules: usesCertificates ? (find('ssl.principal.mapping.rules')?.trim() ?? '') : null,
    })
  }
  return { id, acls: await listAcls(cluster, id), listeners }
}

async function listAcls(cluster: Cluster, id: number): Promise<Set<string> | null> {
  const connection = await cluster.broker(id)
  const { errorCode, errorMessage, resources } = await connection.call(describeAcls, {
    ...{ resourceTypeFilter: everyAcl.resourceType, resourceNameFilter: null },
    ...{ patternTypeFilter: everyAcl.patternType, principalFilter: null, hostFilter: null },
    ...{ operation: everyAcl.operation, permissionType: everyAcl.permissionType },
  })
  if (errorCode === code('SECURITY_DISABLED')) return null
  ensureNone(errorCode, errorMessage)
  return new Set(
    resources.flatMap(({ acls, ...resource }) =>
      acls.map((acl) => JSON.stringify([resource, acl])),
    ),
  )
}

/**
 * What a client without a login may do, such as `read salaries` (KIP-430). This is the only way to
 * see the effect of `super.users` and `allow.everyone.if.no.acl.found`, which brokers don't report.
 * Null if the listener isn't reachable from this machine.
 */
async function probeAnonymously(
  cluster: Cluster,
  { id, host, port, clusterId }: { id: number; host: string; port: number; clusterId: string },
): Promise<Set<string> | null> {
  const address = cluster.cache.addressOf(id)
  if (address === null || !('host' in address) || port === 0) return null
  const isWildcard = ['', '0.0.0.0', '::'].includes(host)
  // The loopback address of another machine would lead to this one.
  if (isLoopback(host) && !isLoopback(address.host) && !ownAddresses()?.includes(address.host))
    return null
  const anonymous = new Cluster({
    bootstrap: [{ host: isWildcard ? address.host : host, port }],
    defaultApiTimeoutMs: probeTimeoutMs,
  })
  try {
    const response = await anonymous.request(
      { callName: 'metadata' },
      () => anonymous.any(),
      metadata,
      {
        ...{ topics: null, allowAutoTopicCreation: false },
        ...{ includeClusterAuthorizedOperations: false, includeTopicAuthorizedOperations: true },
      },
    )
    if (response.clusterId !== clusterId) return null
    const operations = ['READ', 'WRITE', 'DELETE', 'ALTER', 'DESCRIBE'] as const
    return new Set(
      response.topics.flatMap(({ name, topicAuthorizedOperations }) =>
        operations
          .filter((operation) => topicAuthorizedOperations & (1 << aclOperations[operation]))
          .map((operation) => `${operation.toLowerCase()} ${name}`),
      ),
    )
  } catch (error) {
    if (error instanceof KafkaError) return null
    throw error
  } finally {
    anonymous.close()
  }
}
