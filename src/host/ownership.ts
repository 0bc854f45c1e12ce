import { lstatSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { orNull } from '../base/or-null.ts'
import { namesIn, userId } from './user.ts'

/** Reaches the partition directories of a cluster without listing every segment. */
const depthMax = 3

/** The first file at or below `path` that belongs to another user. */
export function findForeignFile(path: string, depth = 0): { path: string; owner: string } | null {
  const uid = orNull(() => lstatSync(path).uid)
  if (uid === null) return null
  if (userId() >= 0 && uid !== userId()) return { path, owner: findUserName(uid) }
  for (const name of depth < depthMax ? namesIn(path) : []) {
    const found = findForeignFile(join(path, name), depth + 1)
    if (found !== null) return found
  }
  return null
}

function findUserName(uid: number): string {
  try {
    const entries = readFileSync('/etc/passwd', 'utf8').split('\n')
    const entry = entries.map((line) => line.split(':')).find((fields) => fields[2] === String(uid))
    if (entry !== undefined) return entry[0]!
  } catch {
    // Some containers have no user database.
  }
  return `user ${uid}`
}

/** Ends an error message. A broker that fails to start passes on only that message. */
export const foreignOwnerText = 'belongs to another user'
