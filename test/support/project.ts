import { accessSync, constants, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The folder of this project. */
export const projectRoot = fileURLToPath(new URL('../..', import.meta.url)).replace(/\/$/, '')

/**
 * A folder for programs that tests fetch and build. git ignores it. It is created at the first
 * call.
 */
export function cacheFolder(...parts: string[]): string {
  const folder = join(projectRoot, '.cache', ...parts)
  mkdirSync(folder, { recursive: true })
  return folder
}

/** A temporary folder that child processes share. The process that asks first removes it. */
export function scratchFolder(): string {
  if (process.env.JACKDAW_SCRATCH === undefined) {
    const folder = mkdtempSync(join(tmpdir(), 'jackdaw-scratch-'))
    process.env.JACKDAW_SCRATCH = folder
    process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  }
  return process.env.JACKDAW_SCRATCH
}

/**
 * With NODE_EXTRA_CA_CERTS, Node parses certificates at every start, which takes as long as a short
 * command. Only downloads need them, and get them from `fetchEnvironment`.
 */
export function setCertificatesAside(): void {
  const file = process.env.NODE_EXTRA_CA_CERTS
  if (file !== undefined) process.env.JACKDAW_FETCH_CERTS = file
  delete process.env.NODE_EXTRA_CA_CERTS
}

export const fetchEnvironment = (): NodeJS.ProcessEnv => ({
  NODE_EXTRA_CA_CERTS: process.env.JACKDAW_FETCH_CERTS,
  ...process.env,
})

/** The path of a command on this machine, or null. */
export function which(command: string): string | null {
  for (const folder of (process.env.PATH ?? '').split(delimiter)) {
    const path = join(folder, command)
    try {
      accessSync(path, constants.X_OK)
      return path
    } catch {
      // Try the next folder.
    }
  }
  return null
}

/** Something that this machine may lack, or the reason why it is missing. */
export type Available<T> = { ok: true; value: T } | { ok: false; reason: string }

/**
 * Whether tests may fetch optional programs (Apache Kafka, client libraries). `npm test` uses only
 * what is there already. `npm run transcripts`, `npm run clients` and CI may fetch.
 */
export function mayFetch(): boolean {
  return process.env.JACKDAW_FETCH === '1'
}

/** The reason for something that could be fetched. */
export const notFetched = 'not fetched yet (JACKDAW_FETCH=1 fetches it)'
