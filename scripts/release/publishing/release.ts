/** What the steps of publishing work with. */
import { createHash } from 'node:crypto'
import type { OwnedNames } from '../names.ts'

export type Registries = Readonly<
  Record<
    'npm' | 'pypiUpload' | 'pypiIndex' | 'central' | 'mavenRepository' | 'image' | 'github' | 'git',
    string
  >
>

export interface Release {
  readonly version: string
  readonly commit: string
  readonly notes: string
  readonly names: OwnedNames
  readonly registries: Registries
  readonly withMaven: boolean
  readonly files: {
    readonly all: readonly string[]
    readonly tarball: string
    readonly wheel: string
    readonly images: readonly string[]
    /** A directory with the layout of a Maven repository. */
    readonly maven: string
    readonly scratch: string
  }
  readonly env: Readonly<Record<string, string | undefined>>
  /** Returns the command's output, and throws if it fails. */
  run(command: string, args: string[], input?: string): string
  fetch(url: string, init: RequestInit): Promise<Response>
  sleep(durationMs: number): Promise<void>
  log(line: string): void
}

/** A step is pending while a registry processes what it has accepted. */
export type State = 'missing' | 'pending' | 'done'

export interface Step {
  readonly name: string
  /** Changes nothing. Throws if the state is unknown, or conflicts with this release. */
  read(): Promise<State>
  write(): unknown
}

export type RequestOptions = Omit<RequestInit, 'headers'> & {
  readonly headers?: Record<string, string>
  /** The error statuses that the caller handles. */
  readonly expected?: readonly number[]
}

export async function request(
  release: Release,
  url: string,
  { expected = [], ...init }: RequestOptions = {},
) {
  // Commands block this process, so it wouldn't notice that a server has closed an idle connection.
  const headers = { ...init.headers, connection: 'close' }
  const response = await release.fetch(url, { ...init, headers })
  const text = await response.text()
  if (!response.ok && !expected.includes(response.status)) {
    throw new Error(`${url} answered ${response.status}: ${text}`)
  }
  return { ok: response.ok, headers: response.headers, text }
}

export function readSecret({ env }: Release, name: string): string {
  if (!env[name]) throw new Error(`${name} isn't set. See docs/internals/releasing.md.`)
  return env[name]
}

export function createConflict(what: string): Error {
  return new Error(
    `${what} is already published with other contents. Publish the files of the first attempt, or release a new version.`,
  )
}

export function findNewerVersion(versions: readonly string[], own: string): string | undefined {
  return versions.find(
    (other) =>
      /^\d+\.\d+\.\d+$/.test(other) && other.localeCompare(own, 'en', { numeric: true }) > 0,
  )
}

export function digest(
  algorithm: string,
  bytes: Uint8Array | string,
  encoding: 'hex' | 'base64' = 'hex',
): string {
  return createHash(algorithm).update(bytes).digest(encoding)
}
