/** Access control entries (KIP-140). */

import { pollUntil } from '../../host/clock.ts'
import { findHostError, isRange, rangesLevel, rangesUnsupported } from '../../protocol/acl-hosts.ts'
import { type Acl, type AclFilter, aclPermissions, aclResourceTypes } from '../../protocol/acls.ts'
import { createAcls as createApi } from '../../protocol/apis/create-acls.ts'
import { deleteAcls as deleteApi } from '../../protocol/apis/delete-acls.ts'
import { describeAcls as describeApi } from '../../protocol/apis/describe-acls.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone } from '../result.ts'
import { describeFeatures, readFeatureLevel } from './features.ts'
import { connectionFor } from './resources.ts'

const requestOf = ({ resourceType, resourceName, patternType, ...entry }: AclFilter) => ({
  resourceTypeFilter: resourceType,
  resourceNameFilter: resourceName,
  patternTypeFilter: patternType,
  principalFilter: entry.principal,
  hostFilter: entry.host,
  operation: entry.operation,
  permissionType: entry.permissionType,
})

/** Brokers learn of changes at different times, so `atBroker` can choose one. */
export async function describeAcls(
  cluster: Cluster,
  filter: AclFilter,
  { atBroker = null }: { atBroker?: number | null } = {},
): Promise<Acl[]> {
  return cluster.retrying({ callName: 'describeAcls' }, async (attempt) => {
    const connection = await connectionFor(cluster, atBroker)
    attempt.begin()
    const response = await connection.call(describeApi, requestOf(filter))
    ensureNone(response.errorCode, response.errorMessage)
    return response.resources.flatMap(({ acls, ...resource }) =>
      acls.map((entry) => ({ ...resource, ...entry })),
    )
  })
}

/** Throws the error that the controller would return for a host. */
export async function validateAcls(cluster: Cluster, acls: readonly Acl[]): Promise<void> {
  const hosts = acls.map(({ host }) => host).filter((host) => host === '' || isRange(host))
  if (hosts.length === 0) return
  const { features } = await describeFeatures(cluster)
  const version = features.find(({ name }) => name === 'metadata.version')
  // Older releases store any text as a host.
  if (version === undefined || version.maxVersion < rangesLevel) return
  // A broker learns of an upgrade a moment after the controller has confirmed it.
  const isSupported =
    !hosts.some(isRange) ||
    (await pollUntil(
      cluster.settings.host.clock,
      async () => (await readFeatureLevel(cluster, 'metadata.version')) >= rangesLevel,
      { timeoutMs: 500, intervalMs: 50 },
    ))
  if (!isSupported) throw new KafkaError('UNSUPPORTED_VERSION', rangesUnsupported)
  const error = hosts.map(findHostError).find((text) => text !== null)
  if (error !== undefined) throw new KafkaError('INVALID_REQUEST', error)
}

/**
 * Throws the error of the first entry that was not created. A controller judges each entry alone
 * and has no dry run, so the DENY entries go first: if one fails, no ALLOW is stored.
 */
export async function createAcls(cluster: Cluster, acls: readonly Acl[]): Promise<void> {
  await validateAcls(cluster, acls)
  // An entry for the cluster could take away the right to send the second request.
  const goesFirst = ({ permissionType, resourceType }: Acl) =>
    permissionType === aclPermissions.DENY && resourceType !== aclResourceTypes.CLUSTER
  for (const part of [acls.filter(goesFirst), acls.filter((acl) => !goesFirst(acl))]) {
    if (part.length > 0) await sendAcls(cluster, part)
  }
}

async function sendAcls(cluster: Cluster, acls: readonly Acl[]): Promise<void> {
  await cluster.atController({ callName: 'createAcls' }, async (connection) => {
    const response = await connection.call(createApi, {
      creations: acls.map(({ patternType, ...rest }) => ({
        ...rest,
        resourcePatternType: patternType,
      })),
    })
    for (const each of response.results) ensureNone(each.errorCode, each.errorMessage)
  })
}

/** Deletes all entries that match one of the filters, and returns them. */
export async function deleteAcls(cluster: Cluster, filters: readonly AclFilter[]): Promise<Acl[]> {
  return cluster.atController({ callName: 'deleteAcls' }, async (connection) => {
    const response = await connection.call(deleteApi, { filters: filters.map(requestOf) })
    return response.filterResults.flatMap(({ errorCode, errorMessage, matchingAcls }) => {
      ensureNone(errorCode, errorMessage)
      return matchingAcls.map(({ errorCode, errorMessage, ...acl }) => {
        ensureNone(errorCode, errorMessage)
        return acl
      })
    })
  })
}
