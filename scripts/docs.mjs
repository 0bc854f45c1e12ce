// Writes the pages of docs/ that are generated from the sources: docs/reference/protocol.md,
// docs/reference/configuration.md, docs/reference/cli/.
//
//   npm run docs              writes them
//   npm run docs -- --check   fails if one is out of date
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
await import('./ts.mjs')
const { protocolPage, configsPage } = await import('./pages.ts')
const { cliPages } = await import('./cli-pages.ts')

const pages = {
  'docs/reference/protocol.md': protocolPage(),
  'docs/reference/configuration.md': configsPage(),
  ...(await cliPages()),
}
for (const [path, text] of Object.entries(pages)) {
  const file = join(root, path)
  const known = existsSync(file) ? readFileSync(file, 'utf8') : undefined
  if (known === text) continue
  if (process.argv.includes('--check')) {
    console.error(`${path} is not up to date: npm run docs`)
    process.exitCode = 1
  } else {
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text)
    console.log(`${path}: written`)
  }
}
