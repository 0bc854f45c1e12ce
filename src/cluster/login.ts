import type { ClusterHost } from './brokers.ts'
import type { Home } from './home.ts'
import { authorityPath } from './home.ts'
import { keepPassword, knownPasswords, newPassword } from './passwords.ts'
import { securedAddresses } from './secure.ts'

/** What a client needs for the listeners with TLS and a login. */
export interface Login {
  /** The addresses of these listeners, separated by commas. */
  readonly bootstrapServers: string
  /** The file with the certificate that the client has to trust, in PEM. */
  readonly authority: string
  readonly mechanism: string
  readonly username: string
  readonly password: string
}

/** It is short, because people read it in the output of their tests. */
const username = 'test'

/** Creates the user of a private cluster. `setPassword` sends the password to the brokers. */
export async function createLogin(
  host: Pick<ClusterHost, 'disk' | 'random'>,
  home: Home,
  setPassword: (user: string, password: string) => Promise<void>,
): Promise<Login> {
  // A home that is not deleted keeps the password, because other programs may know it.
  const password = knownPasswords(host, home).get(username) ?? newPassword(host.random)
  await setPassword(username, password)
  await keepPassword(host, home, { user: username, password })
  return {
    bootstrapServers: securedAddresses(host, home).join(','),
    authority: authorityPath(home),
    mechanism: 'SCRAM-SHA-512',
    username,
    password,
  }
}
