/** Runs every command that the table of guesses suggests, and the guesses that must stay errors. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { listRejectedValues, listSamples, samples } from '../../support/guess-samples.ts'
import { splitSlow } from '../../support/slow.ts'
import { newSession, type Session } from '../session.ts'

const all = await listSamples()
const rejected = await listRejectedValues()
const suggested = [...new Set(all.flatMap(({ command }) => command ?? []))]

let session: Session
let address: string
let registry: string

const restore =
  'jackdaw topics create orders --if-not-exists && jackdaw produce orders 60000 -H other=60000 && ' +
  'jackdaw groups reset --group billing --group audit --topic orders --to-latest --execute'

beforeAll(async () => {
  session = newSession()
  const files = {
    'order.proto': 'syntax = "proto3";\nmessage Order { string id = 1; }\n',
    'lines.txt': 'a\nb\n',
    'client.properties': 'client.id=a\n',
    'topics.yaml': 'topics:\n  applied: {}\n',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(session.folder, name), text)
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  const started = await succeed(
    `jackdaw start --override authorizer.class.name=${authorizer} --override super.users=User:ANONYMOUS`,
  )
  address = /127\.0\.0\.1:\d+/.exec(started)![0]
  registry = /http:\S+/.exec(started)![0]
  await succeed(`${restore} && jackdaw topics create inbox keyed unused`)
  await succeed(`jackdaw produce typed {} --schema order.proto`)
  await succeed(`jackdaw clusters add other ${address}`)
})
afterAll(() => session.end())

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0)
  return stdout
}

/** Points the samples at this cluster, fills in what only a user can, and ends endless reads. */
function prepare(command: string, index: number): string {
  const line = command
    .replaceAll(samples.ADDRESS, address)
    .replace(samples.URL, registry)
    .replace('start --port 2', `start --port ${address.split(':')[1]}`)
    .replace('TOTAL', String(10 + index))
    .replace(/(?<=create (--topic )?)(fresh|orders)|(?<=add )other/, `new${index}`)
    .replace(/^jackdaw (delete-records --topic \w+|topics delete '.*|reset)$/, '$& --yes')
    // jq isn't installed everywhere.
    .replace(/ \| jq .*/, '')
  if (!/^jackdaw (console-)?consume(r| )(?!-groups)/.test(line) || line.includes('--to '))
    return line
  if (!line.includes('--follow')) return `${line} --to end`
  return `${line} -n 1${/--tail|--from/.test(line) ? '' : ' --from-beginning'}`
}

const isEndless = (command: string) => /^jackdaw ui|--watch/.test(command)
const changesData = (command: string) => /delete|--execute|produce.* orders/.test(command)
const changesCluster = (command: string) =>
  /^jackdaw (start|stop|kill|pause|resume|restart|reset|broker|checkpoint|clusters remove|topics (alter|delete '))(?!.*--help)/.test(
    command,
  )
const isIndependent = (command: string) =>
  ![isEndless, changesData, changesCluster].some((holds) => holds(command))
const smallerTools =
  `acls apply cluster clusters configs copy doctor dump-log export find get-offsets
  leader-election logs producer-perf-test redrive run schemas status top user why`.split(/\s+/)
const isOfSmallerTool = (command: string) => smallerTools.includes(command.split(' ')[1]!)

test('every row of the table leads to a command', () => {
  expect(all.filter(({ command }) => command === null).map(({ typed }) => typed.join(' '))).toEqual(
    [],
  )
})

describe.concurrent('the suggested command works', () => {
  for (const { rows, tags } of splitSlow(suggested.filter(isIndependent), isOfSmallerTool))
    test.for(rows)('%s', { tags }, async (command) => {
      await succeed(prepare(command, suggested.indexOf(command)))
    })

  // Such a row would replace the message of any other error.
  test.for(rejected.map((words) => words.join(' ')))(
    'and is needed, because jackdaw %s fails',
    async (line) => {
      const { code, stderr } = await session.sh(`jackdaw ${line}`, 30_000)
      expect([code, stderr]).toEqual([1, expect.stringContaining('\nTry: jackdaw ')])
    },
  )
})

test.each(suggested.filter(isEndless))('%s starts', async (command) => {
  const running = session.start(
    `exec ${command}${command.endsWith('ui') ? ' --no-open --port 0' : ''}`,
  )
  await running.outputs((output) => output.includes('\n'), 60_000)
  running.child.kill()
  expect((await running.finished).stderr.toString()).not.toContain('jackdaw')
})

test.each([
  ['topic delete orders', 1, 'Try: jackdaw topics delete orders\n'],
  ['group delete billing', 1, 'Try: jackdaw groups delete billing\n'],
  ['topics purge orders --yes', 1, 'Try: jackdaw delete-records --topic orders\n'],
  ['groups seek billing --to start', 1, 'Try: jackdaw groups reset billing --to-earliest\n'],
  ['help docker', 1, 'Try: jackdaw start --help\n'],
  ['why --tmeline', 1, 'Try: jackdaw why --timeline\n'],
  ['dump-log --fils a', 1, 'UnrecognizedOptionException'],
  ['topics purge orders --bootstrap-server h:1', 1, 'Command must include exactly one action'],
])('jackdaw %s changes nothing, and exits with %i', async (line, code, text) => {
  const look = () => succeed('get-offsets --topic orders --time earliest; jackdaw lag billing | wc')
  const before = await look()
  expect(await session.sh(`jackdaw ${line}`)).toEqual({
    code,
    stdout: '',
    stderr: expect.stringContaining(text),
  })
  expect(await look()).toBe(before)
})

test('topic, group and ls are accepted where they change nothing', async () => {
  expect(await succeed('jackdaw topic ls')).toContain('orders\n')
  expect(await succeed('jackdaw group ls')).toContain('billing')
})

test.each(suggested.filter((command) => changesData(command) && !changesCluster(command)))(
  '%s works',
  async (command) => {
    await succeed(`${prepare(command, 0)} && ${restore}`)
  },
)

test('the suggested commands that change the cluster work', { tags: 'slow' }, async () => {
  const last = [/topics delete/, /broker add/, /reset/]
  const rank = (command: string) => last.findIndex((pattern) => pattern.test(command))
  for (const command of suggested.filter(changesCluster).sort((a, b) => rank(a) - rank(b))) {
    if (/^jackdaw start ./.test(command)) await succeed('jackdaw stop')
    await succeed(prepare(command, suggested.indexOf(command)))
    if (/^jackdaw pause/.test(command)) await succeed('jackdaw resume 1')
    if (/^jackdaw (stop|kill)/.test(command)) await succeed('jackdaw start')
  }
})
