/** Explains a denied request from the ACLs that apply to it. */
import { coversHost } from '../../protocol/acl-hosts.ts'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  everyUser,
  fitsPattern,
  patternTypes,
  wildcard,
} from '../../protocol/acls.ts'
import type { Refusal } from './clients.ts'
import type { Facts } from './facts.ts'

type Wanted = {
  readonly type: 'TOPIC' | 'GROUP'
  readonly name: string
  readonly operation: 'READ' | 'WRITE' | 'DESCRIBE'
}

/** The command changes only what this principal may do with this resource. */
export function explainDenial(
  { principal, clientHost }: Refusal,
  { type, name, operation }: Wanted,
  { acls = [], unanswered }: Facts,
): { evidence: string[]; command: string[] } {
  // ACLs compare hosts as text, in Java's notation.
  const host = clientHost === '::1' ? '0:0:0:0:0:0:0:1' : clientHost
  const resource = [`--${type.toLowerCase()}`, name]
  const access = ['--operation', operation.toLowerCase(), ...resource]
  const list = ['acls', '--list', ...resource, '--resource-pattern-type', 'match']
  if (unanswered?.includes('DescribeAcls')) return { evidence: [], command: list }
  const own = acls.filter(
    (acl) =>
      acl.resourceType === aclResourceTypes[type] &&
      fitsPattern(acl, name) &&
      (acl.principal === principal || acl.principal === everyUser),
  )
  const covers = (acl: Acl) =>
    acl.operation === aclOperations.ALL || acl.operation === aclOperations[operation]
  const deny = own.find(
    (acl) => acl.permissionType === aclPermissions.DENY && covers(acl) && coversHost(acl, host),
  )
  if (deny !== undefined) {
    const isNarrow =
      deny.principal === principal &&
      deny.operation === aclOperations[operation] &&
      deny.patternType === patternTypes.LITERAL &&
      deny.resourceName === name &&
      deny.host === host
    const where = deny.host === wildcard ? 'any host' : deny.host
    return {
      evidence: [
        `A DENY for ${deny.principal} from ${where} applies to it, and overrides any ALLOW.${isNarrow ? '' : ' Remove or narrow that ACL, which may also cover other clients.'}`,
      ],
      command: isNarrow
        ? ['acls', '--remove', '--deny-principal', principal, '--deny-host', host, ...access]
        : list,
    }
  }
  const allows = own.filter(
    (acl) =>
      acl.permissionType === aclPermissions.ALLOW && (covers(acl) || operation === 'DESCRIBE'),
  )
  if (allows.some((acl) => covers(acl) && coversHost(acl, host))) {
    const evidence = [
      'An ACL allows this now. It may be newer than the request, or the request may need another permission too.',
    ]
    return { evidence, command: list }
  }
  const hosts = [...new Set(allows.filter((acl) => !coversHost(acl, host)).map((acl) => acl.host))]
  const allow = ['acls', '--add', '--allow-principal', principal]
  if (hosts.length === 0) return { evidence: [], command: [...allow, ...access] }
  return {
    evidence: [`It's allowed from ${hosts.join(', ')}, which doesn't cover ${clientHost}.`],
    command: [...allow, '--allow-host', host, ...access],
  }
}
