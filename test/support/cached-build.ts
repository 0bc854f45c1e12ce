/** Builds test programs into `.cache`. A failed build throws, so that its tests fail. */
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Command } from './processes.ts'
import {
  type Available,
  cacheFolder,
  fetchEnvironment,
  mayFetch,
  notFetched,
  scratchFolder,
} from './project.ts'

const buildMsMax = 600_000

/** Keeps a build under a hash of the files that it is made from. */
export function remembered(
  name: string,
  files: readonly string[],
  build: (target: string) => void,
  command: (target: string) => Command,
): Available<Command> {
  const hash = createHash('sha256')
  for (const file of files) hash.update(readFileSync(file))
  const folderName = `${name}-${hash.digest('hex').slice(0, 12)}`
  const target = join(cacheFolder('clients'), folderName)
  const done = join(target, '.done')
  if (!existsSync(done)) {
    if (!mayFetch()) return { ok: false, reason: `${name} is ${notFetched}` }
    runExclusively(folderName, () => {
      if (existsSync(done)) return
      rmSync(target, { recursive: true, force: true })
      build(cacheFolder('clients', folderName))
      writeFileSync(done, '')
    })
  }
  return { ok: true, value: command(target) }
}

/** Several workers of a run may need the same build at once. */
export function runExclusively(name: string, work: () => void): void {
  const lock = join(scratchFolder(), `${name}.lock`)
  const deadline = performance.now() + buildMsMax
  for (;;) {
    try {
      mkdirSync(lock)
      break
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || performance.now() > deadline)
        throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
    }
  }
  try {
    work()
  } finally {
    rmSync(lock, { recursive: true })
  }
}

export function tool(command: string, args: readonly string[]): void {
  const { status, error, stdout, stderr } = spawnSync(command, args, {
    encoding: 'utf8',
    timeout: buildMsMax,
    env: fetchEnvironment(),
  })
  if (status === 0) return
  const output = `${error?.message ?? ''}${stdout ?? ''}${stderr ?? ''}`.trim()
  throw new Error(`${command} ${args.join(' ')} failed:\n${output.slice(-4000)}`)
}
