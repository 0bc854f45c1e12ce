/** An empty variable changes nothing, and advice is safe to follow as printed. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0)
  return stdout
}

beforeAll(async () => {
  session = newSession()
  await succeed('jackdaw start --no-registry && jackdaw topics create orders')
})
afterAll(async () => {
  await session.sh('jackdaw stop --home other')
  await session.end()
})

test('lines with an empty variable leave the local cluster and the directory alone', async () => {
  for (const [line, message] of [
    ['echo x | jackdaw produce orders --key $K --cluster staging', '--key needs a value'],
    [
      'echo x | console-producer --topic $T --bootstrap-server 127.0.0.1:1',
      '--topic needs a value',
    ],
    ['jackdaw produce orders hello --home "$UNSET"', '--home requires a directory'],
  ] as const) {
    const { code, stderr } = await session.sh(line)
    expect([code, stderr], line).toEqual([1, expect.stringContaining(message)])
  }
  expect(await succeed('jackdaw get-offsets --topic ".*"')).toBe('orders:0:0\n')
  expect(existsSync(join(session.folder, 'broker-1.properties'))).toBe(false)
})

test('a script that has lost its address keeps Kafka’s error if no cluster may start', async () => {
  const { stderr } = await session.sh(
    'JACKDAW_NO_START=1 JACKDAW_HOME=none topics --create --topic $T --bootstrap-server 127.0.0.1:1',
  )
  expect(stderr).toMatch(/^--bootstrap-server must be specified\n/)
})

test('the suggested config keeps records for as long as the user asked', async () => {
  const { stderr } = await session.sh('jackdaw topics alter orders --config retention.days=30')
  await succeed(`jackdaw topics alter orders --config ${/Did you mean (.*)\?/.exec(stderr)![1]}`)
  expect(await succeed('jackdaw configs --describe --topic orders')).toContain(
    'retention.ms=2592000000',
  )
})

test
  .runIf(hasTerminals)
  .each(['topics --create --topic hours --config', 'configs --alter --topic orders --add-config'])(
  'the config that a terminal suggests for `%s` also works in a script',
  async (words) => {
    const line = words.replace(' ', ` --bootstrap-server ${session.home}/run/1.sock `)
    const { text } = await atTerminal(session, `${line} retention.hours=72`)
    expect(text).toContain('Did you mean retention.ms=259200000?')
    await succeed(`${line} ${/Did you mean (.*)\?/.exec(text)![1]}`)
  },
)

test("the property that replaces kcat's -X compresses the records", async () => {
  const { stderr } = await session.sh('jackdaw produce packed -X compression.type=lz4')
  await succeed(`seq 1000 | ${/^Try: (.*)/m.exec(stderr)![1]}`)
  expect(await succeed('jackdaw dump-log --topic packed --partition 0 --output plain')).toContain(
    'compresscodec: lz4',
  )
})

test.runIf(hasTerminals)('a terminal is told about configs that the broker ignores', async () => {
  const shown = await atTerminal(
    session,
    'jackdaw topics create tiered --config local.retention.bytes=1000 && ' +
      'jackdaw configs --alter --broker-defaults --add-config retention.ms=100000000,plugin.a=1,background.threads=12',
  )
  const text = shown.text.replace(/\s+/g, ' ')
  expect(text).toContain('local.retention.bytes has no effect, because tiered storage is not')
  expect(text).toContain('The default for all topics is log.retention.ms.')
  expect(text).toContain('background.threads has no effect, because the broker has no thread pools')
  expect(text.match(/has no effect/g)).toHaveLength(3)
})

test('the rollback that a checkpoint suggests leaves the default cluster alone', async () => {
  await succeed('jackdaw checkpoint && jackdaw topics create kept')
  await succeed('jackdaw start --no-registry --home other')
  const advice = await succeed('jackdaw checkpoint --home other')
  await succeed('jackdaw topics create dropped --home other')
  await succeed(/"(jackdaw rollback[^"]*)"/.exec(advice)![1]!)
  expect(await succeed('jackdaw topics list')).toContain('kept')
  expect(await succeed('jackdaw topics list --home other')).not.toContain('dropped')
})

test('a command in the input stays as it is in a message', async () => {
  for (const [input, command, quote] of [
    [
      'Run "jackdaw stop"',
      'console-producer --topic quotes --reader-property parse.key=true',
      `'Run "jackdaw stop"'`,
    ],
    ['{"jackdaw stop":1}', 'jackdaw produce quotes --input jsonl', '{"jackdaw stop": …}'],
  ] as const) {
    const { stderr } = await session.sh(`echo '${input}' | ${command} --home other`)
    expect(stderr).toContain(quote)
  }
})

test('a script for Kafka gets no warning about a gzip file', async () => {
  const [address] = /127\.0\.0\.1:\d+/.exec(await succeed('jackdaw status'))!
  const { code, stderr } = await session.sh(
    `seq 9 | gzip | console-producer --topic orders --bootstrap-server ${address}`,
  )
  expect([code, stderr]).toEqual([0, ''])
})
