/**
 * The user of this process. There may be no entry in passwd, for example with `docker run --user
 * 4711` or on OpenShift.
 */

import fs from 'node:fs'
import { homedir, tmpdir, userInfo } from 'node:os'
import { dirname, isAbsolute, join } from 'node:path'
import { orNull, succeeds } from '../base/or-null.ts'
import { isWindows } from './platform.ts'
import { defaultLocalAppData } from './windows/profile.ts'

/** -1 on systems without such numbers. */
export const userId = (): number => process.getuid?.() ?? -1

/** The folder that HOME names, or that of the user's entry. Null without both. */
export const homeFolder = (): string | null => orNull(homedir)

/** The folder of the user's entry, whatever HOME says. */
export const entryHomeFolder = (): string | null => orNull(() => userInfo().homedir)

/** The same folder for all processes of this machine. TMPDIR may differ between shells. */
export const sharedTemporaryFolder = (): string =>
  !isWindows && fs.existsSync('/tmp') ? '/tmp' : tmpdir()

type Environment = { readonly [name: string]: string | undefined }

const xdgFolders = {
  data: ['XDG_DATA_HOME', '.local/share'],
  config: ['XDG_CONFIG_HOME', '.config'],
  state: ['XDG_STATE_HOME', '.local/state'],
} as const

/**
 * Jackdaw's directory for one kind of file: below %LOCALAPPDATA% on Windows, and as in the XDG base
 * directory specification elsewhere. `findFallbackHome` is for a user without a home directory.
 */
export function findUserFolder(
  kind: keyof typeof xdgFolders,
  env: Environment,
  findFallbackHome: () => string,
): string {
  const [variable, usual] = xdgFolders[kind]
  const named = env[variable] ?? ''
  if (isAbsolute(named)) return join(named, 'jackdaw')
  if (isWindows) return join(env.LOCALAPPDATA || defaultLocalAppData(), 'jackdaw', kind)
  return join(homeFolder() ?? findFallbackHome(), usual, 'jackdaw')
}

/**
 * sun_path has 108 bytes on Linux and 104 on macOS, including the final zero. The name of a pipe
 * doesn't contain the path.
 */
export const socketPathBytesMax = isWindows ? Number.POSITIVE_INFINITY : 103

/** Whether the folder exists, or this user may create it. */
export function canExist(folder: string): boolean {
  if (fs.existsSync(folder)) return true
  let parent = dirname(folder)
  while (!fs.existsSync(parent) && dirname(parent) !== parent) parent = dirname(parent)
  return succeeds(() => fs.accessSync(parent, fs.constants.W_OK | fs.constants.X_OK))
}

export function namesIn(folder: string): string[] {
  return orNull(() => fs.readdirSync(folder)) ?? []
}
