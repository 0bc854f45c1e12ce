/** Plans the ACLs of a copy, so that nobody can read a copy who can't read the original. */

import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { validateAcls } from '../../client/admin/acls.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import type { Acl } from '../../protocol/acls.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { aclChange, aclCount, aclKey, type SettingChange } from '../cluster-settings.ts'
import { awaitEnforced, type ClusterPolicy, readPolicy, testSuperUser } from './access-policy.ts'
import {
  anonymous,
  findExposure,
  findLostPermissions,
  type Need,
  narrowAcls,
  type Policy,
} from './access-rules.ts'
import type { Side, Sides } from './sides.ts'

export type AccessPlan = {
  /** Adds the ACLs and waits until they are enforced. It throws if the target rejects them. */
  readonly change: SettingChange | null
  /** Call this before any change. It throws if the ACLs would lock out the user who copies. */
  ensureNoLockout(): Promise<void>
  readonly leftOut: readonly string[]
  readonly warnings: readonly string[]
}

export type AccessRequest = {
  readonly topics: readonly { readonly origin: { readonly name: string }; readonly name: string }[]
  /** All of the source's ACLs, those of the topics, or none. With none, exposure is a warning. */
  readonly scope: 'all' | 'topics' | 'none'
  /** What the copy does in the target after it has added the ACLs. */
  readonly needs: readonly Need[]
  readonly local: LocalCluster
}

const skipHint = 'or copy without ACLs with --no-acls'
/** A refusal names this many topics or permissions. */
const namedMax = 10

/** Changes nothing. Throws if a copy would be more exposed than its original. */
export async function planAccess(sides: Sides, request: AccessRequest): Promise<AccessPlan> {
  const { source, target } = sides
  const { topics, scope, needs, local } = request
  const [from, to] = await Promise.all([readPolicy(source, local), readPolicy(target, local)])
  const nothing = { change: null, ensureNoLockout: async () => {}, leftOut: [] }
  if (from?.acls === null) return { ...nothing, warnings: warnAboutLogins(sides, to) }
  const wanted = from === null ? [] : selectAcls(from.acls, request)
  if (from === null || to === null) {
    const open = { acls: null, allowsWithoutAcl: true }
    const isPublic = from !== null && describeExposures(sides, topics, from, open).length === 0
    if (isPublic && wanted.length === 0) return { ...nothing, warnings: [] }
    const text =
      `not authorized to list the ACLs of ${(from === null ? source : target).name}, so more ` +
      'users may be able to read the copy than the original'
    if (scope === 'none') return { ...nothing, warnings: [text] }
    throw new UserError(`${text}\nAsk for DESCRIBE permission on the cluster, ${skipHint}.`)
  }
  const present = new Set(to.acls?.map(aclKey))
  const added = to.acls === null ? [] : wanted.filter((acl) => !present.has(aclKey(acl)))
  const after = { ...to, acls: to.acls && [...to.acls, ...added] }
  const exposures = describeExposures(sides, topics, from, after)
  const certain = exposures.filter(({ isCertain }) => isCertain).map(({ text }) => text)
  if (scope !== 'none' && certain.length > 0) {
    const fix =
      to.acls === null
        ? `Enable an authorizer in ${target.name}`
        : `Restrict access with "${formatCommand(['acls'], target.connect)}"`
    throw new UserError([...abbreviate(certain), `${fix}, ${skipHint}.`].join('\n'))
  }
  const lost = to.isSuperUser ? [] : findLostPermissions(to, added, target.principal, needs)
  if (lost.length > 0 && to.isSuperUser === false) throw lockoutError(target, lost)
  await validateAcls(target.cluster, added).catch(rejectAcls(target))
  return {
    change: planChange(target, added),
    async ensureNoLockout() {
      if (lost.length === 0) return
      if (!(await testSuperUser(target).catch(rejectAcls(target)))) throw lockoutError(target, lost)
    },
    leftOut:
      to.acls === null && wanted.length > 0
        ? [`${aclCount(wanted)}: ${target.name} has no authorizer`]
        : [],
    warnings:
      exposures.length > 0 ? exposures.map(({ text }) => text) : warnAboutLogins(sides, after),
  }
}

function selectAcls(acls: readonly Acl[], { scope, topics }: AccessRequest): readonly Acl[] {
  if (scope !== 'topics') return scope === 'all' ? acls : []
  const narrowed = topics.flatMap(({ origin, name }) => narrowAcls(acls, origin.name, name))
  return [...new Map(narrowed.map((acl) => [aclKey(acl), acl])).values()]
}

function describeExposures(
  { source, target }: Sides,
  topics: AccessRequest['topics'],
  from: Policy,
  to: Policy,
): { text: string; isCertain: boolean }[] {
  return topics.flatMap(({ origin, name }) => {
    const exposure = findExposure(
      { ...from, topic: origin.name },
      { ...to, topic: name },
      target.principal,
    )
    if (exposure === null) return []
    const text = exposure.isCertain
      ? `${exposure.readers.join(', ')} could read ${name} in ${target.name}, although ` +
        `${source.name} restricts ${origin.name}`
      : `${name} has no ACLs, so everyone can read the copy if ${target.name} has ` +
        'allow.everyone.if.no.acl.found=true, which brokers do not reveal'
    return { text: terminalText(text), isCertain: exposure.isCertain }
  })
}

/** Without ACLs, authentication alone may have protected the source. */
function warnAboutLogins({ source, target }: Sides, to: Policy | ClusterPolicy | null): string[] {
  const isOpen = target.principal === anonymous && to?.allowsWithoutAcl !== false
  if (!isOpen || target.isLocal || source.principal === anonymous) return []
  return [`you authenticate to ${source.name}, but ${target.name} accepts anonymous clients`]
}

function planChange(target: Side, added: readonly Acl[]): SettingChange | null {
  const change = aclChange(target.cluster, { wanted: added, present: [] })
  if (change === null) return null
  const apply = async () => {
    await change.apply().catch(rejectAcls(target))
    await awaitEnforced(target, added)
  }
  return { ...change, apply }
}

const rejectAcls =
  ({ name, connect }: Side) =>
  (cause: unknown): never => {
    if (!(cause instanceof KafkaError)) throw cause
    const fix =
      cause.error === 'UNSUPPORTED_VERSION'
        ? `Upgrade it with "${formatCommand(['features', 'upgrade', '--release-version', '4.4'], connect)}"`
        : 'Ask for ALTER permission on the cluster'
    throw new UserError(
      `${name} rejected the ACLs, so no records were copied: ${terminalText(cause.message)}\n` +
        `${fix}, ${skipHint}.`,
      { cause },
    )
  }

function lockoutError({ name, connect, principal }: Side, lost: readonly Need[]): UserError {
  const resources = new Map<string, { words: string[]; operations: Set<string> }>()
  for (const { operation, type, name: resource } of lost) {
    const flag = `--${type.toLowerCase().replace('_', '-')}`
    const words = type === 'CLUSTER' ? [flag] : [flag, resource]
    const operations = resources.get(words.join(' '))?.operations ?? new Set<string>()
    resources.set(words.join(' '), { words, operations: operations.add(operation) })
  }
  const commands = [...resources.values()].map(({ words, operations }) => {
    const flags = [...operations].flatMap((each) => ['--operation', each.replace('_', '')])
    const grant = ['--allow-principal', principal ?? 'User:NAME', ...flags, ...words]
    return `  ${formatCommand(['acls', '--add', ...grant], connect)}`
  })
  return new UserError(
    [
      `the source's ACLs would lock ${principal ?? 'you'} out of ${name} before the records are ` +
        'copied, so nothing was copied',
      `Copy as a super user, ${skipHint}. Unless an ACL denies it, you can also grant access first:`,
      ...abbreviate(commands),
    ].join('\n'),
  )
}

const abbreviate = (lines: readonly string[]): string[] =>
  lines.length <= namedMax
    ? [...lines]
    : [...lines.slice(0, namedMax), `and ${lines.length - namedMax} more`]
