// Writes dist/, and knows whether it is current.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const checkout = fileURLToPath(new URL('..', import.meta.url))

/** Every package is made from dist/, so what only a checkout needs is kept elsewhere. */
const sourceMapDirectory = join('.cache', 'source-maps')
const stampFile = join('.cache', 'build-stamp')

export async function writeBuild(bundler, root = checkout) {
  // Taken first, so that an edit during the build leaves the build stale.
  const sources = fingerprintSources(root)
  const { files, sourceMaps } = await bundler.bundle()
  replaceFiles(join(root, sourceMapDirectory), sourceMaps)
  replaceFiles(join(root, 'dist'), files)
  writeFileSync(join(root, stampFile), `${sources} ${fingerprintDist(root)}`)
}

export function isBuildStale(root = checkout) {
  return (
    readIfPresent(join(root, stampFile)) !== `${fingerprintSources(root)} ${fingerprintDist(root)}`
  )
}

/** Throws if the build fails, so that nothing goes on to run the old code. */
export function buildIfStale(root = checkout) {
  if (!isBuildStale(root)) return
  console.error('dist is out of date; building it')
  execFileSync(process.execPath, [join(root, 'scripts', 'build.mjs')], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
}

function fingerprintSources(root) {
  const sources = ['src', 'scripts'].flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true }).map((name) => join(directory, name)),
  )
  const hash = createHash('sha256')
  const files = ['package.json', 'package-lock.json', 'tsconfig.json', 'bin/node-version.js']
  for (const path of [...files, ...sources].sort()) {
    const stats = statSync(join(root, path), { throwIfNoEntry: false })
    if (stats?.isFile()) hash.update(`${path} ${stats.size} ${stats.mtimeMs}\n`)
  }
  return hash.digest('hex')
}

/** The loader contains a hash of all code, so this notices a dist/ from another build. */
function fingerprintDist(root) {
  const loader = readIfPresent(join(root, 'dist', 'load.cjs')) ?? ''
  return createHash('sha256').update(loader).digest('hex')
}

function replaceFiles(directory, files) {
  mkdirSync(directory, { recursive: true })
  const before = readdirSync(directory)
  for (const [name, text] of files) {
    if (readIfPresent(join(directory, name)) === text) continue
    const part = join(directory, `.${name}.${process.pid}`)
    writeFileSync(part, text)
    renameSync(part, join(directory, name))
  }
  for (const name of before) {
    // A name with a dot is a partial file that another build is writing.
    if (files.has(name) || name.startsWith('.')) continue
    // Running commands keep adding files to this directory, so it can be emptied but not removed.
    const paths =
      name === 'compiled'
        ? readdirSync(join(directory, name)).map((file) => join(name, file))
        : [name]
    for (const path of paths) rmSync(join(directory, path), { recursive: true, force: true })
  }
}

function readIfPresent(path) {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    if (error.code !== 'ENOENT') throw error
    return undefined
  }
}
