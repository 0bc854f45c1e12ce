/** Copies the version in package.json to the files that can't read it from there. */
import type { Files } from './edits.ts'
import { formatFileStems, type Names } from './names.ts'

/** Leaves "Jackdaw 1.2.3" alone: in prose, it says which release was measured. */
export function applyVersion(files: Files, names: Names, version: string): Files {
  // npm, PyPI and Maven order pre-releases differently, and Go needs a new module path for 2.0.0.
  if (!/^[01]\.\d+\.\d+$/.test(version)) {
    throw new Error(`The version must be 0.MINOR.PATCH or 1.MINOR.PATCH, but it's ${version}.`)
  }
  const { tarball, wheel } = formatFileStems(names)
  const quote = (name: string) => name.replaceAll('.', '\\.')
  const published = [`${names.npm}@`, `${names.pypi}==`, `${names.image}:`, `${names.goModule}@v`]
  const prefixes = [
    'jackdaw[a-z_-]*(?:[-:@]|==|@v)',
    // The owner's names may be part of other projects' names.
    String.raw`(?<![\w/-])(?:${published.map(quote).join('|')})`,
    String.raw`(?<![\w-])${quote(tarball)}-(?=[\d.]+tgz)`,
    String.raw`(?<![\w-])${wheel}-(?=[\d.]+-py3)`,
    String.raw`<artifactId>jackdaw[a-z-]*</artifactId>\s*<version>`,
    '/releases/download/v',
    "jackdawVersion = '",
  ]
  // v0.0.0 is Go's placeholder for a replaced module.
  const mention = new RegExp(String.raw`(${prefixes.join('|')})(?!0\.0\.0)\d+\.\d+\.\d+`, 'g')
  return new Map(
    [...files].map(([path, text]) => [
      path,
      path === 'CHANGELOG.md' ? text : text.replace(mention, (_, prefix) => prefix + version),
    ]),
  )
}
