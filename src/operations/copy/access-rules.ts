/** Decides from ACLs who can read a topic, and what the user who copies would lose. */
import { coversHost } from '../../protocol/acl-hosts.ts'
import {
  type Acl,
  type AclOperation,
  type AclResourceType,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  everyUser,
  fitsPattern,
  patternTypes,
  wildcard,
} from '../../protocol/acls.ts'

export const anonymous = 'User:ANONYMOUS'

export type Policy = {
  /** Null if the cluster has no authorizer. */
  readonly acls: readonly Acl[] | null
  /** `allow.everyone.if.no.acl.found`. Brokers hide its value, so it can be unknown. */
  readonly allowsWithoutAcl: boolean | null
}

export type Need = {
  readonly operation: AclOperation
  readonly type: AclResourceType
  readonly name: string
}

const findCovering = (acls: readonly Acl[], { type, name }: Omit<Need, 'operation'>): Acl[] =>
  acls.filter((acl) => acl.resourceType === aclResourceTypes[type] && fitsPattern(acl, name))

/** The ACLs that apply to a topic, narrowed so that they apply to its copy and nothing else. */
export const narrowAcls = (acls: readonly Acl[], topic: string, name: string): Acl[] =>
  findCovering(acls, { type: 'TOPIC', name: topic }).map((acl) => ({
    ...acl,
    resourceName: name,
    patternType: patternTypes.LITERAL,
  }))

/** An ALLOW for one of these operations also allows the key. */
const impliedBy: { readonly [operation in AclOperation]?: readonly AclOperation[] } = {
  DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
}

const isDeny = ({ permissionType }: Acl): boolean => permissionType === aclPermissions.DENY

function concerns(acl: Acl, operation: AclOperation, principal: string): boolean {
  const operations = [operation, ...(isDeny(acl) ? [] : (impliedBy[operation] ?? []))]
  return (
    (acl.principal === principal || acl.principal === everyUser) &&
    (acl.operation === aclOperations.ALL ||
      operations.some((name) => aclOperations[name] === acl.operation))
  )
}

/** As a principal or a host, the wildcard stands for one that no ACL names. Null: unknown. */
function canRead(policy: Policy, topic: string, principal: string, host: string): boolean | null {
  if (policy.acls === null) return true
  const covering = findCovering(policy.acls, { type: 'TOPIC', name: topic })
  if (covering.length === 0) return policy.allowsWithoutAcl
  const matching = covering.filter(
    (acl) => concerns(acl, 'READ', principal) && coversHost(acl, host),
  )
  return matching.length > 0 && !matching.some(isDeny)
}

export type Exposure = {
  /** Those who may be able to read the copy but not the original, such as `User:bob`. */
  readonly readers: readonly string[]
  /** False if both sides rely on a default that is hidden. */
  readonly isCertain: boolean
}

/** Null if nobody gains access. The user who copies has the records anyway. */
export function findExposure(
  source: Policy & { readonly topic: string },
  target: Policy & { readonly topic: string },
  copier: string | null,
): Exposure | null {
  const acls = [source, target].flatMap((side) =>
    findCovering(side.acls ?? [], { type: 'TOPIC', name: side.topic }),
  )
  const principals = new Set([everyUser, ...acls.map(({ principal }) => principal)])
  if (copier !== null && copier !== anonymous) principals.delete(copier)
  const hosts = new Set([wildcard, ...acls.map(({ host }) => host)])
  const readers: string[] = []
  let isCertain = false
  for (const principal of principals) {
    for (const host of hosts) {
      const before = canRead(source, source.topic, principal, host)
      const after = canRead(target, target.topic, principal, host)
      if (before === true || after === false) continue
      if (before !== null || after !== null) isCertain = true
      if (principal === everyUser && host === wildcard) return { readers: ['everyone'], isCertain }
      const who = principal === everyUser ? 'everyone' : principal
      readers.push(host === wildcard ? who : `${who} from ${host}`)
      break
    }
  }
  return readers.length === 0 ? null : { readers, isCertain }
}

/**
 * The permissions that the added ACLs would take from a principal that isn't a super user. The
 * broker decides which host it sees, so an ALLOW for one host doesn't count and a DENY does.
 */
export function findLostPermissions(
  { acls, allowsWithoutAcl }: Policy,
  added: readonly Acl[],
  principal: string | null,
  needs: readonly Need[],
): Need[] {
  return needs.filter((need) => {
    const covering = findCovering(added, need)
    const isOwn = (acl: Acl) => concerns(acl, need.operation, principal ?? everyUser)
    if (covering.some((acl) => isDeny(acl) && isOwn(acl))) return true
    // The first ACL on a resource ends the default for everyone.
    const isFirst = covering.length > 0 && findCovering(acls ?? [], need).length === 0
    if (!isFirst || allowsWithoutAcl === false) return false
    return !covering.some((acl) => acl.host === wildcard && isOwn(acl))
  })
}
