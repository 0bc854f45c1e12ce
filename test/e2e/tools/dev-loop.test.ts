// @module-tag slow-file
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test } from 'vitest'
import { noCluster } from '../../support/jackdaw-cluster.ts'
import { run } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

const jackdaw = (root: string, ...args: string[]) =>
  run({ command: process.execPath, args: [join(root, 'bin', 'jackdaw'), ...args], env: noCluster })

test('--debug names the source file and line of each frame in a checkout', async () => {
  const args = ['--list', '--bootstrap-server', '127.0.0.1:1', '--command-config', '/nonexistent']
  const { stderr } = await jackdaw(projectRoot, 'topics', ...args, '--debug')
  expect(`${stderr}`).not.toContain('/dist/')
  const [, file, line] = /at openAdmin \((.+\.ts):(\d+):\d+\)/.exec(`${stderr}`) ?? []
  expect(file, `${stderr}`).toBeDefined()
  expect(readFileSync(file!, 'utf8').split('\n')[Number(line) - 1]).toContain('readProperties(')
})

test('npm run dev rebuilds after an edit, and recovers from a syntax error', async () => {
  const root = mkdtempSync(join(tmpdir(), 'jackdaw-dev-'))
  for (const name of ['bin', 'src', 'scripts', 'package.json', 'tsconfig.json']) {
    cpSync(join(projectRoot, name), join(root, name), { recursive: true })
  }
  symlinkSync(join(projectRoot, 'node_modules'), join(root, 'node_modules'))
  const dev = spawn(process.execPath, [join(root, 'scripts', 'dev.mjs')], {
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  const exited = once(dev, 'exit')
  onTestFinished(async () => {
    dev.kill()
    await exited
    rmSync(root, { recursive: true })
  })
  const lines = createInterface({ input: dev.stdout })[Symbol.asyncIterator]()
  const main = join(root, 'src', 'cli', 'main.ts')
  const original = readFileSync(main, 'utf8')
  // Many editors save by renaming.
  const save = (text: string) => {
    writeFileSync(join(root, 'saved'), text)
    renameSync(join(root, 'saved'), main)
  }

  expect((await lines.next()).value).toMatch(/^built in/)
  save(`${original}\n}`)
  expect((await lines.next()).value).toMatch(/^the build failed/)
  save(`console.log('edited')\n${original}`)
  expect((await lines.next()).value).toMatch(/^built in/)
  expect(`${(await jackdaw(root, '--version')).stdout}`).toMatch(/^edited\n.*\d+\.\d+/)
})
