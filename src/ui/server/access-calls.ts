/** Calls for the users of a cluster and for its ACLs. */

import { describeMissingName } from '../../base/missing-name.ts'
import { UserError } from '../../base/user-error.ts'
import { removeCredentials, setPassword } from '../../client/admin/scram.ts'
import type { Cluster } from '../../client/cluster.ts'
import { answeringBrokers } from '../../cluster/brokers.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { keepPassword, newPassword } from '../../cluster/passwords.ts'
import { securedAddresses } from '../../cluster/secure.ts'
import { readRules, readUsers } from '../../inspect/access/access.ts'
import { addRules, removeRule } from '../../operations/access-rules.ts'
import type { CallTable } from './console.ts'

/** A local cluster keeps the passwords for `jackdaw user config`, as with `jackdaw user`. */
export function accessCalls(cluster: Cluster, local: LocalCluster | null) {
  return {
    users: { run: () => readUsers(cluster) },
    addUser: {
      isChange: true,
      async run({ user, password: given, isNew }) {
        const exists = async () => (await readUsers(cluster)).some(({ name }) => name === user)
        if (isNew && (await exists()))
          throw new UserError(`user ${user} was added meanwhile, so its password wasn't changed`)
        // A script says neither.
        if (isNew === false && !(await exists()))
          throw new UserError(`user ${user} was removed meanwhile, so it wasn't added again`)
        const password = given === '' ? newPassword(cluster.settings.host.random) : given
        const brokers = local === null ? [] : answeringBrokers(local.host, local.home)
        await setPassword(cluster, { user, password, sockets: brokers.map(({ socket }) => socket) })
        if (local !== null) await keepPassword(local.host, local.home, { user, password })
        return {
          madePassword: given === '' ? password : null,
          lacksListener: local !== null && securedAddresses(local.host, local.home).length === 0,
        }
      },
    },
    removeUser: {
      isChange: true,
      async run({ user }) {
        if (!(await removeCredentials(cluster, user)))
          throw new UserError(describeMissingName('user', user))
        if (local !== null) await keepPassword(local.host, local.home, { user, password: null })
      },
    },
    rules: { run: () => readRules(cluster) },
    addRules: { isChange: true, run: (rules) => addRules(cluster, rules) },
    removeRule: { isChange: true, run: (rule) => removeRule(cluster, rule) },
  } satisfies Partial<CallTable>
}
