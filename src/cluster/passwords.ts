/**
 * The passwords of the users of a local cluster. `jackdaw user config` prints them. The brokers
 * cannot return them, because they only have hashes.
 */
import type { Random } from '../host/random.ts'
import { updateFile } from '../host/update-file.ts'
import type { ClusterHost } from './brokers.ts'
import { type Home, ownerOnly, passwordsPath } from './home.ts'
import { keepPrivate } from './secure.ts'

const passwordBytes = 18

export const newPassword = (random: Pick<Random, 'bytes'>): string =>
  Buffer.from(random.bytes(passwordBytes)).toString('base64url')

export function knownPasswords(
  { disk }: Pick<ClusterHost, 'disk'>,
  home: Pick<Home, 'root'>,
): Map<string, string> {
  const path = passwordsPath(home)
  if (disk.stat(path) === null) return new Map()
  return new Map(Object.entries(JSON.parse(Buffer.from(disk.readFile(path)).toString())))
}

/** With `password` null, forgets the user's password. */
export function keepPassword(
  host: Pick<ClusterHost, 'disk'>,
  home: Pick<Home, 'root'>,
  { user, password }: { readonly user: string; readonly password: string | null },
): Promise<void> {
  keepPrivate(home)
  const change = () => {
    const passwords = knownPasswords(host, home)
    if (password === null) passwords.delete(user)
    else passwords.set(user, password)
    return `${JSON.stringify(Object.fromEntries(passwords), null, 2)}\n`
  }
  return updateFile(host.disk, passwordsPath(home), change, ownerOnly)
}
