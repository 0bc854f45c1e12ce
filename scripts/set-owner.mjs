// npm run set-owner: sets the names under which Jackdaw is published, in the code and the docs.
// See docs/internals/releasing.md.
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'

await import('./ts.mjs')
const { applyNames } = await import('./release/apply-names.ts')
const { readFiles, writeChanges } = await import('./release/edits.ts')
const { deriveNames, readProject } = await import('./release/names.ts')

const root = fileURLToPath(new URL('..', import.meta.url))
const string = { type: 'string' }
const options = { repository: string, npm: string, pypi: string, image: string }

try {
  const project = readProject(root)
  if (project.names.repository !== null) {
    throw new Error('The names are already set. To change them, revert that change first.')
  }
  const names = deriveNames(parseArgs({ options }).values)
  const before = readFiles(root)
  const after = applyNames(before, names, project.version)
  const changed = writeChanges(root, before, after)
  for (const [kind, name] of Object.entries(names)) console.log(`${kind.padEnd(12)}${name}`)
  console.log(`\nChanged ${changed.length} files. Review them, then commit them all.`)
} catch (error) {
  console.error(error.message)
  console.error('Usage: npm run set-owner -- --repository URL --npm NAME --pypi NAME --image NAME')
  console.error('The name "jackdaw" is taken on npm and on PyPI, so choose names that are free.')
  process.exitCode = 1
}
