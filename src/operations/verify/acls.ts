/** Checks that the target has the source's ACLs, and none that let more users read a copy. */

import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { coversHost } from '../../protocol/acl-hosts.ts'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  everyUser,
  fitsPattern,
} from '../../protocol/acls.ts'
import { aclCount, aclKey, aclText, readAcls } from '../cluster-settings.ts'
import { readPolicy } from '../copy/access-policy.ts'
import type { Sides } from '../copy/sides.ts'
import type { Findings, TopicPair } from './findings.ts'

/** Returns the number of the source's ACLs that were compared. */
export async function compareAcls(
  { source, target }: Sides,
  { topics, isAll, local }: { topics: readonly TopicPair[]; isAll: boolean; local: LocalCluster },
  findings: Findings,
): Promise<number> {
  const originals = await readAcls(source.cluster)
  if (originals === null) return 0
  const copies = await readAcls(target.cluster)
  const [wasOpen, isOpen] = await Promise.all(
    [source, target].map(async (side) => (await readPolicy(side, local))?.allowsWithoutAcl ?? null),
  )
  const present = new Set(copies?.map(aclKey))
  const compared = new Set(isAll ? originals : [])
  const missing = new Set([...compared].filter((acl) => !present.has(aclKey(acl))))
  for (const { topic, name } of topics) {
    const [before, after] = [selectForTopic(originals, topic), selectForTopic(copies ?? [], name)]
    const rules = new Set(after.map(describeRule))
    for (const acl of before) {
      compared.add(acl)
      if (!rules.has(describeRule(acl))) missing.add(acl)
    }
    if (before.length === 0 && wasOpen === true) continue
    if (before.length === 0 && (wasOpen === null || (after.length === 0 && isOpen === null))) {
      findings.notes.add(
        'access to topics without ACLs depends on allow.everyone.if.no.acl.found, which was not compared',
      )
      continue
    }
    if (before.length === 0 && after.length === 0 && isOpen) {
      findings.differences.add(
        `${name}: everyone can read it in ${target.name}, but only super users in ${source.name}`,
      )
    }
    for (const acl of after) {
      const isReader = hasRule([acl], aclPermissions.ALLOW, acl)
      if (!isReader || acl.principal === target.principal) continue
      if (hasRule(before, aclPermissions.ALLOW, acl)) continue
      if (hasRule(after, aclPermissions.DENY, acl)) continue
      findings.differences.add(`${name}: only ${target.name} has the ACL: ${aclText(acl)}`)
    }
  }
  if (copies === null && missing.size > 0) {
    findings.differences.add(
      `${target.name} has no authorizer, so it doesn't enforce ${aclCount([...missing])}`,
    )
  } else {
    for (const acl of missing) {
      findings.differences.add(`${target.name} lacks the ACL: ${aclText(acl)}`)
    }
  }
  return compared.size
}

const selectForTopic = (acls: readonly Acl[], topic: string): Acl[] =>
  acls.filter((acl) => acl.resourceType === aclResourceTypes.TOPIC && fitsPattern(acl, topic))

/** An ACL without its resource. */
const describeRule = ({ principal, host, operation, permissionType }: Acl): string =>
  JSON.stringify([principal, host, operation, permissionType])

/** Whether one of the ACLs allows or denies READ for this principal and host. */
const hasRule = (acls: readonly Acl[], permission: number, { principal, host }: Acl): boolean =>
  acls.some(
    (acl) =>
      acl.permissionType === permission &&
      (acl.operation === aclOperations.READ || acl.operation === aclOperations.ALL) &&
      (acl.principal === principal || acl.principal === everyUser) &&
      coversHost(acl, host),
  )
