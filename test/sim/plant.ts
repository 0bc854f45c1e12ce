/** Bundles a simulation with one planted bug, and plays seeds until one finds it. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build, type Plugin } from 'esbuild'
import { projectRoot } from '../support/project.ts'
import type { Bug } from './bugs.ts'
import type { plays as Plays } from './seeds.ts'

/**
 * The source of the file with the bug. Throws if the text to replace does not occur exactly once.
 */
export function planted({ file, from, to, name }: Omit<Bug, 'sim'>): string {
  const text = readFileSync(join(projectRoot, file), 'utf8')
  if (text.split(from).length !== 2)
    throw new Error(`"${name}": ${file} does not contain this exactly once: ${from}`)
  return text.replace(from, () => to)
}

export interface Found {
  readonly seed: number
  readonly what: string
}

let unplanted: typeof Plays | undefined

/** Returns the first seed that fails with the bug and passes without it, or null if none does. */
export async function hunt(bug: Bug, seeds: number): Promise<Found | null> {
  const play = (await loadPlays([plantBug(bug)]))[bug.sim]
  for (let seed = 1; seed <= seeds; seed++) {
    const what = await play(seed)
    if (what === null) continue
    unplanted ??= await loadPlays()
    if ((await unplanted[bug.sim](seed)) === null) return { seed, what: what.split('\n', 1)[0]! }
  }
  return null
}

/** Outside a bundle, a lazy import takes real time, and a seed would play differently each time. */
export async function loadPlays(plugins: Plugin[] = []): Promise<typeof Plays> {
  const outfile = await bundle('seeds.ts', plugins)
  try {
    return (await import(pathToFileURL(outfile).href)).plays
  } finally {
    rmSync(outfile, { force: true })
  }
}

let count = 0

/** Bundles a part of the simulation into one file. The caller removes the file. */
export async function bundle(entry: string, plugins: Plugin[] = []): Promise<string> {
  const folder = join(projectRoot, 'node_modules', '.simulation')
  mkdirSync(folder, { recursive: true })
  const outfile = join(folder, `${process.pid}-${count++}.mjs`)
  await build({
    entryPoints: [join(projectRoot, 'test', 'sim', entry)],
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    packages: 'external',
    logLevel: 'silent',
    outfile,
    plugins,
  })
  return outfile
}

export function plantBug(bug: Omit<Bug, 'sim'>): Plugin {
  return {
    name: 'plant',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) =>
        path === join(projectRoot, bug.file) ? { contents: planted(bug), loader: 'ts' } : undefined,
      )
    },
  }
}
