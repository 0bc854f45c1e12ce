/** Reads a cluster's users and ACLs. */
import { describeAcls } from '../../client/admin/acls.ts'
import { describeUserScramCredentials } from '../../client/admin/scram.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import { everyAcl } from '../../protocol/acls.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { type Rule, ruleOf } from './rules.ts'

export interface UserView {
  readonly name: string
  readonly mechanisms: readonly string[]
}

/** The users whose passwords the cluster keeps. Others log in with certificates or tokens. */
export async function readUsers(cluster: Cluster): Promise<UserView[]> {
  const found = await describeUserScramCredentials(cluster, [])
  return found.map(({ user, result }) => ({
    name: user,
    mechanisms: orThrow(result)
      .map(({ mechanism }) => mechanism)
      .sort(),
  }))
}

/** Null if the cluster has no authorizer. */
export async function readRules(cluster: Cluster): Promise<Rule[] | null> {
  try {
    return (await describeAcls(cluster, everyAcl)).map(ruleOf)
  } catch (error) {
    if (error instanceof KafkaError && error.error === 'SECURITY_DISABLED') return null
    throw error
  }
}
