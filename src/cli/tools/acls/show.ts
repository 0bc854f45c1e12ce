import { groupBy } from '../../../base/group-by.ts'
import {
  type Acl,
  aclNameOf,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../../protocol/acls.ts'
import type { Shown } from '../../output/show.ts'
import type { Entry, Resource } from './entries.ts'

export function resourceText({ resourceType, resourceName, patternType }: Resource): string {
  const type = aclNameOf(aclResourceTypes, resourceType)
  const pattern = aclNameOf(patternTypes, patternType)
  return `ResourcePattern(resourceType=${type}, name=${resourceName}, patternType=${pattern})`
}

export function entryText({ principal, host, operation, permissionType }: Entry): string {
  const named = aclNameOf(aclOperations, operation)
  const permission = aclNameOf(aclPermissions, permissionType)
  return `(principal=${principal}, host=${host}, operation=${named}, permissionType=${permission})`
}

/** A line for each entry, as Kafka's tool prints them before it asks or adds them. */
export const entryLines = (entries: readonly Entry[]): string =>
  `\n ${entries.map((each) => `\t${entryText(each)}`).join('\n')}\n`

/** The entries of each resource, under a line with the resource. */
export function plainAcls(acls: readonly Acl[]): string {
  return [...groupBy(acls, resourceText)]
    .map(([resource, entries]) => {
      const lines = entries.map((each) => `\t${entryText(each)}`).join('\n')
      return `Current ACLs for resource \`${resource}\`:\n${lines}\n\n`
    })
    .join('')
}

export function inOrder(acls: readonly Acl[]): Acl[] {
  const keyed = acls.map((acl) => ({ acl, key: Object.values(rowOf(acl)).join('\n') }))
  return keyed.sort((a, b) => (a.key < b.key ? -1 : 1)).map(({ acl }) => acl)
}

export function shownAcls(acls: readonly Acl[], none: string): Shown {
  const rows = inOrder(acls).map(rowOf)
  return {
    json: () => rows,
    plain: () => plainAcls(acls),
    none,
    table: () => ({
      head: ['RESOURCE', 'NAME', 'PATTERN', 'PRINCIPAL', 'HOST', 'OPERATION', 'PERMISSION'],
      rows: rows.map((row) => Object.values(row)),
      shapes: Array.from({ length: 7 }, () => 'left' as const),
    }),
  }
}

const rowOf = (acl: Acl) => ({
  resourceType: aclNameOf(aclResourceTypes, acl.resourceType),
  resourceName: acl.resourceName,
  patternType: aclNameOf(patternTypes, acl.patternType),
  principal: acl.principal,
  host: acl.host,
  operation: aclNameOf(aclOperations, acl.operation),
  permissionType: aclNameOf(aclPermissions, acl.permissionType),
})
