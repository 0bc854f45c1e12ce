/**
 * Plans what a cluster has beside topics and offsets: configurations of groups, quotas, ACLs and
 * users. A copy adds and changes these, and removes none.
 */
import { createAcls, describeAcls } from '../../../client/admin/acls.ts'
import {
  describeConfigs,
  incrementalAlterConfigs,
  listConfigResources,
} from '../../../client/admin/configs.ts'
import {
  alterClientQuotas,
  describeClientQuotas,
  type EntityQuotas,
  type QuotaEntityType,
} from '../../../client/admin/quotas.ts'
import { describeUserScramCredentials } from '../../../client/admin/scram.ts'
import { orThrow } from '../../../client/result.ts'
import {
  type Acl,
  aclNameOf,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
  wildcard,
} from '../../../protocol/acls.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { plainWord } from '../../output/shell-word.ts'
import type { Machine } from '../../run/machine.ts'
import { counted } from './report.ts'
import type { Side, Sides } from './sides.ts'

/** The texts have names as the cluster sent them, and are not yet safe for a terminal. */
export type Change = {
  /** What will happen. */
  readonly lines: readonly string[]
  /** What has happened, such as `2 ACLs`. */
  readonly subject: string
  apply(): Promise<unknown>
}

export type SettingsPlan = {
  readonly changes: readonly Change[]
  /** What cannot be copied, and why. */
  readonly leftOut: readonly string[]
}

export type SettingsOptions = {
  /** The groups whose configurations are copied. */
  readonly groups: ReadonlySet<string> | 'all'
  readonly quotas: boolean
  readonly acls: boolean
  /** Whether to name the passwords and the configurations of brokers, which stay behind. */
  readonly notesRest: boolean
  readonly machine: Machine
}

/** ACLs come last, because they may take rights from the user who copies. */
export async function planSettings(
  sides: Sides,
  { groups, quotas, acls, notesRest, machine }: SettingsOptions,
): Promise<SettingsPlan> {
  const leftOut: string[] = []
  const changes: Change[] = []
  const plan = async (what: string, find: () => Promise<Change[]>) => {
    try {
      changes.push(...(await find()))
    } catch (error) {
      if (!(error instanceof KafkaError) || error.fate !== 'final') throw error
      leftOut.push(`${what}: ${error.message}`)
    }
  }
  await plan('configurations of groups', () => groupChanges(sides, groups, leftOut))
  if (quotas) await plan('quotas', () => quotaChanges(sides))
  if (acls) await plan('ACLs', () => aclChanges(sides, leftOut))
  if (notesRest) {
    await plan('configurations of brokers', () => noteBrokerConfigs(sides, leftOut))
    await plan('passwords', () => notePasswords(sides, machine, leftOut))
  }
  return { changes, leftOut }
}

/** Lets an error name its cluster. `absent` stands for a cluster that has no such things. */
async function ask<T, A>({ name }: Side, answer: Promise<T>, absent: A): Promise<T | A> {
  try {
    return await answer
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    if (error.error === 'UNSUPPORTED_VERSION' || error.error === 'SECURITY_DISABLED') return absent
    throw new KafkaError(error.error, `${name} answers: ${error.message}`, { cause: error })
  }
}

/** The values that the target does not have, and a text such as `a=1, b=2 (now 3)`. */
function differences<V>(
  wanted: ReadonlyMap<string, V>,
  present: ReadonlyMap<string, V> = new Map(),
) {
  const values = [...wanted].filter(([name, value]) => present.get(name) !== value)
  const now = (name: string) => (present.has(name) ? ` (now ${present.get(name)})` : '')
  return { values, text: values.map(([name, value]) => `${name}=${value}${now(name)}`).join(', ') }
}

async function groupChanges(
  { source, target }: Sides,
  groups: SettingsOptions['groups'],
  leftOut: string[],
): Promise<Change[]> {
  if (groups !== 'all' && groups.size === 0) return []
  const names =
    groups === 'all'
      ? (await ask(source, listConfigResources(source.cluster, ['group']), [])).map(
          ({ name }) => name,
        )
      : [...groups]
  const wanted = await groupConfigs(source, names.sort())
  const present = await groupConfigs(target, [...wanted.keys()])
  const changes: Change[] = []
  for (const [name, configs] of wanted) {
    const { values, text } = differences(configs, present.get(name))
    if (values.length === 0) continue
    const resource = { type: 'group', name } as const
    const sets = values.map(
      ([config, value]) => ({ operation: 'set', name: config, value }) as const,
    )
    const alter = async (validateOnly: boolean) =>
      (
        await incrementalAlterConfigs(target.cluster, new Map([[resource, sets]]), { validateOnly })
      ).get(resource)!
    const subject = `the configurations of group ${name}`
    const tried = await alter(true)
    if (!tried.ok) leftOut.push(`${subject}: ${target.name} answers: ${tried.error.message}`)
    else {
      const lines = [`configure group ${name}: ${text}`]
      changes.push({ lines, subject, apply: async () => orThrow(await alter(false)) })
    }
  }
  return changes
}

/** Only groups that have configurations of their own. */
async function groupConfigs(side: Side, names: readonly string[]) {
  const resources = names.map((name) => ({ type: 'group', name }) as const)
  const wants = (_: string, source: string) => source === 'DYNAMIC_GROUP_CONFIG'
  const found = new Map<string, Map<string, string>>()
  for (const [{ name }, result] of await describeConfigs(side.cluster, resources, { wants })) {
    // Before Kafka 4.0, groups have no configurations.
    if (!result.ok && result.error.error === 'INVALID_REQUEST') continue
    const entries = result.ok ? result.value : await ask(side, Promise.reject(result.error), [])
    if (entries.length > 0)
      found.set(name, new Map(entries.map((each) => [each.name, each.value ?? ''])))
  }
  return found
}

const quotaEntities: readonly (readonly QuotaEntityType[])[] = [
  ['user'],
  ['client-id'],
  ['user', 'client-id'],
  ['ip'],
]

async function quotaChanges({ source, target }: Sides): Promise<Change[]> {
  const quotasOf = async (side: Side) => {
    const filters = quotaEntities.map((types) => new Map(types.map((type) => [type, undefined])))
    const found = filters.map((filter) => ask(side, describeClientQuotas(side.cluster, filter), []))
    return (await Promise.all(found)).flat()
  }
  const partsOf = ({ entity }: EntityQuotas) => [...entity].sort(([a], [b]) => (a < b ? 1 : -1))
  const keyOf = (each: EntityQuotas) => JSON.stringify(partsOf(each))
  const wanted = await quotasOf(source)
  if (wanted.length === 0) return []
  const present = new Map((await quotasOf(target)).map((each) => [keyOf(each), each.quotas]))
  return wanted.flatMap((each) => {
    const { values, text } = differences(each.quotas, present.get(keyOf(each)))
    if (values.length === 0) return []
    const names = partsOf(each).map(([type, name]) =>
      name === null ? `each ${type}` : `${type} ${name}`,
    )
    const subject = `the quota of ${names.join(' with ')}`
    const apply = () => alterClientQuotas(target.cluster, { entity: each.entity, changes: values })
    return [{ lines: [`set ${subject}: ${text}`], subject, apply }]
  })
}

const everyAcl = {
  resourceType: aclResourceTypes.ANY,
  resourceName: null,
  patternType: patternTypes.ANY,
  principal: null,
  host: null,
  operation: aclOperations.ANY,
  permissionType: aclPermissions.ANY,
}

async function aclChanges({ source, target }: Sides, leftOut: string[]): Promise<Change[]> {
  const wanted = await ask(source, describeAcls(source.cluster, everyAcl), [])
  if (wanted.length === 0) return []
  const present = await ask(target, describeAcls(target.cluster, everyAcl), null)
  if (present === null) {
    leftOut.push(`${counted(wanted.length, 'ACL')}: ${target.name} has no authorizer`)
    return []
  }
  const keyOf = (acl: Acl) =>
    JSON.stringify(Object.keys(everyAcl).map((name) => acl[name as keyof Acl]))
  const keys = new Set(present.map(keyOf))
  const missing = wanted.filter((acl) => !keys.has(keyOf(acl)))
  if (missing.length === 0) return []
  const lines = missing.map((acl) => `add the ACL: ${aclText(acl)}`).sort()
  // One request, so that no resource has only a part of its ACLs.
  const apply = () => createAcls(target.cluster, missing)
  return [{ lines, subject: counted(missing.length, 'ACL'), apply }]
}

/** `allow User:ann to READ topic orders`. */
function aclText(acl: Acl): string {
  const permission = aclNameOf(aclPermissions, acl.permissionType).toLowerCase()
  const type = aclNameOf(aclResourceTypes, acl.resourceType).toLowerCase().replace('_', ' ')
  const name = acl.resourceName + (acl.patternType === patternTypes.PREFIXED ? ' (prefix)' : '')
  const host = acl.host === wildcard ? '' : ` from ${acl.host}`
  const operation = aclNameOf(aclOperations, acl.operation)
  return `${permission} ${acl.principal} ${operation} on ${type} ${name}${host}`
}

/** They would also change the target's own topics and clients. */
async function noteBrokerConfigs({ source, target }: Sides, leftOut: string[]): Promise<Change[]> {
  const configsOf = async (side: Side) => {
    const resource = { type: 'broker', name: '' } as const
    const described = describeConfigs(side.cluster, [resource])
    const entries = await ask(
      side,
      described.then((all) => orThrow(all.get(resource)!)),
      [],
    )
    return new Map(entries.map(({ name, value }) => [name, value ?? '…']))
  }
  const wanted = await configsOf(source)
  // A new cluster sets this one by itself (KIP-966).
  if (wanted.get('min.insync.replicas') === '1') wanted.delete('min.insync.replicas')
  if (wanted.size === 0) return []
  const { text } = differences(wanted, await configsOf(target))
  if (text !== '') leftOut.push(`the configurations of all brokers: ${text}`)
  return []
}

/** No request reads a password or its hash (KIP-554). */
async function notePasswords(
  { source, target }: Sides,
  { commands }: Machine,
  leftOut: string[],
): Promise<Change[]> {
  const loginsOf = async (side: Side) =>
    (await ask(side, describeUserScramCredentials(side.cluster, []), [])).flatMap(
      ({ user, result }) => orThrow(result).map(({ mechanism }) => ({ user, mechanism })),
    )
  const wanted = await loginsOf(source)
  if (wanted.length === 0) return []
  // If the target does not tell its users, each may need a password.
  const present = await loginsOf(target).catch(() => [])
  const keys = new Set(present.map(({ user, mechanism }) => `${mechanism} ${user}`))
  for (const { user, mechanism } of wanted) {
    if (keys.has(`${mechanism} ${user}`)) continue
    const command = `${commands.of('configs')}${target.option} --alter --user=${plainWord(user)} --add-config '${mechanism}=[password=…]'`
    leftOut.push(`the password of ${user}, which nobody can read. This sets one: ${command}`)
  }
  return []
}
