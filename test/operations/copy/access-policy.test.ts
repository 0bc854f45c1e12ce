import { expect, test } from 'vitest'
import type { LocalCluster } from '../../../src/cluster/local-cluster.ts'
import { readPolicy } from '../../../src/operations/copy/access-policy.ts'
import { type Configs, Simulation, withAuthorizer } from '../simulated-clusters.ts'

const closed = { 'authorizer.class.name': withAuthorizer['authorizer.class.name'] }
const superUsers = { 'super.users': 'User:ANONYMOUS' }

test.each<[string, Configs, allowsWithoutAcl: boolean | null, isSuperUser: boolean | null]>([
  ['no authorizer', {}, true, true],
  ['an open default', withAuthorizer, true, false],
  ['super users', { ...closed, ...superUsers }, false, null],
  ['super users and a hidden default', { ...withAuthorizer, ...superUsers }, null, null],
])('a copy infers the policy of a cluster with %s', (_, configs, allowsWithoutAcl, isSuperUser) =>
  Simulation.run(async (simulation) => {
    const side = await simulation.start('kafka', configs)
    const acls = 'authorizer.class.name' in configs ? [] : null
    const policy = await readPolicy(side, {} as LocalCluster)
    expect(policy).toEqual({ acls, allowsWithoutAcl, isSuperUser })
  }),
)
