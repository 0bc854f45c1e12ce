/**
 * Runs the real build on Jackdaw's macOS code paths. On Linux, `as-darwin.cjs` changes what Node.js
 * reports, and `bsd-calls.c` what the kernel does. On a Mac, nothing is simulated.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import type { Session } from '../e2e/session.ts'
import { projectRoot, which } from '../support/project.ts'

export const isSimulated = process.platform === 'linux'
export const canRunAsMacOs = isSimulated ? which('cc') !== null : process.platform === 'darwin'

/** Returns the assignment that puts a command into a sandbox, where `ps` and `lsof` can't run. */
export function runAsMacOs({ folder, env }: Pick<Session, 'folder' | 'env'>): { sandbox: string } {
  const blocked = join(folder, 'sandbox')
  mkdirSync(blocked)
  for (const name of ['ps', 'lsof']) {
    writeFileSync(join(blocked, name), '#!/bin/sh\nexit 126\n', { mode: 0o755 })
  }
  if (isSimulated) {
    const library = join(folder, 'bsd-calls.so')
    const source = join(import.meta.dirname, 'bsd-calls.c')
    execFileSync('cc', ['-shared', '-fPIC', '-o', library, source])
    env.LD_PRELOAD = library
    // esbuild looks for its binary when it first runs, and would choose the one for macOS.
    const binary = `node_modules/@esbuild/linux-${process.arch}/bin/esbuild`
    env.ESBUILD_BINARY_PATH = join(projectRoot, binary)
    env.NODE_OPTIONS = `--require "${join(import.meta.dirname, 'as-darwin.cjs')}"`
  }
  return { sandbox: `PATH="${blocked}${delimiter}$PATH"` }
}
