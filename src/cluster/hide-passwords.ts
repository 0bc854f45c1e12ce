/**
 * Earlier releases let everybody read the properties files of brokers, in which users put
 * passwords.
 */
import { hideFile, isCommonFile } from '../host/private-folder.ts'
import type { ClusterHost } from './brokers.ts'
import { type Home, propertiesPath } from './home.ts'
import { readWritten } from './settings/file.ts'

/**
 * Lets only the owner read the properties file of a broker if it has a password. Other permissions
 * than the usual ones are the user's choice, for example for a container.
 */
export function hidePasswords(
  { disk }: Pick<ClusterHost, 'disk'>,
  home: Home,
  id: number,
  onHidden: (message: string) => void,
): void {
  const path = propertiesPath(home, id)
  if (!isCommonFile(path)) return
  const properties = readWritten({ disk }, home, id)
  if (![...properties].some(([name, value]) => hasPassword(name, value))) return
  hideFile(path)
  onHidden(
    `${path} contains a password, so it is now readable only by you; use "chmod 640" to ` +
      'let its group read it too',
  )
}

const secret = /(?:password|passphrase|secret|\.key)$/
/** The password in the options of a login. A login for OAUTHBEARER may have none. */
const optionWithPassword = /\b(?:password|clientSecret|user_[^\s=]+)\s*=\s*"?(?!\$\{)[^\s";]/

/** Whether the value is a password. A variable only refers to a password in another place. */
export function hasPassword(name: string, value: string): boolean {
  if (name.endsWith('sasl.jaas.config')) return optionWithPassword.test(value)
  return secret.test(name) && value !== '' && !value.startsWith('${')
}
