/**
 * Access control entries (KIP-11, KIP-290): the numbers of resource types, patterns, operations and
 * permissions, and the filters of DescribeAcls and DeleteAcls.
 */
import type { accessControlEntryRecord } from './records/metadata-security.ts'
import type { ValueOf } from './schema.ts'

export const aclResourceTypes = {
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const

/** `MATCH` is only for filters: all patterns that a name fits. */
export const patternTypes = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const

export const aclOperations = {
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const

export const aclPermissions = { ANY: 1, DENY: 2, ALLOW: 3 } as const

export type AclResourceType = Exclude<keyof typeof aclResourceTypes, 'ANY'>
export type AclOperation = Exclude<keyof typeof aclOperations, 'ANY' | 'ALL'>

/** The only resource of the type CLUSTER. */
export const clusterResource = 'kafka-cluster'
/** As a literal resource name or as a host, it stands for all of them. */
export const wildcard = '*'
/** The principal of an entry for all users. */
export const everyUser = 'User:*'

/** An entry without the id that its record has. */
export type Acl = Readonly<Omit<ValueOf<typeof accessControlEntryRecord>, 'id'>>

/** The operations that make sense for each type of resource. */
export const supportedOperations: { readonly [T in AclResourceType]: readonly AclOperation[] } = {
  TOPIC: [
    'READ',
    'WRITE',
    'CREATE',
    'DESCRIBE',
    'DELETE',
    'ALTER',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
  ],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: [
    'CREATE',
    'CLUSTER_ACTION',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
    'IDEMPOTENT_WRITE',
    'ALTER',
    'DESCRIBE',
  ],
  TRANSACTIONAL_ID: ['DESCRIBE', 'WRITE', 'TWO_PHASE_COMMIT'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
}

/** The name of an ACL enum code. */
export function aclNameOf(table: { readonly [name: string]: number }, code: number): string {
  return Object.keys(table).find((name) => table[name] === code) ?? 'UNKNOWN'
}

/** In the fields that are null or ANY, every entry matches. */
export interface AclFilter {
  readonly resourceType: number
  readonly resourceName: string | null
  readonly patternType: number
  readonly principal: string | null
  readonly host: string | null
  readonly operation: number
  readonly permissionType: number
}

export const everyAcl: AclFilter = {
  resourceType: aclResourceTypes.ANY,
  resourceName: null,
  patternType: patternTypes.ANY,
  principal: null,
  host: null,
  operation: aclOperations.ANY,
  permissionType: aclPermissions.ANY,
}

const tables = {
  resourceType: aclResourceTypes,
  patternType: patternTypes,
  operation: aclOperations,
  permissionType: aclPermissions,
} as const

/** The first field whose number Kafka does not know. Null: there is none. */
export function unknownAclField(
  filter: Pick<AclFilter, keyof typeof tables>,
): keyof typeof tables | null {
  const names = Object.keys(tables) as (keyof typeof tables)[]
  return names.find((name) => aclNameOf(tables[name], filter[name]) === 'UNKNOWN') ?? null
}

export function matchesAcl(filter: AclFilter, acl: Acl): boolean {
  const { resourceType, principal, host, operation, permissionType } = filter
  return (
    (resourceType === aclResourceTypes.ANY || resourceType === acl.resourceType) &&
    matchesPattern(filter, acl) &&
    (principal === null || principal === acl.principal) &&
    (host === null || host === acl.host) &&
    (operation === aclOperations.ANY || operation === acl.operation) &&
    (permissionType === aclPermissions.ANY || permissionType === acl.permissionType)
  )
}

function matchesPattern({ patternType, resourceName }: AclFilter, acl: Acl): boolean {
  const isAnyType = patternType === patternTypes.ANY || patternType === patternTypes.MATCH
  if (!isAnyType && patternType !== acl.patternType) return false
  if (resourceName === null || resourceName === acl.resourceName) return true
  return patternType === patternTypes.MATCH && fitsPattern(acl, resourceName)
}

/** Whether the pattern of the entry covers a resource of this name. */
export const fitsPattern = (
  { patternType, resourceName }: Pick<Acl, 'patternType' | 'resourceName'>,
  name: string,
): boolean =>
  patternType === patternTypes.PREFIXED
    ? name.startsWith(resourceName)
    : resourceName === name || resourceName === wildcard
