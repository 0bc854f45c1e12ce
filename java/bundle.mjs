// Writes the files that the jars carry. Maven runs this script, and Bundle.java reads the result.
//   node bundle.mjs program TARGET           Jackdaw, with native code for every platform
//   node bundle.mjs node TARGET PLATFORMS    Node.js for "host", "all" or a comma-separated list
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { buildIfStale } from '../scripts/dist.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const [kind, target, wantedPlatforms] = process.argv.slice(2)

if (!existsSync(join(root, 'node_modules', 'esbuild'))) runNpm(root, 'ci')
// This module needs the packages that were just installed.
const { fetchNativePackages, fetchNode, platforms } = await import(
  '../scripts/package/contents.mjs'
)

for (const name of ['classes/jackdaw-bundles', 'classes/META-INF', 'platforms']) {
  rmSync(join(target, name), { recursive: true, force: true })
}
if (kind === 'program') bundleProgram()
else for (const platform of listPlatforms()) bundleNode(platform)

function bundleProgram() {
  buildIfStale()
  // Compiled code belongs to this machine's Node, and dotfiles to a build in progress.
  const built = readdirSync(join(root, 'dist'))
    .filter((name) => name !== 'compiled' && !name.startsWith('.'))
    .map((name) => `dist/${name}`)
  const own = ['LICENSE', 'NOTICE', 'package.json', ...built].map((path) => ({
    path,
    bytes: readFileSync(join(root, path)),
  }))
  const native = fetchNativePackages([
    ...['linux-x64-gnu', 'linux-x64-musl', 'linux-arm64-gnu', 'linux-arm64-musl'],
    ...['darwin-x64', 'darwin-arm64', 'win32-x64-msvc'],
  ])
  writeBundle(join(target, 'classes'), 'jackdaw', [...own, ...native])
  // The bundle's files are compressed, so people and license scanners get a plain copy.
  const notices = 'THIRD-PARTY-NOTICES.txt'
  cpSync(join(root, 'dist', notices), join(target, 'classes', 'META-INF', notices))
}

function listPlatforms() {
  const known = Object.keys(platforms)
  if (wantedPlatforms === 'all') return known
  if (wantedPlatforms === 'host') {
    // On any other platform, the library needs a Node on the PATH.
    return known.filter(
      (name) => name === `${process.platform.replace('win32', 'win')}-${process.arch}`,
    )
  }
  const names = wantedPlatforms.split(',')
  const unknown = names.find((name) => !known.includes(name))
  if (unknown === undefined) return names
  console.error(`There is no Node.js for "${unknown}". Use host, all, or ${known.join(', ')}.`)
  process.exit(1)
}

/** Each platform gets its own jar, and is also part of the jar without a classifier. */
function bundleNode(platform) {
  const files = fetchNode(platform).map(({ path, bytes }) => ({
    path: path.endsWith('LICENSE') ? 'LICENSE' : path.replace('lib/', 'bin/'),
    bytes,
  }))
  const directory = join(target, 'platforms', platform)
  writeBundle(directory, `node-${platform}`, files)
  const license = files.find(({ path }) => path === 'LICENSE').bytes
  mkdirSync(join(directory, 'META-INF'))
  writeFileSync(join(directory, 'META-INF', `LICENSE-node-${platform}`), license)
  for (const name of ['LICENSE', 'NOTICE']) {
    cpSync(join(root, name), join(directory, 'META-INF', name))
  }
  cpSync(directory, join(target, 'classes'), { recursive: true })
}

function writeBundle(classes, name, files) {
  const directory = join(classes, 'jackdaw-bundles', name)
  // Bundle.java takes a size of 0 to mean that a file is missing.
  const sorted = files
    .filter(({ bytes }) => bytes.length > 0)
    .sort((one, other) => (one.path < other.path ? -1 : 1))
  const hash = createHash('sha256')
  const index = sorted.map(({ path, bytes }) => {
    const line = `${bytes.length} ${path}`
    hash.update(line).update(bytes)
    const file = join(directory, `${path}.gz`)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, gzipSync(bytes, { level: 4 }))
    return line
  })
  writeFileSync(join(directory, 'index'), [hash.digest('hex').slice(0, 16), ...index].join('\n'))
}

function runNpm(cwd, ...args) {
  const options = ['--no-audit', '--no-fund']
  // On Windows, npm is a batch file.
  const shell = process.platform === 'win32'
  const { status, error } = spawnSync('npm', [...args, ...options], {
    cwd,
    stdio: 'inherit',
    shell,
  })
  if (status !== 0) throw new Error(`npm ${args.join(' ')} failed`, { cause: error })
}
