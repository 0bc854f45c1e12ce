/** `jackdaw user`: creates and removes users that can log in to the local cluster. */

import { describeMissingName } from '../../../base/missing-name.ts'
import { lastWord } from '../../../base/shell-word.ts'
import {
  describeUserScramCredentials,
  removeCredentials,
  setPassword,
} from '../../../client/admin/scram.ts'
import { Cluster } from '../../../client/cluster.ts'
import { orThrow } from '../../../client/result.ts'
import { answeringBrokers, ClusterError } from '../../../cluster/brokers.ts'
import { findOrStartLocal } from '../../../cluster/local.ts'
import { keepPassword, newPassword } from '../../../cluster/passwords.ts'
import { securedAddresses } from '../../../cluster/secure.ts'
import { readTextFile } from '../../../host/files.ts'
import { contactSettings } from '../../connect/contact.ts'
import { offerLocalEvidence } from '../../connect/local-evidence.ts'
import { jsonLine } from '../../output/json.ts'
import { announce, announceLine } from '../../output/messages.ts'
import { formatTable } from '../../output/table.ts'
import type { Context } from '../../run/context.ts'

export interface AddUserOptions {
  readonly password?: string
  /** A file with the password. Everybody can see the arguments in the list of processes. */
  readonly passwordFile?: string
}

/** Creates a user, or changes the password of an existing one. */
export async function addUser(
  context: Context,
  name: string,
  { password: given, passwordFile }: AddUserOptions,
): Promise<void> {
  const { host } = context
  if (name === '') throw new ClusterError('the user name is empty')
  if (given !== undefined && passwordFile !== undefined) {
    throw new ClusterError('--password cannot be used with --password-file')
  }
  const chosen = passwordFile === undefined ? given : passwordIn(passwordFile)
  if (chosen === '') throw new ClusterError('the password is empty')
  const password = chosen ?? newPassword(host.random)
  await makeUser(context, name, password)
  const made = chosen === undefined ? ` with the password ${password}` : ''
  const next =
    securedAddresses(host, context.home).length === 0
      ? ' once the cluster has a SASL listener: run "jackdaw stop", then "jackdaw start --secure"'
      : `; run "jackdaw user config --for java ${lastWord(name)}" to print the client settings`
  announce(
    context,
    `Added user ${name}, who can log in${made}${next}`,
    `${name} can log in${made}${next}\n`,
  )
}

/** Resolves when the user can log in to each broker. */
async function makeUser(context: Context, user: string, password: string): Promise<void> {
  const { host, home } = context
  const sockets = answeringBrokers(host, home).map(({ socket }) => socket)
  await withLocalCluster(context, (cluster) => setPassword(cluster, { user, password, sockets }))
  await keepPassword(host, home, { user, password })
}

function passwordIn(path: string): string {
  try {
    return readTextFile(path).trimEnd()
  } catch (cause) {
    throw new ClusterError(`cannot read the password: ${(cause as Error).message}`, { cause })
  }
}

export async function listUsers(
  context: Context,
  { json = false }: { readonly json?: boolean } = {},
): Promise<void> {
  const users = await withLocalCluster(context, (cluster) =>
    describeUserScramCredentials(cluster, []),
  )
  const { stdout } = context.machine
  if (json) {
    const listed = users.map(({ user, result }) => ({
      user,
      mechanisms: orThrow(result)
        .map(({ mechanism }) => mechanism)
        .sort(),
    }))
    stdout.write(jsonLine(listed.sort((a, b) => (a.user < b.user ? -1 : 1))))
    return
  }
  if (users.length === 0) {
    announceLine(context, 'no users; run "jackdaw user add NAME" to create one')
    return
  }
  const rows = users.map(({ user, result }) => [
    user,
    orThrow(result)
      .map(({ mechanism }) => mechanism)
      .sort()
      .join(', '),
  ])
  rows.sort(([a], [b]) => (a! < b! ? -1 : 1))
  const head = ['USER', 'LOGS IN WITH']
  stdout.write(formatTable({ head, rows, shapes: ['left', 'left'] }, context.machine))
}

/** Removes a user. Open connections of this user stay open. */
export async function removeUser(context: Context, name: string): Promise<void> {
  const existed = await withLocalCluster(context, (cluster) => removeCredentials(cluster, name))
  if (!existed) throw new ClusterError(describeMissingName('user', name))
  await keepPassword(context.host, context.home, { user: name, password: null })
  announce(context, `Removed user ${name}.`, `${name} can no longer log in\n`)
}

async function withLocalCluster<T>(
  { machine, host, home }: Context,
  run: (cluster: Cluster) => Promise<T>,
): Promise<T> {
  const bootstrap = await findOrStartLocal({
    host,
    env: machine.env,
    home: home.root,
    autoStart: false,
    onStarting: () => {},
    advice: 'start one with "jackdaw start --secure"',
  })
  const cluster = new Cluster({
    bootstrap,
    ...contactSettings('jackdaw', machine),
    ...offerLocalEvidence(machine, home.root, { bootstrap, isLocal: true }),
  })
  try {
    return await run(cluster)
  } finally {
    cluster.close()
  }
}
