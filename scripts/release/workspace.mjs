// The files of a release, and the record of which commit they came from and whether they passed.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

await import('../ts.mjs')
const { formatFileStems, readProject } = await import('./names.ts')
const { digest } = await import('./publishing/release.ts')

export const root = fileURLToPath(new URL('../..', import.meta.url))
export const { version, names } = readProject(root)

const directory = join(root, 'release')
const files = join(directory, 'files')
const stems = formatFileStems(names)

export const output = {
  directory,
  files,
  notes: join(directory, 'notes.md'),
  commit: join(directory, 'commit'),
  trial: join(directory, 'passed'),
  checksums: join(files, 'SHA256SUMS'),
  tarball: join(files, `${stems.tarball}-${version}.tgz`),
  wheel: join(files, `${stems.wheel}-${version}-py3-none-any.whl`),
  maven: join(files, `jackdaw-${version}-maven.tar`),
  sbom: join(files, `jackdaw-${version}.cdx.json`),
  images: ['x64', 'arm64'].map((cpu) => join(files, `jackdaw-${version}-image-linux-${cpu}.tar`)),
}

/** The format of `sha256sum`. */
export function computeChecksums() {
  const artifacts = readdirSync(files).filter((name) => name !== 'SHA256SUMS')
  const line = (name) => `${digest('sha256', readFileSync(join(files, name)))}  ${name}\n`
  return artifacts.sort().map(line).join('')
}

export function forgetTrial() {
  if (!existsSync(output.checksums)) throw new Error('Nothing is built. Run "npm run release".')
  rmSync(output.trial, { force: true })
}

export function recordTrial() {
  writeFileSync(output.trial, computeChecksums())
}

export function hasPassedTrial() {
  if (!existsSync(output.trial)) return false
  const actual = computeChecksums()
  return [output.trial, output.checksums].every((file) => readFileSync(file, 'utf8') === actual)
}

export const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim()

/** Runs a command, and shows its output. */
export function show(command, args, options = {}) {
  console.log(`$ ${command} ${args.join(' ')}`)
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: 'inherit', ...options })
  if (status !== 0) throw new Error(`${command} failed`, { cause: error })
}
