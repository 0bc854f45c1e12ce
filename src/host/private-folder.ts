import { chmodSync, fstatSync, lstatSync, mkdirSync, mkdtempSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { UserError } from '../base/user-error.ts'
import { foreignOwnerText } from './ownership.ts'
import { isWindows } from './platform.ts'
import { namesIn, sharedTemporaryFolder, userId } from './user.ts'
import { makePrivateDirectory } from './windows/profile.ts'

const ownerOnly = 0o700
const others = 0o077
/** What `mkdtemp` appends. */
const random = 'XXXXXX'

/** The environment variable that chooses the directory for temporary files. */
export const temporaryVariable = isWindows ? 'TEMP' : 'TMPDIR'

/** Whether only its owner may read this file, or open file. Windows has no such modes. */
export function isPrivateFile(file: string | number): boolean {
  const stat = typeof file === 'number' ? fstatSync(file) : statSync(file)
  return isWindows || (stat.mode & others) === 0
}

/** The permissions of a new file, unless its writer or the user chooses others. */
const usualPermissions = 0o644

/**
 * Whether the file belongs to this user and has the usual permissions, so that everybody can read
 * it.
 */
export function isCommonFile(path: string): boolean {
  const { uid, mode } = statSync(path)
  return uid === userId() && (mode & 0o777) === usualPermissions
}

export const hideFile = (path: string): void => chmodSync(path, 0o600)

/**
 * Creates a folder that no other user can read, and its parents. Throws if it belongs to another
 * user.
 */
export const makePrivateFolder = isWindows ? makePrivateDirectory : makeOwnerOnlyFolder

function makeOwnerOnlyFolder(path: string): void {
  mkdirSync(path, { recursive: true, mode: ownerOnly })
  const { uid, mode } = statSync(path)
  if (uid !== userId()) {
    throw new Error(`${path} ${foreignOwnerText}`)
  }
  if ((mode & others) !== 0) chmodSync(path, ownerOnly)
}

/**
 * Creates a new folder for this user. Its path has at most `bytesMax` bytes, if the system has such
 * a place.
 */
export function makeTemporaryFolder(prefix: string, bytesMax = Number.POSITIVE_INFINITY): string {
  const usual = join(tmpdir(), prefix)
  // A comma would split the path in log.dirs.
  const fits = Buffer.byteLength(usual + random) <= bytesMax && !usual.includes(',')
  const path = fits ? usual : join(sharedTemporaryFolder(), prefix)
  try {
    return mkdtempSync(path)
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    throw new UserError(
      `can't create a temporary directory in ${dirname(path)} (${code})\nSet ${temporaryVariable} to a directory that you can write to.`,
      { cause },
    )
  }
}

/** The folders that `makeTemporaryFolder` has created for this user with this prefix. */
export const listTemporaryFolders = (prefix: string): string[] =>
  [...new Set([tmpdir(), sharedTemporaryFolder()])]
    .flatMap((parent) =>
      namesIn(parent)
        .filter((name) => name.startsWith(prefix) && name.length === prefix.length + random.length)
        .map((name) => join(parent, name)),
    )
    .filter((path) => isWindows || lstatSync(path, { throwIfNoEntry: false })?.uid === userId())
