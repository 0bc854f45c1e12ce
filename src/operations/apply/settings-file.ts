/**
 * The keys of a file beside `topics`:
 *
 *   brokers: { max.connections: 900 }
 *   groups: { billing: { consumer.session.timeout.ms: 50000 } }
 *   quotas: [{ user: ann, producer_byte_rate: 1048576 }]
 *   acls: [{ allow: User:ann, operation: READ, topic: orders-, prefix: true }]
 *   users: { ann: [SCRAM-SHA-256] }
 */
import { scramMechanisms } from '../../base/scram-keys.ts'
import type { EntityQuotas, QuotaEntityType } from '../../client/admin/quotas.ts'
import {
  type Acl,
  aclNameOf,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
  wildcard,
} from '../../protocol/acls.ts'
import { type Configs, entityParts, type Login, quotaEntities } from '../cluster-settings.ts'

export type ClusterSettings = {
  readonly brokers: Configs
  readonly groups: ReadonlyMap<string, Configs>
  /** In the order of the file. */
  readonly quotas: readonly EntityQuotas[]
  readonly acls: readonly Acl[]
  readonly users: readonly Login[]
}

export const settingKeys = ['brokers', 'groups', 'quotas', 'acls', 'users'] as const

type Path = readonly (string | number)[]
type Content = Record<string, unknown>

/** Gets what is wrong with a file. */
export type Faults = {
  fault(path: Path, message: string): void
  unknownKey(path: Path, known: readonly string[]): void
}

const entityTypes: readonly QuotaEntityType[] = ['user', 'client-id', 'ip']
const permissionKeys = { allow: aclPermissions.ALLOW, deny: aclPermissions.DENY }
const resourceKeys = {
  topic: aclResourceTypes.TOPIC,
  group: aclResourceTypes.GROUP,
  cluster: aclResourceTypes.CLUSTER,
  'transactional-id': aclResourceTypes.TRANSACTIONAL_ID,
  'delegation-token': aclResourceTypes.DELEGATION_TOKEN,
  user: aclResourceTypes.USER,
}
const aclKeys = [
  ...Object.keys(permissionKeys),
  'operation',
  ...Object.keys(resourceKeys),
  'prefix',
  'host',
]
const operations = Object.keys(aclOperations).filter((name) => name !== 'ANY')

export function readSettings(content: Content, faults: Faults): ClusterSettings {
  const entries = (key: string, noun: string) => entriesOf(content[key], [key], noun, faults)
  const items = <T>(key: string, read: (item: Content, path: Path, faults: Faults) => T | null) => {
    const list = content[key] ?? []
    if (Array.isArray(list) && list.every(isObject)) {
      return list.flatMap((item, index) => read(item, [key, index], faults) ?? [])
    }
    faults.fault([key], `"${key}" must be a list of mappings`)
    return []
  }
  return {
    brokers: configsOf(content.brokers, ['brokers'], faults),
    groups: new Map(
      entries('groups', 'group').map(([name, given]) => [
        name,
        configsOf(given, ['groups', name], faults),
      ]),
    ),
    quotas: items('quotas', quotaOf),
    acls: items('acls', aclOf),
    users: entries('users', 'user').flatMap(([user, given]) => loginsOf(user, given, faults)),
  }
}

function entriesOf(given: unknown, path: Path, noun: string, { fault }: Faults) {
  if (isObject(given)) return Object.entries(given)
  if (given !== null && given !== undefined)
    fault(path, `"${path.at(-1)}" must be a mapping with one key per ${noun}`)
  return []
}

function configsOf(given: unknown, path: Path, faults: Faults): Configs {
  return new Map(
    entriesOf(given, path, 'config', faults).map(([name, value]) => {
      if (![value].flat().every(isText)) {
        faults.fault([...path, name], `${name} must be a string, a number or a list of them`)
      }
      return [name, formatValue(value)]
    }),
  )
}

function quotaOf(item: Content, path: Path, { fault }: Faults): EntityQuotas | null {
  const types = entityTypes.filter((type) => type in item)
  const isEntity = quotaEntities.some((each) => each.join() === types.join())
  if (!isEntity || types.some((type) => item[type] !== null && !isText(item[type]))) {
    fault(
      path,
      'a quota must specify a user, a client-id, both, or an ip; use null for the default',
    )
    return null
  }
  for (const type of types.filter((name) => item[name] === ''))
    fault([...path, type], `"${type}" is empty; give it a value, or write null for the default`)
  const quotas = Object.entries(item).filter(([name]) => !(types as string[]).includes(name))
  for (const [name, value] of quotas) {
    if (!['number', 'bigint'].includes(typeof value))
      fault([...path, name], `${name} must be a number`)
  }
  return {
    entity: new Map(types.map((type) => [type, item[type] === null ? null : String(item[type])])),
    quotas: new Map(quotas.map(([name, value]) => [name, Number(formatValue(value))])),
  }
}

function aclOf(item: Content, path: Path, { fault, unknownKey }: Faults): Acl | null {
  const unknown = Object.keys(item).filter((key) => !aclKeys.includes(key))
  for (const key of unknown) unknownKey([...path, key], aclKeys)
  if (unknown.length > 0) return null
  const refuse = (message: string) => {
    fault(path, message)
    return null
  }
  const oneOf = (keys: Record<string, number>) => {
    const [key, ...others] = Object.keys(keys).filter((each) => each in item)
    const isGiven =
      key !== undefined && others.length === 0 && isText(item[key]) && item[key] !== ''
    return isGiven ? { code: keys[key]!, name: String(item[key]) } : null
  }
  const [permission, resource] = [oneOf(permissionKeys), oneOf(resourceKeys)]
  const { prefix = false, host = wildcard } = item
  const operation = formatValue(item.operation).toUpperCase()
  if (!permission?.name.includes(':'))
    return refuse('an ACL must have either allow or deny, with a principal such as User:ann')
  if (resource === null)
    return refuse(`an ACL must specify one of ${Object.keys(resourceKeys).join(', ')}`)
  if (!operations.includes(operation))
    return refuse(`"operation" must be one of ${operations.join(', ')}`)
  if (typeof prefix !== 'boolean') return refuse('"prefix" must be true or false')
  if (typeof host !== 'string') return refuse('"host" must be a string')
  return {
    resourceType: resource.code,
    resourceName: resource.name,
    patternType: prefix ? patternTypes.PREFIXED : patternTypes.LITERAL,
    principal: permission.name,
    host,
    operation: aclOperations[operation as keyof typeof aclOperations],
    permissionType: permission.code,
  }
}

function loginsOf(user: string, given: unknown, { fault }: Faults): Login[] {
  const known = Object.keys(scramMechanisms)
  const mechanisms = [given].flat().map(formatValue)
  if (mechanisms.every((each) => known.includes(each))) {
    return mechanisms.map((mechanism) => ({ user, mechanism }))
  }
  fault(
    ['users', user],
    `a user must be a list of mechanisms (${known.join(' and ')}), without a password`,
  )
  return []
}

/** The content that `readSettings` takes, without the keys that would be empty. */
export function settingsContent({
  brokers,
  groups,
  quotas,
  acls,
  users,
}: ClusterSettings): Content {
  const mechanisms = new Map<string, string[]>()
  for (const { user, mechanism } of users)
    mechanisms.set(user, [...(mechanisms.get(user) ?? []), mechanism])
  const content = {
    brokers: configsContent(brokers),
    groups: Object.fromEntries(
      [...groups].map(([name, configs]) => [name, configsContent(configs)]),
    ),
    quotas: quotas.map((each) => Object.fromEntries([...entityParts(each), ...each.quotas])),
    acls: acls.map((acl) => ({
      [aclNameOf(permissionKeys, acl.permissionType)]: acl.principal,
      operation: aclNameOf(aclOperations, acl.operation),
      [aclNameOf(resourceKeys, acl.resourceType)]: acl.resourceName,
      ...(acl.patternType === patternTypes.PREFIXED ? { prefix: true } : {}),
      ...(acl.host === wildcard ? {} : { host: acl.host }),
    })),
    users: Object.fromEntries(mechanisms),
  }
  return Object.fromEntries(
    Object.entries(content).filter(([, each]) => Object.keys(each).length > 0),
  )
}

/** A number has no quotation marks, if it reads back as the same text. */
export const configsContent = (configs: Configs): Content =>
  Object.fromEntries(
    [...configs].map(([name, text]) => [name, /^(0|-?[1-9]\d*)$/.test(text) ? BigInt(text) : text]),
  )

/** Like `String`, which throws for a mapping with the key `toString`. */
export function formatValue(value: unknown): string {
  if (Array.isArray(value)) return value.map(formatValue).join()
  return isObject(value) ? JSON.stringify(Object.keys(value)) : String(value)
}

export const isText = (value: unknown): boolean => value !== null && typeof value !== 'object'

export const isObject = (value: unknown): value is Content =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
