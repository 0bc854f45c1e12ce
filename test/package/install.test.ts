/** What an installation says. `npm run try-package -- npm` runs the installations themselves. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { projectRoot } from '../support/project.ts'

const read = (name: string) => JSON.parse(readFileSync(join(projectRoot, name), 'utf8'))
const unowned = { name: 'jackdaw', private: true }
const owned = { name: '@example/bird', repository: { url: 'git+https://example.com/o/bird.git' } }

function createPackage(manifest: object): string {
  const root = mkdtempSync(join(tmpdir(), 'install-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const path of ['scripts/prepare.mjs', 'bin']) {
    cpSync(join(projectRoot, path), join(root, path), { recursive: true })
  }
  const common = { version: '1.2.3', engines: { node: '>=20.19.0' } }
  writeFileSync(join(root, 'package.json'), JSON.stringify({ ...common, ...manifest }))
  return root
}

function runNode(cwd: string, ...args: string[]) {
  const env = { ...process.env, npm_command: 'install' }
  const { status, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' })
  return { status, stderr }
}

test.each([
  ['scripts/prepare.mjs', 'git+URL && npm install --global ./jackdaw-1.2.3.tgz', unowned],
  ['scripts/prepare.mjs', 'bird.git && npm install --global ./example-bird-1.2.3.tgz', owned],
  ['scripts/prepare.mjs', 'npm install --global @example/bird', owned],
  ['bin/jackdaw', 'without --ignore-scripts', unowned],
  ['bin/jackdaw', 'npm install @example/bird', owned],
])('without a build or dev dependencies, %s fails and suggests "%s"', (script, hint, manifest) => {
  expect(runNode(createPackage(manifest), script)).toEqual({
    status: 1,
    stderr: expect.stringContaining(hint),
  })
})

test('a built checkout installs without its dev dependencies', () => {
  const root = createPackage(unowned)
  mkdirSync(join(root, 'dist'))
  writeFileSync(join(root, 'dist/jackdaw.cjs'), '')
  expect(runNode(root, 'scripts/prepare.mjs')).toMatchObject({ status: 0 })
})

test('allowScripts covers every package with an install script', () => {
  const locked = Object.entries<{ hasInstallScript?: true }>(read('package-lock.json').packages)
  const names = locked
    .filter(([, entry]) => entry.hasInstallScript)
    .map(([path]) => path.split('node_modules/').at(-1))
  expect(Object.keys(read('package.json').allowScripts)).toEqual(expect.arrayContaining(names))
})

test('the scripts load TypeScript without a deprecated API', () => {
  const args = ['--throw-deprecation', '--import=./scripts/ts.mjs', 'scripts/release/names.ts']
  expect(runNode(projectRoot, ...args)).toMatchObject({ status: 0 })
})
