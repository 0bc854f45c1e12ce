/** The user's profile, whose access control list keeps other users out. File modes don't. */
import { spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { userInfo } from 'node:os'
import { isAbsolute, join, relative } from 'node:path'

let profile: string | undefined

/** Ignores the environment, so that all processes of a user agree on it. */
function findProfile(): string {
  profile ??= userInfo().homedir
  return profile
}

export const defaultLocalAppData = (): string => join(findProfile(), 'AppData', 'Local')

/** Holds the files that exist only while their process runs. */
export const runtimeDirectory = (): string => join(defaultLocalAppData(), 'jackdaw', 'runtime')

/** A full path, because Windows looks for a bare name in the working directory first. */
export const systemProgram = (name: string): string =>
  join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', name)

/** SYSTEM, Administrators and OWNER RIGHTS, which Python's `os.mkdir` also uses for mode 0700. */
const trustedSids = ['S-1-5-18', 'S-1-5-32-544', 'S-1-3-4']

export function makePrivateDirectory(path: string): void {
  const isNew = mkdirSync(path, { recursive: true }) !== undefined
  const fromProfile = relative(findProfile(), path)
  if (!isNew || !(fromProfile.startsWith('..') || isAbsolute(fromProfile))) return
  const grants = trustedSids.flatMap((sid) => ['/grant:r', `*${sid}:(OI)(CI)F`])
  // This fails on FAT, which has no access control. The pipes' secrets are never stored here.
  spawnSync(systemProgram('icacls.exe'), [path, '/inheritance:r', ...grants], { windowsHide: true })
}
