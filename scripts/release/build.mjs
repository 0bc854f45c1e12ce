// Builds every artifact. The same commit, tools and Debian packages give the same bytes.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { filesIn } from '../package/contents.mjs'
import { createSbom } from './sbom.mjs'
import { computeChecksums, git, names, output, root, show, version } from './workspace.mjs'

const { tarOf } = await import('../package/tar.ts')
const { packTarball } = await import('../package/tarball.ts')

export async function build() {
  const notes = readChangelogEntry()
  const isClean = git('status', '--porcelain') === ''
  const commit = git('rev-parse', 'HEAD') + (isClean ? '' : ' with uncommitted changes')
  rmSync(output.directory, { recursive: true, force: true })
  mkdirSync(output.files, { recursive: true })

  await packTarball(root, output.files)
  for (const script of ['package.mjs', 'image.mjs']) {
    show('node', [join(root, 'scripts', script)], { cwd: output.files })
  }
  const constraints = ['--build-constraints', 'python/build-constraints.txt']
  show('uv', ['build', '--wheel', ...constraints, '--out-dir', output.files, 'python'])
  rmSync(join(output.files, '.gitignore'), { force: true })
  buildJars()

  writeFileSync(output.sbom, `${JSON.stringify(createSbom(commit), null, 2)}\n`)
  writeFileSync(output.notes, notes)
  writeFileSync(output.commit, commit)
  writeFileSync(output.checksums, computeChecksums())
}

function readChangelogEntry() {
  const entries = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').split(/^## /m)
  const entry = entries.find((text) => text.startsWith(`${version}\n`))
  if (entry === undefined) throw new Error(`CHANGELOG.md has no entry "## ${version}". Add one.`)
  // The notes are shown outside the repository's tree, where a relative link leads nowhere.
  const base = names.repository === null ? '' : `${names.repository}/blob/v${version}/`
  return `${entry.slice(version.length).trim().replaceAll('](docs/', `](${base}docs/`)}\n`
}

/** A Maven repository with our group alone. Signatures have a date, so publishing adds them. */
function buildJars() {
  const repository = join(output.directory, 'maven')
  show('mvn', [
    ...['--batch-mode', '--quiet', '--file', 'java', '-Prelease', '-Dmaven.install.skip=true'],
    ...[`-DaltDeploymentRepository=release::file:${repository}`, 'clean', 'deploy'],
  ])
  const group = `${names.mavenGroup.replaceAll('.', '/')}/`
  const entries = filesIn(repository)
    .filter(({ path }) => path.startsWith(group) && !path.includes('maven-metadata'))
    .sort((one, other) => (one.path < other.path ? -1 : 1))
  writeFileSync(output.maven, tarOf(entries))
  rmSync(repository, { recursive: true })
}
