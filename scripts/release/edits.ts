/** Edits of the files that mention Jackdaw's published names or its version. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The text of each file, by its path. */
export type Files = ReadonlyMap<string, string>

const mentionsNames = [
  /^(?!test\/|bench\/|docs\/internals\/releasing\.md).*\.md$/,
  /^(examples|go|java|test\/fixtures)\//,
  /^(package(-lock)?\.json|python\/pyproject\.toml|src\/base\/version\.ts)$/,
  /^scripts\/package\/launcher\.sh$/,
]

export function readFiles(root: string): Files {
  const all = listTracked(root) ?? listSources(root)
  const paths = all.filter((path) => mentionsNames.some((kind) => kind.test(path)))
  return new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]))
}

/** Null without git, and in a source archive, even one that is unpacked in another repository. */
function listTracked(root: string): string[] | null {
  if (!existsSync(join(root, '.git'))) return null
  const { status, stdout } = spawnSync('git', ['ls-files', '-z'], { cwd: root, encoding: 'utf8' })
  return status === 0 ? stdout.split('\0') : null
}

const generated = /(^|\/)(node_modules|target|build|\.\w+)$|^(dist|coverage|release)$/

function listSources(root: string, directory = ''): string[] {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = directory + entry.name
    if (!entry.isDirectory()) return [path]
    return generated.test(path) ? [] : listSources(root, `${path}/`)
  })
}

/** Returns the paths of the files that changed. */
export function writeChanges(root: string, before: Files, after: Files): string[] {
  const changed = [...after].filter(([path, text]) => before.get(path) !== text)
  for (const [path, text] of changed) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return changed.map(([path]) => path)
}
