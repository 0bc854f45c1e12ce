/** PLAIN and SCRAM. */
import { systemHost } from '../../../../client/settings.ts'
import { illegalArgument } from '../../../../compat/exceptions.ts'
import { loginModules } from '../../../../security/jaas.ts'
import { plain } from '../../../../security/sasl/plain.ts'
import { newNonce, scram } from '../../../../security/sasl/scram.ts'
import { createCommandLogin } from './command-secret.ts'
import type { GivenSettings } from './given-settings.ts'
import { ensureModule, type Login } from './login.ts'

const scramModule = loginModules['SCRAM-SHA-512']

export function createPasswordLogin(
  mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512',
  settings: GivenSettings,
  command: string | undefined,
): Login {
  ensureModule(settings, [loginModules.PLAIN, scramModule])
  const { module, options } = settings.jaas
  const username = options.take('username')
  const password = options.take('password')
  // The passwords of a broker's users, in an entry that clients share with it.
  options.takeAll(/^user_/)
  if (username === undefined) {
    throw illegalArgument(
      module === null
        ? '--password-command needs a user name: set sasl.username'
        : 'sasl.jaas.config has no username',
    )
  }
  const isToken = module === scramModule && options.take('tokenauth')?.toLowerCase() === 'true'
  const toMechanism = (password: string) => {
    const credentials = { username, password, isToken }
    return mechanism === 'PLAIN'
      ? plain(credentials)
      : scram(mechanism, credentials, newNonce(systemHost.random))
  }
  const description = `${mechanism}: user ${username}`
  if (command !== undefined) {
    return createCommandLogin({ flag: '--password-command', command }, description, toMechanism)
  }
  if (password === undefined) throw illegalArgument('sasl.jaas.config has no password')
  return { describe: () => description, createMechanism: () => toMechanism(password) }
}
