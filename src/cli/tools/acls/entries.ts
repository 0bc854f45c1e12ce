/** Reads the resources and ACLs from the options. */

import { javaError } from '../../../compat/exceptions.ts'
import { usageError } from '../../../compat/tool-error.ts'
import {
  type Acl,
  type AclFilter,
  type AclOperation,
  type AclResourceType,
  aclNameOf,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  clusterResource,
  patternTypes,
  supportedOperations,
  wildcard,
} from '../../../protocol/acls.ts'
import type { Options } from '../../options/options.ts'
import { principalsOf } from '../../options/principals.ts'
import type { AclsOption } from './declaration.ts'

export type Resource = Pick<Acl, 'resourceType' | 'resourceName' | 'patternType'>
export type Entry = Pick<Acl, 'principal' | 'host' | 'operation' | 'permissionType'>
export type ResourceEntries = { readonly resource: Resource; readonly entries: readonly Entry[] }

export const anyEntry = {
  principal: null,
  host: null,
  operation: aclOperations.ANY,
  permissionType: aclPermissions.ANY,
} as const satisfies Partial<AclFilter>

const typeOption = 'resource-pattern-type'

export function patternTypeOf(options: Options<AclsOption>): number {
  const text = options.text(typeOption)!
  const name = text.toUpperCase()
  if (Object.hasOwn(patternTypes, name)) return patternTypes[name as keyof typeof patternTypes]
  throw javaError(
    'joptsimple.OptionArgumentConversionException',
    `Cannot parse argument '${text}' of option ${typeOption}`,
  )
}

const resourceOptions: readonly (readonly [option: AclsOption, type: AclResourceType])[] = [
  ['topic', 'TOPIC'],
  ['group', 'GROUP'],
  ['transactional-id', 'TRANSACTIONAL_ID'],
  ['delegation-token', 'DELEGATION_TOKEN'],
  ['user-principal', 'USER'],
]

const cluster: Resource = {
  resourceType: aclResourceTypes.CLUSTER,
  resourceName: clusterResource,
  patternType: patternTypes.LITERAL,
}

/** The resources in the options, without duplicates. */
export function resourcesOf(options: Options<AclsOption>): Resource[] {
  const patternType = patternTypeOf(options)
  const hasCluster = options.has('cluster') || options.has('idempotent')
  return [
    ...(hasCluster && patternType === patternTypes.LITERAL ? [cluster] : []),
    ...resourceOptions.flatMap(([option, type]) => {
      const names = options.all(option).map((name) => name.trim())
      const resourceType = aclResourceTypes[type]
      return [...new Set(names)].map((resourceName) => ({
        resourceType,
        resourceName,
        patternType,
      }))
    }),
  ]
}

function someResourcesOf(options: Options<AclsOption>): Resource[] {
  const found = resourcesOf(options)
  if (found.length > 0) return found
  throw usageError(
    'You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>',
  )
}

/** The ACLs to add or to remove. Without principals, the resources have no entries. */
export function entriesOf(options: Options<AclsOption>): ResourceEntries[] {
  const isConvenient = options.has('producer') || options.has('consumer')
  const found = isConvenient ? convenientEntries(options) : givenEntries(options)
  for (const each of found) ensureSupported(each)
  return found
}

function givenEntries(options: Options<AclsOption>): ResourceEntries[] {
  const names = options.has('operation') ? options.all('operation') : [options.text('operation')!]
  const entries = entriesFor(options, [...new Set(names.map(operationNamed))])
  return someResourcesOf(options).map((resource) => ({ resource, entries }))
}

const forProducer: Operations = {
  TOPIC: ['WRITE', 'DESCRIBE', 'CREATE'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE'],
  CLUSTER: ['IDEMPOTENT_WRITE'],
}
const forConsumer: Operations = { TOPIC: ['READ', 'DESCRIBE'], GROUP: ['READ'] }

type Operations = { readonly [T in AclResourceType]?: readonly AclOperation[] }

function convenientEntries(options: Options<AclsOption>): ResourceEntries[] {
  const needed = [
    ...(options.has('producer') ? [forProducer] : []),
    ...(options.has('consumer') ? [forConsumer] : []),
  ]
  return someResourcesOf(options).flatMap((resource) => {
    const type = aclNameOf(aclResourceTypes, resource.resourceType) as AclResourceType
    const isOnlyNamed = type === 'CLUSTER' && !options.has('idempotent')
    const names = isOnlyNamed ? [] : needed.flatMap((operations) => operations[type] ?? [])
    if (names.length === 0) return []
    const operations = [...new Set(names)].map((name) => aclOperations[name])
    return [{ resource, entries: entriesFor(options, operations) }]
  })
}

function entriesFor(options: Options<AclsOption>, operations: readonly number[]): Entry[] {
  return (['ALLOW', 'DENY'] as const).flatMap((permission) => {
    const kind = permission === 'ALLOW' ? 'allow' : 'deny'
    const principals = [...new Set(principalsOf(options, `${kind}-principal`))]
    const hosts = trimmed(options, `${kind}-host`)
    return principals.flatMap((principal) =>
      (hosts.length === 0 ? [wildcard] : hosts).flatMap((host) =>
        operations.map((operation) => ({
          principal,
          host,
          operation,
          permissionType: aclPermissions[permission],
        })),
      ),
    )
  })
}

const trimmed = (options: Options<AclsOption>, name: AclsOption): string[] => [
  ...new Set(options.all(name).map((each) => each.trim())),
]

/**
 * Finds an operation by Kafka's name for it, such as `DescribeConfigs` for DESCRIBE_CONFIGS.
 * Returns 0 for an unknown name.
 */
function operationNamed(text: string): number {
  const name = text.trim().toUpperCase()
  const found = Object.entries(aclOperations).find(([each]) => each.replaceAll('_', '') === name)
  return found?.[1] ?? 0
}

function ensureSupported({ resource, entries }: ResourceEntries): void {
  const type = aclNameOf(aclResourceTypes, resource.resourceType) as AclResourceType
  const names = ['ALL', ...supportedOperations[type]]
  const isSupported = ({ operation }: Entry) => names.includes(aclNameOf(aclOperations, operation))
  if (entries.every(isSupported)) return
  throw usageError(`ResourceType ${type} only supports operations [${names.sort().join(', ')}]`)
}
