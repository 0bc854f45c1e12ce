/** The version check, on a Node.js that claims to be old. `npm run try-package` runs real ones. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { run } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

const { engines } = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8'))
const needed = /\d+\.\d+/.exec(engines.node)![0]
const formatRefusal = (version: string) =>
  `jackdaw needs Node ${needed} or newer; this is Node ${version}.\n`

async function runAs(versions: object, ...args: string[]) {
  const claim = `Object.defineProperty(process, 'versions', { value: { ...process.versions, ...${JSON.stringify(versions)} } })`
  const { code, stdout, stderr } = await run({
    command: process.execPath,
    args: ['--import', `data:text/javascript,${claim}`, ...args],
    cwd: projectRoot,
    env: { npm_command: 'install' },
  })
  return { code, stdout: String(stdout), stderr: String(stderr) }
}

test.each([
  'bin/jackdaw',
  'bin/topics',
  'dist/jackdaw.cjs',
  'scripts/build.mjs',
  'scripts/prepare.mjs',
])('on Node.js 18, %s only names the version that it needs', async (entry) => {
  expect(await runAs({ node: '18.20.4' }, entry, '--version')).toEqual({
    code: 1,
    stdout: '',
    stderr: formatRefusal('18.20.4'),
  })
})

test('on Node.js 18, the library throws, and its process goes on', async () => {
  const script = `try { require('./') } catch (error) { console.log(error.message) }`
  expect(await runAs({ node: '18.20.4' }, '--eval', script)).toMatchObject({
    code: 0,
    stdout: formatRefusal('18.20.4'),
  })
})

test.each([
  { versions: { node: '20.7.0' }, code: 1 },
  { versions: { node: '20.8.0' }, code: 0 },
  { versions: { node: '20.11.1' }, code: 0 },
  { versions: { node: '21.0.0' }, code: 0 },
  { versions: { node: '18.18.0', deno: '1.40.0' }, code: 0 },
])('on $versions, a command exits with $code', async ({ versions, code }) => {
  expect(await runAs(versions, 'bin/jackdaw', '--version')).toMatchObject({ code })
})
