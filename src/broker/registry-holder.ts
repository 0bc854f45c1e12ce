/** The files of the process that holds the port of a local cluster's schema registry. */

import { orNull } from '../base/or-null.ts'
import type { Disk } from '../host/disk.ts'
import type { Random } from '../host/random.ts'

export interface RegistryHolder {
  /** Missing in the files of earlier releases, which listen on 127.0.0.1. */
  readonly host?: string
  readonly port: number
  readonly pid: number
  /** Tells this process from a later one with the same pid. */
  readonly identity: string | null
}

export const registryHost = '127.0.0.1'

/**
 * The secret with which the owner's tools prove themselves to the registry. Each holder of the port
 * has a new one, so a program that takes the port in between learns nothing of use.
 */
export interface OwnerToken {
  readonly port: number
  readonly token: string
}

type Files = { readonly disk: Pick<Disk, 'stat' | 'readFile'> }

const ownerTokenBytes = 32

export const createOwnerToken = (random: Random): string =>
  Buffer.from(random.bytes(ownerTokenBytes)).toString('base64url')

export const ownerTokenPath = (holderPath: string): string => `${holderPath}-token`

export const readRegistryHolder = (files: Files, path: string): RegistryHolder | null =>
  readJson(files, path)

export const readOwnerToken = (files: Files, holderPath: string): OwnerToken | null =>
  readJson(files, ownerTokenPath(holderPath))

/** Null if the file is missing, incomplete or another user's. */
function readJson<T>({ disk }: Files, path: string): T | null {
  if (disk.stat(path) === null) return null
  return orNull(() => JSON.parse(Buffer.from(disk.readFile(path)).toString()) as T)
}
