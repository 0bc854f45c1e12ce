/** SCRAM credentials of users (KIP-554). Requests carry only salted and hashed passwords. */

import { pbkdf2Sync } from 'node:crypto'
import { type ScramMechanism, scramMechanisms } from '../../base/scram-keys.ts'
import { pollUntil } from '../../host/clock.ts'
import { alterUserScramCredentials as alterApi } from '../../protocol/apis/alter-user-scram-credentials.ts'
import { describeUserScramCredentials as describeApi } from '../../protocol/apis/describe-user-scram-credentials.ts'
import { code } from '../../protocol/errors.ts'
import { Cluster } from '../cluster.ts'
import { ensureNone, orThrow, type Result, resultOf } from '../result.ts'
import type { ClientOptions } from '../settings.ts'

export type ScramCredential = { readonly mechanism: string; readonly iterations: number }
export type UserCredentials = { user: string; result: Result<ScramCredential[]> }

/** The credentials of these users, or of all. Users without credentials are left out. */
export async function describeUserScramCredentials(
  cluster: Cluster,
  users: readonly string[],
): Promise<UserCredentials[]> {
  const callName = 'describeUserScramCredentials'
  return cluster.atController({ callName }, async (connection) => {
    const response = await connection.call(describeApi, { users: users.map((name) => ({ name })) })
    ensureNone(response.errorCode, response.errorMessage)
    return response.results
      .filter(({ errorCode }) => errorCode !== code('RESOURCE_NOT_FOUND'))
      .map(({ user, errorCode, errorMessage, credentialInfos }) => ({
        user,
        result: resultOf(errorCode, errorMessage, () =>
          credentialInfos.map(({ mechanism, iterations }) => ({
            mechanism: nameOf(mechanism),
            iterations,
          })),
        ),
      }))
  })
}

function nameOf(number: number): string {
  const found = Object.entries(scramMechanisms).find(([, each]) => each.number === number)
  return found?.[0] ?? 'UNKNOWN'
}

export type ScramChanges = {
  readonly user: string
  readonly deletions: readonly ScramMechanism[]
  readonly upsertions: readonly {
    readonly mechanism: ScramMechanism
    readonly iterations: number
    readonly password: string
  }[]
}

const saltSize = 24

export async function alterUserScramCredentials(
  cluster: Cluster,
  { user, deletions, upsertions }: ScramChanges,
): Promise<void> {
  const { random } = cluster.settings.host
  const callName = 'alterUserScramCredentials'
  await cluster.atController({ callName }, async (connection) => {
    const response = await connection.call(alterApi, {
      deletions: deletions.map((each) => ({
        name: user,
        mechanism: scramMechanisms[each].number,
      })),
      upsertions: upsertions.map(({ mechanism, iterations, password }) => {
        const { number, digest, size } = scramMechanisms[mechanism]
        const salt = random.bytes(saltSize)
        const saltedPassword = pbkdf2Sync(password, salt, iterations, size, digest)
        return { name: user, mechanism: number, iterations, salt, saltedPassword }
      }),
    })
    for (const each of response.results) ensureNone(each.errorCode, each.errorMessage)
  })
}

export const scramMechanismNames = Object.keys(scramMechanisms) as readonly ScramMechanism[]

/**
 * Makes a user, or changes the password. Resolves when the user can log in to each of the brokers
 * with these unix sockets.
 */
export async function setPassword(
  cluster: Cluster,
  { user, password, sockets }: { user: string; password: string; sockets: readonly string[] },
): Promise<void> {
  // Kafka changes only one credential of a user in each request.
  for (const mechanism of scramMechanismNames) {
    const iterations = scramMechanisms[mechanism].iterationsMin
    const upsertions = [{ mechanism, iterations, password }]
    await alterUserScramCredentials(cluster, { user, deletions: [], upsertions })
  }
  const { host } = cluster.settings
  await Promise.all(sockets.map((path) => untilUserIsKnown({ bootstrap: [{ path }], host }, user)))
}

/** Removes a user. Returns false if there is none with this name. */
export async function removeCredentials(cluster: Cluster, user: string): Promise<boolean> {
  const [found] = await describeUserScramCredentials(cluster, [user])
  if (found === undefined) return false
  for (const mechanism of scramMechanismNames) {
    if (!orThrow(found.result).some((each) => each.mechanism === mechanism)) continue
    await alterUserScramCredentials(cluster, { user, deletions: [mechanism], upsertions: [] })
  }
  return true
}

/** `setPassword` over the unix sockets of a local cluster. */
export async function setPasswordOver(
  sockets: readonly string[],
  user: string,
  password: string,
): Promise<void> {
  const cluster = new Cluster({ bootstrap: sockets.map((path) => ({ path })) })
  try {
    await setPassword(cluster, { user, password, sockets })
  } finally {
    cluster.close()
  }
}

const pollMs = 5
const knownTimeoutMs = 5000

/**
 * Resolves when this broker knows all credentials of a new user. It learns of them after the
 * controller, so a first login could fail before. Also resolves if that takes very long: the
 * credentials are committed.
 */
async function untilUserIsKnown(broker: ClientOptions, user: string): Promise<void> {
  const cluster = new Cluster(broker)
  const { clock } = cluster.settings.host
  try {
    const connection = await cluster.any()
    const isKnown = async () => {
      const { results } = await connection.call(describeApi, { users: [{ name: user }] })
      return results[0]?.credentialInfos.length === scramMechanismNames.length
    }
    await pollUntil(clock, isKnown, { timeoutMs: knownTimeoutMs, intervalMs: pollMs })
  } finally {
    cluster.close()
  }
}
