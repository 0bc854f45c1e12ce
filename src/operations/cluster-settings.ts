/**
 * What a cluster has beside topics and offsets: configurations of brokers and groups, quotas, ACLs
 * and users. `export` and `copy` read them. `apply` and `copy` add and change, and remove none.
 */

import { createAcls, describeAcls } from '../client/admin/acls.ts'
import {
  describeConfigs,
  describeResource,
  incrementalAlterConfigs,
  listConfigResources,
} from '../client/admin/configs.ts'
import {
  alterClientQuotas,
  describeClientQuotas,
  type EntityQuotas,
  type QuotaEntityType,
} from '../client/admin/quotas.ts'
import type { Resource } from '../client/admin/resources.ts'
import { describeUserScramCredentials } from '../client/admin/scram.ts'
import type { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import type { Suggest } from '../inspect/connect-options.ts'
import {
  type Acl,
  aclNameOf,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  everyAcl,
  patternTypes,
  wildcard,
} from '../protocol/acls.ts'
import { ignoreKafkaError, KafkaError } from '../protocol/errors.ts'

export type Configs = ReadonlyMap<string, string>
export type Login = { readonly user: string; readonly mechanism: string }

/** The texts have names as the cluster sent them, and are not yet safe for a terminal. */
export type SettingChange = {
  /** What will happen. */
  readonly lines: readonly string[]
  /** What is changed, such as `2 ACLs`. */
  readonly subject: string
  apply(): Promise<unknown>
}

/** `absent` stands for a cluster that has no such things. */
async function orAbsent<T, A>(answer: Promise<T>, absent: A): Promise<T | A> {
  try {
    return await answer
  } catch (error) {
    const isAbsent =
      error instanceof KafkaError &&
      ['UNSUPPORTED_VERSION', 'SECURITY_DISABLED'].includes(error.error)
    if (isAbsent) return absent
    throw error
  }
}

/** The values that are not present, and a text such as `a=1, b=2 (now 3)`. */
export function differences<V>(
  wanted: ReadonlyMap<string, V>,
  present: ReadonlyMap<string, V> = new Map(),
) {
  const values = [...wanted].filter(([name, value]) => present.get(name) !== value)
  const now = (name: string) => (present.has(name) ? ` (now ${present.get(name)})` : '')
  return { values, text: values.map(([name, value]) => `${name}=${value}${now(name)}`).join(', ') }
}

export const allBrokers: Resource = { type: 'broker', name: '' }

/** The configurations that are set for all brokers. Secrets have no value, and are left out. */
export async function readBrokerConfigs(cluster: Cluster): Promise<Configs> {
  const entries = orThrow(await describeResource(cluster, allBrokers))
  return new Map(entries.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))
}

/** A new cluster sets `min.insync.replicas` by itself (KIP-966). */
export const withoutUsual = (configs: Configs): Configs =>
  new Map([...configs].filter(([name, value]) => name !== 'min.insync.replicas' || value !== '1'))

/** Of these groups, or of all (null). Groups without configurations of their own are left out. */
export async function readGroupConfigs(
  cluster: Cluster,
  groups: readonly string[] | null,
): Promise<Map<string, Configs>> {
  const names =
    groups ?? (await orAbsent(listConfigResources(cluster, ['group']), [])).map(({ name }) => name)
  const resources = names.toSorted().map((name) => ({ type: 'group', name }) as const)
  const wants = (_: string, source: string) => source === 'DYNAMIC_GROUP_CONFIG'
  const found = new Map<string, Configs>()
  for (const [{ name }, result] of await describeConfigs(cluster, resources, { wants })) {
    // Before Kafka 4.0, groups have no configurations.
    if (!result.ok && result.error.error === 'INVALID_REQUEST') continue
    const configs = new Map(orThrow(result).map((each) => [each.name, each.value ?? '']))
    if (configs.size > 0) found.set(name, configs)
  }
  return found
}

/** Null if the resource has the values already. Throws if the cluster would refuse them. */
export async function configChange(
  cluster: Cluster,
  resource: Resource,
  { wanted, present }: { wanted: Configs; present: Configs | undefined },
): Promise<SettingChange | null> {
  const { values, text } = differences(wanted, present)
  if (values.length === 0) return null
  const sets = values.map(([name, value]) => ({ operation: 'set', name, value }) as const)
  const alter = async (validateOnly: boolean) => {
    const changes = new Map([[resource, sets]])
    orThrow((await incrementalAlterConfigs(cluster, changes, { validateOnly })).get(resource)!)
  }
  await alter(true)
  const name = resource.type === 'group' ? `group ${resource.name}` : 'all brokers'
  return {
    lines: [`configure ${name}: ${text}`],
    subject: `the configs of ${name}`,
    apply: () => alter(false),
  }
}

/** The combinations that Kafka has quotas for. */
export const quotaEntities: readonly (readonly QuotaEntityType[])[] = [
  ['user'],
  ['client-id'],
  ['user', 'client-id'],
  ['ip'],
]

/** The user comes first. */
export const entityParts = ({ entity }: EntityQuotas) =>
  [...entity].sort(([a], [b]) => (a < b ? 1 : -1))
const entityKey = (each: EntityQuotas) => JSON.stringify(entityParts(each))

export async function readQuotas(cluster: Cluster): Promise<EntityQuotas[]> {
  const filters = quotaEntities.map((types) => new Map(types.map((type) => [type, undefined])))
  const found = filters.map((filter) => orAbsent(describeClientQuotas(cluster, filter), []))
  return (await Promise.all(found)).flat().sort((a, b) => (entityKey(a) < entityKey(b) ? -1 : 1))
}

/** Null if the entity has the quotas already. Throws if the cluster would refuse them. */
export async function quotaChange(
  cluster: Cluster,
  { wanted, present }: { wanted: EntityQuotas; present: readonly EntityQuotas[] },
): Promise<SettingChange | null> {
  const key = entityKey(wanted)
  const now = present.find((each) => entityKey(each) === key)
  const { values: changes, text } = differences(wanted.quotas, now?.quotas)
  if (changes.length === 0) return null
  const alter = (validateOnly: boolean) =>
    alterClientQuotas(cluster, { entity: wanted.entity, changes }, { validateOnly })
  await alter(true)
  const subject = quotaText(wanted)
  return { lines: [`set ${subject}: ${text}`], subject, apply: () => alter(false) }
}

export function quotaText(quotas: EntityQuotas): string {
  const names = entityParts(quotas).map(([type, name]) =>
    name === null ? `each ${type}` : `${type} ${name}`,
  )
  return `the quota of ${names.join(' with ')}`
}

export const aclKey = (acl: Acl) =>
  JSON.stringify(Object.keys(everyAcl).map((name) => acl[name as keyof Acl]))

/** Null if the cluster has no authorizer. */
export async function readAcls(cluster: Cluster): Promise<Acl[] | null> {
  const acls = await orAbsent(describeAcls(cluster, everyAcl), null)
  return acls?.sort((a, b) => (aclKey(a) < aclKey(b) ? -1 : 1)) ?? null
}

export const aclCount = ({ length }: readonly Acl[]): string =>
  length === 1 ? '1 ACL' : `${length} ACLs`

/** Null if the cluster has them all. */
export function aclChange(
  cluster: Cluster,
  { wanted, present }: { wanted: readonly Acl[]; present: readonly Acl[] },
): SettingChange | null {
  const keys = new Set(present.map(aclKey))
  const missing = wanted.filter((acl) => !keys.has(aclKey(acl)))
  if (missing.length === 0) return null
  return {
    lines: missing.map((acl) => `add the ACL: ${aclText(acl)}`),
    subject: aclCount(missing),
    // All at once, because the first ACLs may take the right to add the others.
    apply: () => createAcls(cluster, missing),
  }
}

/** `allow User:ann READ on topic orders`. */
export function aclText(acl: Acl): string {
  const permission = aclNameOf(aclPermissions, acl.permissionType).toLowerCase()
  const type = aclNameOf(aclResourceTypes, acl.resourceType).toLowerCase().replace('_', ' ')
  const name = acl.resourceName + (acl.patternType === patternTypes.PREFIXED ? ' (prefix)' : '')
  const host = acl.host === wildcard ? '' : ` from ${acl.host}`
  const operation = aclNameOf(aclOperations, acl.operation)
  return `${permission} ${acl.principal} ${operation} on ${type} ${name}${host}`
}

export async function readLogins(cluster: Cluster): Promise<Login[]> {
  const users = await orAbsent(describeUserScramCredentials(cluster, []), [])
  return users
    .sort((a, b) => (a.user < b.user ? -1 : 1))
    .flatMap(({ user, result }) => orThrow(result).map(({ mechanism }) => ({ user, mechanism })))
}

/**
 * The logins that the cluster lacks, each with the command that sets its password. No request reads
 * a password or its hash (KIP-554).
 */
export async function missingLogins(
  cluster: Cluster,
  { wanted, suggest }: { wanted: readonly Login[]; suggest: Suggest },
): Promise<{ user: string; command: string }[]> {
  if (wanted.length === 0) return []
  // If the cluster does not tell its users, each may need a password.
  const present = (await readLogins(cluster).catch(ignoreKafkaError)) ?? []
  const keys = new Set(present.map(({ user, mechanism }) => `${mechanism} ${user}`))
  return wanted
    .filter(({ user, mechanism }) => !keys.has(`${mechanism} ${user}`))
    .map(({ user, mechanism }) => ({
      user,
      command: suggest([
        'configs',
        '--alter',
        `--user=${user}`,
        '--add-config',
        `${mechanism}=[password=…]`,
      ]),
    }))
}
