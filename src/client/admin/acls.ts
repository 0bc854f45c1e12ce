/** Access control entries (KIP-140). */

import type { Acl, AclFilter } from '../../protocol/acls.ts'
import { createAcls as createApi } from '../../protocol/apis/create-acls.ts'
import { deleteAcls as deleteApi } from '../../protocol/apis/delete-acls.ts'
import { describeAcls as describeApi } from '../../protocol/apis/describe-acls.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone } from '../result.ts'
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

/** Throws the error of the first entry that was not created. */
export async function createAcls(cluster: Cluster, acls: readonly Acl[]): Promise<void> {
  await cluster.retrying({ callName: 'createAcls' }, async (attempt) => {
    const connection = await cluster.controller()
    attempt.begin()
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
  return cluster.retrying({ callName: 'deleteAcls' }, async (attempt) => {
    const connection = await cluster.controller()
    attempt.begin()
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
