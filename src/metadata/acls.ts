/** CreateAcls and DeleteAcls (KIP-140, KIP-801). */

import { uuidFrom } from '../base/uuid.ts'
import { findHostError, isRange, rangesUnsupported } from '../protocol/acl-hosts.ts'
import {
  type Acl,
  type AclFilter,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  clusterResource,
  matchesAcl,
  patternTypes,
  unknownAclField,
} from '../protocol/acls.ts'
import type { createAcls } from '../protocol/apis/create-acls.ts'
import type { deleteAcls } from '../protocol/apis/delete-acls.ts'
import { code } from '../protocol/errors.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import { AclIndex } from './acl-index.ts'
import { addRecord, type Step } from './controller-state.ts'
import { batchFault, recordsMax } from './create-topics.ts'
import { attempt, fault, noFault, refuse } from './faults.ts'
import { recordVersions } from './features.ts'
import { record } from './records.ts'

/** These numbers are only for filters. Kafka fails a request that creates an entry with one. */
const isForFilters = (acl: Acl): boolean =>
  acl.resourceType === aclResourceTypes.ANY ||
  acl.patternType === patternTypes.ANY ||
  acl.patternType === patternTypes.MATCH ||
  acl.operation === aclOperations.ANY ||
  acl.permissionType === aclPermissions.ANY

/** An entry that exists already gets no second record, and its creation succeeds. */
export function addAcls(
  step: Step,
  { creations }: RequestOf<typeof createAcls>,
): SentResponseOf<typeof createAcls> {
  if (creations.length > recordsMax) {
    const refused = fault('POLICY_VIOLATION', batchFault)
    return { throttleTimeMs: 0, results: creations.map(() => refused) }
  }
  const acls = creations.map(({ resourcePatternType: patternType, ...rest }) => ({
    ...rest,
    patternType,
  }))
  if (acls.some(isForFilters)) {
    const refused = { errorCode: code('UNKNOWN_SERVER_ERROR'), errorMessage: null }
    return { throttleTimeMs: 0, results: acls.map(() => refused) }
  }
  const known = indexOf(step)
  const results = acls.map((acl) =>
    attempt(() => {
      check(acl)
      checkHost(step, acl.host)
      if (!known.has(acl)) {
        addRecord(step, record('accessControlEntry', 0, { id: uuidFrom(step.chance), ...acl }))
      }
    }),
  )
  return { throttleTimeMs: 0, results }
}

function indexOf({ controller, image }: Step): AclIndex {
  if (controller.acls === null) {
    controller.acls = new AclIndex()
    for (const acl of image.acls.values()) controller.acls.add(acl.id, acl)
  }
  return controller.acls
}

function check(acl: Acl): void {
  const { resourceType, resourceName, principal } = acl
  const invalid = (message: string) => refuse('INVALID_REQUEST', message)
  if (resourceType === aclResourceTypes.CLUSTER && resourceName !== clusterResource) {
    invalid(`The only valid name for the CLUSTER resource is ${clusterResource}`)
  }
  if (resourceName === '') invalid('Invalid empty resource name')
  const unknown = unknownAclField(acl)
  if (unknown !== null) invalid(`Invalid ${unknown} UNKNOWN`)
  if (!principal.includes(':')) {
    invalid(
      `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`,
    )
  }
}

function checkHost({ image }: Step, host: string): void {
  if (isRange(host) && !recordVersions(image).aclHostRanges)
    refuse('UNSUPPORTED_VERSION', rangesUnsupported)
  const error = findHostError(host)
  if (error !== null) refuse('INVALID_REQUEST', error)
}

type Filters = RequestOf<typeof deleteAcls>['filters']
type Result = SentResponseOf<typeof deleteAcls>['filterResults'][number]

/** Two filters may find the same entry. Both results have it, and one record deletes it. */
export function removeAcls(
  step: Step,
  { filters }: RequestOf<typeof deleteAcls>,
): SentResponseOf<typeof deleteAcls> {
  const all = [...step.image.acls.values()]
  const ids = new Set<string>()
  const filterResults = filters.map((given): Result => {
    const filter = aclFilterOf(given)
    const unknown = unknownAclField(filter)
    if (unknown !== null) {
      const isPattern = unknown === 'resourceType' || unknown === 'patternType'
      const message = `Unknown ${isPattern ? 'patternFilter' : 'entryFilter'}.`
      return { ...fault('INVALID_REQUEST', message), matchingAcls: [] }
    }
    const found = all.filter((acl) => matchesAcl(filter, acl))
    for (const { id } of found) ids.add(id)
    return { ...noFault, matchingAcls: found.map(({ id: _, ...acl }) => ({ ...noFault, ...acl })) }
  })
  if (ids.size > recordsMax) {
    const message = `Cannot remove more than ${recordsMax} acls in a single delete operation.`
    const refused = { ...fault('INVALID_REQUEST', message), matchingAcls: [] }
    return { throttleTimeMs: 0, filterResults: filters.map(() => refused) }
  }
  for (const id of ids) addRecord(step, record('removeAccessControlEntry', 0, { id }))
  return { throttleTimeMs: 0, filterResults }
}

/** The filter in a request to delete or to describe entries. */
export const aclFilterOf = (given: Filters[number]): AclFilter => ({
  resourceType: given.resourceTypeFilter,
  resourceName: given.resourceNameFilter,
  patternType: given.patternTypeFilter,
  principal: given.principalFilter,
  host: given.hostFilter,
  operation: given.operation,
  permissionType: given.permissionType,
})
