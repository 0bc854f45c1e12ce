import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { buildIfStale, isBuildStale, writeBuild } from '../../scripts/dist.mjs'

let root: string
const at = (path: string) => join(root, path)
const output = { files: new Map([['load.cjs', 'code']]), sourceMaps: new Map([['a.js.map', '{}']]) }

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'jackdaw-dist-'))
  for (const directory of ['src', 'scripts']) mkdirSync(at(directory))
  writeFileSync(at('src/a.ts'), 'a')
  writeFileSync(at('scripts/build.mjs'), 'process.exit(1)')
  await writeBuild({ bundle: async () => output }, root)
})

afterEach(() => rmSync(root, { recursive: true }))

test('a fresh build is current, and keeps its source maps out of dist', () => {
  expect(isBuildStale(root)).toBe(false)
  expect(readdirSync(at('dist'))).toEqual(['load.cjs'])
})

test.each<[string, () => void]>([
  ['a source is edited', () => appendFileSync(at('src/a.ts'), 'b')],
  ['a source is renamed', () => renameSync(at('src/a.ts'), at('src/b.ts'))],
  ['a source is deleted', () => rmSync(at('src/a.ts'))],
  ['the dependencies change', () => writeFileSync(at('package-lock.json'), '{}')],
  ['dist is deleted', () => rmSync(at('dist'), { recursive: true })],
  ['dist is replaced by another build', () => writeFileSync(at('dist/load.cjs'), 'other')],
])('the build is stale after %s', (_, change) => {
  change()
  expect(isBuildStale(root)).toBe(true)
})

test('an edit during the build leaves it stale', async () => {
  const bundle = async () => {
    appendFileSync(at('src/a.ts'), 'b')
    return output
  }
  await writeBuild({ bundle }, root)
  expect(isBuildStale(root)).toBe(true)
})

test('a stale build that fails to rebuild stops its caller', () => {
  buildIfStale(root)
  appendFileSync(at('src/a.ts'), 'b')
  expect(() => buildIfStale(root)).toThrow('build.mjs')
})
