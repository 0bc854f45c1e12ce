import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { findPackages, formatNotices } from '../../scripts/notices.mjs'
import { projectRoot } from '../support/project.ts'

const read = (...path: string[]) => readFileSync(join(projectRoot, ...path), 'utf8')

function createProject(files: Record<string, string | object>): string {
  const root = mkdtempSync(join(tmpdir(), 'notices-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), typeof content === 'string' ? content : JSON.stringify(content))
  }
  return root
}

test('the notices and the SBOM name every package that the source maps or the code of dist mention', () => {
  const texts = ['.cache/source-maps', 'dist'].flatMap((directory) =>
    readdirSync(join(projectRoot, directory))
      .filter((name) => /\.(map|c?js)$/.test(name))
      .map((name) => read(directory, name)),
  )
  // Source maps list their sources, and esbuild labels each CommonJS module with its path.
  const path = /"(?:\.\.\/)*(?:node_modules\/((?:@[\w.-]+\/)?[\w.-]+)\/)+[^"]+\.[cm]?js"/g
  const mentioned = texts.flatMap((text) => [...text.matchAll(path)].map((match) => match[1]!))
  const declared = Object.keys(JSON.parse(read('package.json')).dependencies)
  // These are files of their own, without source maps.
  const separate = ['@aws-sdk/credential-providers', 're2js', 'string-width', 'preact', 'uplot']
  const components: { name: string }[] = JSON.parse(read('dist', 'third-party.json'))
  const notices = read('dist', 'THIRD-PARTY-NOTICES.txt')
  expect(mentioned).toContain('commander')
  const missing = [...new Set([...mentioned, ...declared, ...separate])].filter(
    (name) =>
      !notices.includes(`\n${name} `) || !components.some((component) => component.name === name),
  )
  expect(missing).toEqual([])
  expect(notices).toContain(read('node_modules/commander/LICENSE').trim())
})

test.each([
  ['no license file', {}],
  ['an empty license file', { 'node_modules/bare/LICENSE': '\n' }],
])('the build refuses a bundled package with %s', (_, files) => {
  const root = createProject({
    'node_modules/bare/package.json': { name: 'bare', version: '1.0.0', license: 'MIT' },
    ...files,
  })
  expect(() => findPackages(['node_modules/bare/index.js'], root)).toThrow(
    'bare 1.0.0 has no license file',
  )
})

test('a nested package gets its own notice, with all of its license files', () => {
  const nested = 'node_modules/outer/node_modules/@scope/inner'
  const root = createProject({
    [`${nested}/package.json`]: { name: '@scope/inner', version: '2.0.0', license: 'MIT' },
    [`${nested}/LICENCE.md`]: 'Copyright Anna',
    [`${nested}/NOTICE`]: 'Thanks to Ben',
  })
  expect(formatNotices(findPackages(['src/main.ts', `${nested}/lib/index.js`], root))).toContain(
    '@scope/inner 2.0.0 (MIT)\n\nCopyright Anna\n\nThanks to Ben\n',
  )
})
