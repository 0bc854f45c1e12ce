/** Creates and deletes ACLs. */
import { UserError } from '../base/user-error.ts'
import { createAcls, deleteAcls, describeAcls } from '../client/admin/acls.ts'
import type { Cluster } from '../client/cluster.ts'
import { aclOf, type Rule } from '../inspect/access/rules.ts'

export const addRules = (cluster: Cluster, rules: readonly Rule[]): Promise<void> =>
  createAcls(cluster, rules.map(aclOf))

/** As a filter, an ACL matches only itself. */
export async function removeRule(cluster: Cluster, rule: Rule): Promise<void> {
  // A deletion that is retried after a lost response matches nothing, so its answer can't tell.
  if ((await describeAcls(cluster, aclOf(rule))).length === 0)
    throw new UserError('this ACL has already been removed')
  await deleteAcls(cluster, [aclOf(rule)])
}
