/** Bundles Jackdaw's consumer as one of the programs of `test/client-libraries`. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import type { Command } from './processes.ts'
import { projectRoot } from './project.ts'

const bundles = join(projectRoot, 'node_modules', '.member')

let bundled: Promise<string> | undefined

/** The names of several assignors are separated by `+`. */
export async function ownMember(assignors: string): Promise<Command> {
  bundled ??= bundleMember()
  return { command: process.execPath, args: [await bundled, assignors] }
}

async function bundleMember(): Promise<string> {
  mkdirSync(bundles, { recursive: true })
  const outfile = join(bundles, `member-${process.pid}.mjs`)
  await build({
    entryPoints: [join(projectRoot, 'test', 'support', 'member', 'member.ts')],
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    packages: 'external',
    logLevel: 'silent',
    outfile,
  })
  return outfile
}
