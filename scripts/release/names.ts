/** The names under which Jackdaw is published. `npm run set-owner` stores them in package.json. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Names {
  /** The repository's web address, or null until the owner has set it. */
  readonly repository: string | null
  readonly npm: string
  readonly pypi: string
  readonly image: string
  readonly goModule: string
  readonly mavenGroup: string
}

export type ChosenNames = Record<'repository' | 'npm' | 'pypi' | 'image', string>
export type OwnedNames = Names & ChosenNames

/** Maven Central verifies these groups through the account, without a domain. */
const hostGroups: Record<string, string> = { 'github.com': 'io.github', 'gitlab.com': 'io.gitlab' }

const imagePath = '(/[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*)+'
const formats: Record<keyof ChosenNames, [format: RegExp, example: string]> = {
  repository: [
    /^https:\/\/[a-z0-9-]+(\.[a-z0-9-]+)+\/[A-Za-z0-9][\w-]*\/\w([\w.-]*\w)?$/,
    'https://HOST/OWNER/REPOSITORY',
  ],
  npm: [/^(@[a-z0-9][a-z0-9._-]*\/)?[a-z0-9][a-z0-9._-]*$/, 'NAME or @SCOPE/NAME, in lower case'],
  pypi: [/^[a-z0-9]+(-[a-z0-9]+)*$/, 'lower-case words joined by hyphens'],
  image: [
    new RegExp(String.raw`^[a-z0-9-]+(\.[a-z0-9-]+)+(:\d+)?${imagePath}$`),
    'REGISTRY/OWNER/NAME, in lower case and without a tag',
  ],
}

export function readProject(root: string): { version: string; names: Names } {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const chosen = { npm: manifest.name, ...manifest.release }
  const names =
    manifest.repository === undefined
      ? { ...chosen, repository: null, goModule: 'jackdaw', mavenGroup: 'jackdaw' }
      : deriveNames({ ...chosen, repository: manifest.repository.url.replace(/^git\+/, '') })
  return { version: manifest.version, names }
}

/** Throws if a registry wouldn't accept a name. */
export function deriveNames(given: Partial<ChosenNames>): OwnedNames {
  const repository = given.repository?.replace(/(\.git)?\/?$/, '')
  const chosen = { ...given, repository } as ChosenNames
  for (const [option, [format, example]] of Object.entries(formats)) {
    if (format.test(chosen[option as keyof ChosenNames] ?? '')) continue
    throw new Error(`--${option} must be ${example}.`)
  }
  if (chosen.npm === 'jackdaw') {
    throw new Error(
      'On npm, "jackdaw" is taken by an unrelated project. Choose a free name for --npm.',
    )
  }
  if (chosen.pypi === 'jackdaw') {
    throw new Error('On PyPI, "jackdaw" is an unrelated project. Choose another name for --pypi.')
  }
  const path = chosen.repository.slice('https://'.length)
  const [host, owner] = path.toLowerCase().split('/') as [string, string]
  const hostGroup = hostGroups[host] ?? host.split('.').reverse().join('.')
  return { ...chosen, goModule: `${path}/go`, mavenGroup: `${hostGroup}.${owner}` }
}

/** How the file names of the npm tarball and of the wheel begin. */
export function formatFileStems({ npm, pypi }: Names): { tarball: string; wheel: string } {
  return { tarball: npm.replace('@', '').replace('/', '-'), wheel: pypi.replaceAll('-', '_') }
}
