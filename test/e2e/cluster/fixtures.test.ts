/**
 * Runs the fixtures in docs/guides/test-fixtures.md in their own frameworks, with third-party
 * clients. `python/try.sh` does the same for pytest.
 */
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { mavenClasspath } from '../../support/apache-tools.ts'
import { type Command, run } from '../../support/processes.ts'
import { type Available, mayFetch, notFetched, projectRoot, which } from '../../support/project.ts'

const source = (name: string) => join(projectRoot, 'test', 'fixtures', name)
const page = readFileSync(join(projectRoot, 'docs/guides/test-fixtures.md'), 'utf8')

/** The code blocks of a language on the page, in order. */
const blocks = (language: string) =>
  page
    .split(`\n\`\`\`${language}\n`)
    .slice(1)
    .map((rest) => rest.split('\n```\n')[0]!)

// The first run fetches what the frameworks need.
const timeoutMs = 600_000

let root: string
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'fixtures-'))
})
afterAll(() => rmSync(root, { recursive: true }))

interface Framework {
  readonly name: string
  /** The language of the blocks on the page, and the file for each block. */
  readonly page?: { readonly language: string; readonly files: readonly string[] }
  prepare(folder: string): Available<Command[]>
}

const frameworks: Framework[] = [
  {
    name: 'junit',
    page: { language: 'java', files: ['Kafka.java', 'CleanKafka.java'] },
    prepare(folder) {
      if (which('javac') === null) return { ok: false, reason: 'no javac on the PATH' }
      const classpath = mavenClasspath(source('junit'), 'junit')
      if (!classpath.ok) return classpath
      const env = { CLASSPATH: [classpath.value, folder].join(delimiter) }
      const launcher = 'org.junit.platform.console.ConsoleLauncher'
      const chosen = ['execute', '--select-class', 'OrdersTest', '--disable-banner']
      return {
        ok: true,
        value: [
          { command: 'javac', args: ['Kafka.java', 'CleanKafka.java', 'OrdersTest.java'], env },
          { command: 'java', args: [launcher, ...chosen], env },
        ],
      }
    },
  },
  {
    name: 'go',
    page: { language: 'go', files: ['kafka_test.go', 'rollback_test.go'] },
    prepare() {
      if (which('go') === null) return { ok: false, reason: 'no go on the PATH' }
      if (!mayFetch()) return { ok: false, reason: `franz-go is ${notFetched}` }
      return { ok: true, value: [{ command: 'go', args: ['test', '-count=1', './...'] }] }
    },
  },
  {
    name: 'node',
    prepare: () => ({
      ok: true,
      value: [
        { command: process.execPath, args: ['--test', join(source('node'), 'orders.test.mjs')] },
      ],
    }),
  },
]

for (const { name, page, prepare } of frameworks) {
  test(
    `the fixture for ${name} starts a Kafka that a client uses`,
    async (ctx) => {
      const folder = join(root, name)
      cpSync(source(name), folder, { recursive: true })
      for (const [i, block] of blocks(page?.language ?? 'none').entries()) {
        appendFileSync(join(folder, page!.files[i]!), `${block}\n\n\n`)
      }
      const prepared = prepare(folder)
      if (!prepared.ok) return ctx.skip(prepared.reason)
      const PATH = `${join(projectRoot, 'bin')}${delimiter}${process.env.PATH}`
      for (const command of prepared.value) {
        const env = { PATH, NODE_OPTIONS: '', ...command.env }
        const finished = await run({ ...command, cwd: folder, env }, { timeoutMs })
        expect(finished.code, `${finished.stdout}${finished.stderr}`).toBe(0)
      }
    },
    timeoutMs,
  )
}
