/** What a terminal changes under Kafka's script names, and what it changes under ours. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { holdPort } from '../../support/ports.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

const type = (line: string, answer?: string) =>
  atTerminal(
    session,
    line,
    answer === undefined ? [] : [{ prompt: '[y/N]', keys: `${answer}\r` }],
    { spinner: 'always' },
  )

const topics = 'shims/kafka-topics.sh $B'
const groups = 'shims/kafka-consumer-groups.sh $B'
const consumer = 'shims/kafka-console-consumer.sh $B --topic hourly --max-messages 1'
const reset = '--reset-offsets --group billing --topic hourly --dry-run'

describe.skipIf(!hasTerminals)('at a terminal', () => {
  beforeAll(async () => {
    session = newSession()
    await run(`jackdaw shims shims && jackdaw shims --short short && jackdaw shims --kafka-home kafka &&
      jackdaw start --override allow.everyone.if.no.acl.found=true \
        --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer`)
    const address = (await session.status()).brokers[0]!.address!
    Object.assign(session.env, {
      ADDRESS: address,
      B: `--bootstrap-server ${address}`,
      TZ: 'Etc/GMT+8',
    })
    const records = Array.from({ length: 24 }, (_, hour) =>
      JSON.stringify({ value: `hour ${hour}`, timestamp: Date.UTC(2026, 0, 1, hour) }),
    )
    await run(`jackdaw topics create hourly --partitions 1 --config retention.ms=-1 &&
      echo '${records.join('\n')}' | jackdaw produce hourly &&
      consumer-groups --reset-offsets --group billing --group audit --topic hourly --to-offset 4 --execute`)
  })
  afterAll(() => session.end())

  test.each([
    `${groups} --describe --group billing`,
    'kafka/bin/kafka-consumer-groups $B --describe --group billing',
    'kafka/bin/kafka-run-class.sh kafka.tools.GetOffsetShell $B --topic hourly',
    'kafka/bin/kafka-consumer-groups.sh $B --describe --group biling',
    `${groups} ${reset} --to-datetime 2026-01-01T10:00:00.000`,
    `${groups} --reset-offsets --group billing --topic hourly --to-earliest`,
    `${groups} --delete --group missing`,
    `${topics} --list stray`,
    `${consumer} --partition 0 --offset 3`,
    'shims/kafka-configs.sh $B --describe --topic hourly',
    'shims/kafka-acls.sh $B --remove --topic none --force',
    'shims/kafka-cluster.sh cluster-id $B',
  ])('%s prints what it prints to a pipe', async (line) => {
    const { raw, code } = await type(line)
    expect({ code, text: raw.replaceAll('\r\n', '\n') }).toEqual({
      code: 0,
      text: await run(`${line} 2>&1`),
    })
  })

  test.each([
    'jackdaw topics $B',
    'topics $B',
    'short/topics $B',
    'shims/kafka-topics.sh',
    'kafka/bin/kafka-topics.sh -b $ADDRESS',
    `${topics} --output table`,
  ])('%s --list prints a table', async (line) => {
    expect((await type(`${line} --list`)).text).toMatch(/partitions/i)
  })

  test.each([
    [`${topics} --create --topic hourli`, 0, /^Created topic hourli.\n$/],
    [
      `${topics} --create --topic week --config retention.ms=7d,segment.ms=1d && ${topics} --describe --topic week`,
      0,
      /retention.ms=604800000/,
    ],
    [`${topics} --alter --topic hourly --delete-config segment.ms`, 0, /^Completed updating/],
    [`${groups} ${reset} --to-datetime '2026-01-01 10:00'`, 0, /10:00 is .*hourly +0 +18/s],
    [`shims/kafka-get-offsets.sh $B --topic hourly --time '2026-01-01 10:00'`, 0, /hourly:0:18/],
    [`${consumer} --offset -2`, 0, /^hour 22\n/],
    ['kafka/bin/kafka-topics.sh list $B', 0, /partitions/i],
    [
      'shims/kafka-producer-perf-test.sh --topic load --num-records 1 --record-size 1 --throughput -1 --command-property bootstrap.servers=$ADDRESS',
      0,
      /^1 records sent, /m,
    ],
    [`${topics} --describe --topic huorly`, 1, /did you mean hourly/],
    [`${topics} --create orders`, 1, /Did you mean --topic orders/],
    [`${topics} --delete --topic hourly week`, 1, /unexpected argument week/],
    [`${groups} ${reset} --to-earliest false`, 1, /unexpected argument false/],
  ])('%s exits with %i and prints %s', async (line, code, text) => {
    expect(await type(line)).toMatchObject({ code, text: expect.stringMatching(text) })
  })

  test('a topic name is literal, and a pattern is only confirmed if the input is a terminal', async () => {
    await run('jackdaw topics create app.log app-log')
    await type(`${topics} --delete --topic app.log`)
    expect((await type(`${topics} --delete --topic 'app.*'`, 'n')).code).toBe(1)
    expect(await run(`${topics} --list --topic 'app.*'`)).toBe('app-log\n')
    expect(await type(`${topics} --delete --topic 'app.*' < /dev/null`)).toMatchObject({
      code: 0,
      raw: '',
    })
    expect(await run(`${topics} --list`)).not.toContain('app')
  })

  test('kafka-acls.sh asks before it removes ACLs', async () => {
    await run('acls --add --allow-principal User:ann --topic secret')
    expect((await type('shims/kafka-acls.sh $B --remove --topic secret', 'y')).code).toBe(0)
    expect(await run('acls --list')).not.toContain('ann')
  })

  test("kafka-console-producer.sh prompts as Kafka's tool does", async () => {
    const keys = ['one\r', '\x04'].map((keys) => ({ prompt: '>', keys }))
    const { text } = await atTerminal(
      session,
      'shims/kafka-console-producer.sh $B --topic typed',
      keys,
    )
    expect(text).toBe('>one\n>')
  })

  test("a tool that times out as Kafka's does says why", async () => {
    const { port, release } = await holdPort()
    onTestFinished(async () => void (await release()))
    await run(`printf '%s=3000\\n' default.api.timeout.ms request.timeout.ms > brief.properties`)
    const { text, code } = await type(
      `shims/kafka-topics.sh --bootstrap-server 127.0.0.1:${port} --list --command-config brief.properties`,
    )
    expect(code).toBe(1)
    expect(text).toMatch(/Timed out waiting.*nothing is listening on/s)
  })

  test('the offer to start ends by itself when a broker appears', async () => {
    const late = newSession()
    onTestFinished(() => late.end())
    const line = `${session.folder}/shims/kafka-topics.sh --bootstrap-server 127.0.0.1:$JACKDAW_FIRST_PORT --create --topic late`
    const tool = late.start(`exec script -qefc '${line}' /dev/null`, {
      keepStdinOpen: true,
      timeoutMs: 90_000,
    })
    await tool.outputs((text) => text.includes('Start the local cluster there?'), 60_000)
    await late.sh('jackdaw start')
    expect(String((await tool.finished).stdout)).toContain('Created topic late.')
  })

  test('control characters are escaped in names and in JSON lines, but not in a pipe', async () => {
    const odd = 'a\u009bb\u202e'
    await run(`jackdaw produce odd '${odd}' && jackdaw consume odd -g '${odd}' -e`)
    for (const line of [
      `${groups} --list`,
      'jackdaw consume odd -e --output jsonl',
      'jackdaw find odd a --output jsonl',
    ]) {
      expect((await type(line)).raw).toContain('a\\u009bb\\u202e')
      expect(await run(line)).toContain(odd)
    }
  })

  test("only a script for Kafka gets errors in an export, and Java's exceptions on reading it", async () => {
    const member = session.start('exec jackdaw consume hourly -g live --from-beginning')
    onTestFinished(async () => {
      member.child.kill()
      await member.finished
    })
    await member.outputs((text) => text.includes('hour 23'), 60_000)
    const both = 'consumer-groups --reset-offsets --group billing --group audit --dry-run'
    const exporting = `${both} --group live --topic hourly --to-earliest --export`
    expect(await session.sh(`${exporting} > plan.csv`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('live still has members'),
    })
    expect(await session.sh(`${both} --from-file plan.csv`)).toMatchObject({ code: 0, stderr: '' })
    expect(await run(`${exporting} $B`)).toContain('Error: Assignments can only be reset')
    expect(await run(`${both} --from-file plan.csv $B 2>&1`)).toContain('Exception')
  })

  // This one comes last, because it loses the groups.
  test('a change of an internal topic is confirmed or warned about, except in a script for Kafka', async () => {
    const grow = '--alter --topic __consumer_offsets --partitions'
    const loss = expect.stringContaining('all groups and their committed')
    expect(await type(`topics ${grow} 60`, 'n')).toMatchObject({ code: 1, text: loss })
    expect(await type('jackdaw topics delete __consumer_offsets', 'n')).toMatchObject({
      code: 1,
      text: loss,
    })
    expect(
      (await type('topics --alter --topic __consumer_offsets --config segment.ms=1d')).text,
    ).not.toEqual(loss)
    expect(await type(`topics ${grow} 60`, 'y')).toMatchObject({ code: 0 })
    expect(await type(`topics ${grow} 61 --yes`)).toMatchObject({ code: 0, text: loss })
    expect(await session.sh(`topics ${grow} 62`)).toMatchObject({ code: 0, stderr: loss })
    expect(await run(`topics $B ${grow} 63 2>&1`)).toBe('')
    expect(await type(`${topics} ${grow} 64`)).toMatchObject({ code: 0, raw: '' })
  })
})
