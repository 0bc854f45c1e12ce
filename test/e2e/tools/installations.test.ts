/** Runtimes and shells that differ from the one that the tests run in. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { projectRoot, which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeAll(() => {
  session = newSession()
})
afterAll(() => session.end())

test('a shim keeps working after an upgrade has removed its Node.js', async () => {
  const { sh, folder } = session
  await sh('jackdaw shims shims')
  const path = join(folder, 'shims', 'kafka-topics.sh')
  const script = readFileSync(path, 'utf8')
  expect(script).toContain(process.execPath)
  writeFileSync(path, script.replace(process.execPath, join(folder, 'removed', 'node')))
  expect(await sh('shims/kafka-topics.sh --version')).toMatchObject({ code: 0 })
})

test('bash completes file names without compopt, like version 3.2', async () => {
  const { sh, folder } = session
  mkdirSync(join(folder, 'my files'))
  const script = `eval "$(jackdaw completion bash)"
    enable -n compopt 2> /dev/null
    COMP_LINE='topics --command-config my' COMP_POINT=26 COMP_WORDS=(my) COMP_CWORD=0
    _jackdaw
    echo "\${COMPREPLY[*]}"`
  writeFileSync(join(folder, 'complete.sh'), script)
  expect(await sh('bash complete.sh')).toMatchObject({ stdout: 'my\\ files/\n', stderr: '' })
})

test.skipIf(which('zsh') === null)('zsh loads the completion before compinit has run', async () => {
  const line = `ZDOTDIR=. zsh -fc 'eval "$(jackdaw completion zsh)"; echo $_comps[jackdaw]'`
  expect((await session.sh(line)).stdout).toBe('_jackdaw\n')
})

test.each([
  { what: 'a command', args: `${projectRoot}/bin/jackdaw produce t hello` },
  { what: 'a tool', args: `${projectRoot}/bin/topics --list` },
  { what: 'startKafka', args: `-e 'require("${projectRoot}/dist/index.cjs").startKafka()'` },
])('on Bun, $what says that it needs Node.js', async ({ args }) => {
  writeFileSync(join(session.folder, 'bun.cjs'), "process.versions.bun = '1.5.0'")
  const { code, stderr } = await session.sh(`node --require ./bun.cjs ${args}`)
  expect([code, stderr]).toEqual([1, expect.stringContaining('Jackdaw needs Node.js')])
})
