/** What `consume --exec` needs real files, signals and programs for. See also simulated/loads.txt. */
import { once } from 'node:events'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeAll, describe, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

const recordCount = 50_000
let session: Session

beforeAll(async () => {
  session = newSession()
  const { code, stderr } = await session.sh(`seq ${recordCount} | jackdaw produce t`)
  if (code !== 0) throw new Error(stderr)
})

afterAll(() => session.end())

const consume = (group: string) => `jackdaw consume t -g ${group} -q --output plain`
const countUnread = async (group: string) =>
  Number((await session.sh(`${consume(group)} --to end | wc -l`)).stdout)

describe.concurrent('consume --exec', () => {
  test('gives its program a whole file that has no name', async ({ expect }) => {
    const folder = join(session.folder, 'spool')
    mkdirSync(folder)
    const program = `sh -c 'test -f /dev/stdin && ls -A "$TMPDIR" && cat /dev/stdin | wc -l'`
    const { code, stdout } = await session.sh(
      `TMPDIR=${folder} ${consume('file')} --exec ${program}`,
    )
    expect([code, stdout.trim(), readdirSync(folder)]).toEqual([0, `${recordCount}`, []])
    expect(await countUnread('file')).toBe(0)
  })

  test('passes later words on as they are', async ({ expect }) => {
    const words = "'' 'a b' '$HOME' --help --home /none --debug --timeout 5s"
    expect(await session.sh(`${consume('words')} --exec printf '[%s]' ${words}`)).toEqual({
      code: 0,
      stdout: '[][a b][$HOME][--help][--home][/none][--debug][--timeout][5s]',
      stderr: '',
    })
  })

  test.for([
    ['full', 'ulimit -f 64;', '', 1, /\(EFBIG\)\n.* -n, or set TMPDIR .*\n.*touch wasn't started/],
    ['nowhere', 'TMPDIR=/dev/null/none', '', 1, /\(ENOTDIR\)\nSet TMPDIR /],
    [
      'killed',
      '',
      "sh -c 'kill -9 $$'",
      137,
      /sh exited with 137, so killed has committed nothing/,
    ],
    ['directory', '', '/', 126, /couldn't be started/],
  ] as const)(
    'commits nothing as group %s',
    async ([group, lead, program, code, text], { expect }) => {
      const said = await session.sh(
        `${lead} ${consume(group)} --exec ${program || `touch ${group}`}`,
      )
      expect(said).toMatchObject({ code, stderr: expect.stringMatching(text) })
      expect(readdirSync(session.folder)).not.toContain(group)
      expect(await countUnread(group)).toBe(recordCount)
    },
  )

  test.for([
    ['SIGTERM', 143],
    ['SIGQUIT', 131],
  ] as const)(
    'commits nothing if its program answers %s with 0',
    async ([signal, code], { expect }) => {
      const script = `process.on("${signal}", () => process.exit(0)); setInterval(() => {}, 1e6); console.log("ready")`
      const running = session.start(`exec ${consume(signal)} --exec node -e '${script}'`)
      await running.outputs((output) => output.includes('ready'), 60_000)
      running.child.kill(signal)
      expect((await running.finished).code).toBe(code)
      expect(await countUnread(signal)).toBe(recordCount)
    },
  )

  test('says that its program still runs if a second signal ends it', async ({ expect }) => {
    const script = `process.on("SIGTERM", () => console.log("asked")); process.stdout.write("ready"); const { ppid } = process; setInterval(() => process.ppid === ppid || process.exit(), 20)`
    const running = session.start(`exec ${consume('twice')} --exec node -e '${script}'`)
    for (const sign of ['ready', 'asked']) {
      await running.outputs((output) => output.includes(sign), 60_000)
      running.child.kill('SIGTERM')
    }
    const { code, stderr } = await running.finished
    expect([code, `${stderr}`]).toEqual([143, expect.stringContaining('node is still running')])
  })

  test('is completed for consume, and leaves the later words to the shell', async ({ expect }) => {
    const complete = async (words: string) =>
      (await session.sh(`jackdaw complete -- jackdaw ${words}`)).stdout
    expect(await complete('consume t --ex')).toMatch(/^--exec\t/)
    expect(await complete('consume t --exec load --gr')).toBe(':file\n')
    expect(await complete('console-consumer --ex')).toBe('')
  })
})

test('a read that requires decoding waits for a slow registry', async (context) => {
  const { expect, onTestFinished } = context
  const schema = '{"type":"record","name":"V","fields":[{"name":"n","type":"int"}]}'
  // A read that only shows records gives up after two seconds.
  const slowMs = 3000
  const registry = createServer(async (request, response) => {
    const isSchema = request.url!.startsWith('/schemas/ids/1')
    if (isSchema) await setTimeout(slowMs)
    response.writeHead(isSchema ? 200 : 404, { 'content-type': 'application/json' })
    response.end(JSON.stringify(isSchema ? { schema } : { error_code: 40401, message: 'none' }))
  }).listen(0, '127.0.0.1')
  await once(registry, 'listening')
  onTestFinished(() => void registry.close())
  const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`
  writeFileSync(join(session.folder, 'record'), Buffer.from([0, 0, 0, 0, 1, 2]))
  await session.sh('jackdaw produce avro --file record')
  expect(await session.sh(`jackdaw consume avro -g slow -e -q -f %s --registry ${url}`)).toEqual({
    code: 0,
    stdout: '{"n":1}',
    stderr: '',
  })
})
