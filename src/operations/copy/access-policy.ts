/** Finds out how a cluster authorizes clients. Brokers hide the authorizer's own configs. */

import { createAcls, deleteAcls } from '../../client/admin/acls.ts'
import { describeResource } from '../../client/admin/configs.ts'
import { awaitAcls } from '../../client/admin/propagation.ts'
import { statusOf } from '../../cluster/brokers.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  everyUser,
  patternTypes,
  wildcard,
} from '../../protocol/acls.ts'
import { errorName, KafkaError } from '../../protocol/errors.ts'
import { aclKey, readAcls } from '../cluster-settings.ts'
import type { Policy } from './access-rules.ts'
import type { Side } from './sides.ts'

export type ClusterPolicy = Policy & {
  /** Whether ACLs don't apply to this client. Null if only `testSuperUser` can tell. */
  readonly isSuperUser: boolean | null
}

/** A topic that doesn't exist and that no ACL is meant for. */
const probeTopic = 'jackdaw-copy-probe'

/** Null if the user may not list the ACLs. */
export async function readPolicy(
  side: Side,
  { host, home }: LocalCluster,
): Promise<ClusterPolicy | null> {
  const acls = await readAcls(side.cluster).catch((error) => {
    if (error instanceof KafkaError && error.fate === 'final') return undefined
    throw error
  })
  if (acls === undefined) return null
  if (acls === null) return { acls, allowsWithoutAcl: true, isSuperUser: true }
  if (side.isLocal) {
    const processes = statusOf(host, home).map(({ brokerProcess }) => brokerProcess)
    const { authorizer } = processes.find((found) => found?.authorizer !== undefined) ?? {}
    // ACLs don't apply to clients of a broker's Unix socket.
    return { acls, allowsWithoutAcl: authorizer?.allowsWithoutAcl ?? null, isSuperUser: true }
  }
  const [broker] = await side.cluster.listBrokers()
  if (!(await mayDescribeProbe(side, broker!))) {
    return { acls, allowsWithoutAcl: false, isSuperUser: false }
  }
  // The values are hidden, but a config that isn't set isn't listed at all.
  const configs = await describeResource(side.cluster, { type: 'broker', name: String(broker) })
  const maySet = (name: string) => !configs.ok || configs.value.some((entry) => entry.name === name)
  const isSuperUser = maySet('super.users') ? null : false
  if (!maySet('allow.everyone.if.no.acl.found'))
    return { acls, allowsWithoutAcl: false, isSuperUser }
  return { acls, allowsWithoutAcl: isSuperUser === false ? true : null, isSuperUser }
}

async function mayDescribeProbe({ cluster }: Side, broker: number): Promise<boolean> {
  const { topics } = await cluster.withConnection(
    { callName: 'describeTopics' },
    () => cluster.broker(broker),
    (on) => cluster.metadata([probeTopic], { on }),
  )
  return errorName(topics[0]!.errorCode) !== 'TOPIC_AUTHORIZATION_FAILED'
}

/**
 * Briefly denies everyone a topic that doesn't exist, which only a super user can still describe.
 */
export async function testSuperUser(side: Side): Promise<boolean> {
  const denial: Acl = {
    resourceType: aclResourceTypes.TOPIC,
    resourceName: probeTopic,
    patternType: patternTypes.LITERAL,
    principal: everyUser,
    host: wildcard,
    operation: aclOperations.DESCRIBE,
    permissionType: aclPermissions.DENY,
  }
  await createAcls(side.cluster, [denial])
  try {
    await awaitEnforced(side, [denial])
    return await mayDescribeProbe(side, (await side.cluster.listBrokers())[0]!)
  } finally {
    await deleteAcls(side.cluster, [denial])
  }
}

/** Resolves when every broker enforces the ACLs. */
export function awaitEnforced({ cluster }: Side, acls: readonly Acl[]): Promise<void> {
  return awaitAcls(cluster, (found) => {
    const present = new Set(found.map(aclKey))
    return acls.every((acl) => present.has(aclKey(acl)))
  })
}
