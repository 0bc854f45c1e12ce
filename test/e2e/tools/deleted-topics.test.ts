/** Readers and writers whose topic is deleted. JACKDAW_BROKER=apache runs most on Apache Kafka. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { startApacheKafka } from '../../support/apache-cluster.ts'
import { end } from '../../support/processes.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'

const isApache = process.env.JACKDAW_BROKER === 'apache'
let session: Session
let apache: Awaited<ReturnType<typeof startApacheKafka>> | undefined
let address: string
let topicCount = 0

beforeAll(async () => {
  session = newSession()
  if (isApache) apache = await startApacheKafka({ config: { 'group.min.session.timeout.ms': 500 } })
  else await run('jackdaw start --override group.min.session.timeout.ms=500')
  address = apache?.bootstrap ?? /127\.0\.0\.1:\d+/.exec(await run('jackdaw status'))![0]
})
afterAll(async () => {
  await session.end()
  await apache?.stop()
})

const aim = (line: string) =>
  isApache && !line.includes('--bootstrap-server') ? `${line} --bootstrap-server ${address}` : line
const number = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${prefix}-${index + 1}\n`).join('')

async function run(line: string, stdin = '') {
  const { code, stdout, stderr } = await session.start(aim(line), { stdin }).finished
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout.toString()
}

const put = (topic: string, lines: string) => run(`jackdaw produce ${topic}`, lines)
const remove = (topic: string) => run(`jackdaw topics delete ${topic}`)
const holds = (topic: string, lines: string) =>
  session.until(aim(`jackdaw consume ${topic} --to end --output plain`), (read) => read === lines)

async function fill(lines: string) {
  const topic = `t${++topicCount}`
  await put(topic, lines)
  return topic
}

function start(line: string) {
  const running = session.start(`exec ${aim(line)}`, { keepStdinOpen: true })
  onTestFinished(async () => void (await end(running, 'SIGKILL')))
  const finish = async (signal?: NodeJS.Signals) => {
    if (signal === undefined) running.child.stdin!.end()
    else running.child.kill(signal)
    const { code, stdout, stderr } = await running.finished
    return { code, stdout: stdout.toString(), stderr: stderr.toString() }
  }
  return {
    running,
    finish,
    type: (text: string) => running.child.stdin!.write(text),
    prints: (text: string) =>
      until(() => expect(running.stdout().toString(), `${line}\n${running.stderr()}`).toBe(text)),
    says: (text: string) => until(() => expect(running.stderr().toString()).toContain(text)),
    async suspendFor(work: () => Promise<unknown>) {
      running.child.kill('SIGSTOP')
      await work()
      running.child.kill('SIGCONT')
    },
  }
}

const follow = (words: string) => start(`jackdaw consume ${words} --from-beginning --output plain`)
const kip848 = '--command-property group.protocol=consumer'

describe('a reader', () => {
  test.each(['-g classic', `-g modern ${kip848}`, '-p 0', '--timeout 1h'])(
    'with %s reads a recreated topic from its start, however late it notices',
    async (options) => {
      const topic = await fill(number('old', 10))
      const reader = follow(`${topic} ${options} -n 25`)
      await reader.prints(number('old', 10))
      await reader.suspendFor(() => remove(topic).then(() => put(topic, number('new', 15))))
      await reader.prints(number('old', 10) + number('new', 15))
      const stderr = expect.stringContaining(
        `${topic} was recreated; reading the new one from its start`,
      )
      expect(await reader.finish()).toMatchObject({ code: 0, stderr })
    },
  )

  test('with a pattern finds the recreated topic before its metadata expires', async () => {
    const topic = await fill('old\n')
    const reader = follow(`--include ${topic} -g pattern`)
    await reader.prints('old\n')
    await remove(topic)
    await reader.says('waiting for it to be recreated')
    await put(topic, 'new\n')
    await reader.prints('old\nnew\n')
  })

  test('in a script for Kafka does so without a note', async () => {
    const topic = await fill('old\n')
    const reader = start(
      `console-consumer --topic ${topic} --partition 0 --offset 0 --max-messages 3 --bootstrap-server ${address}`,
    )
    await reader.prints('old\n')
    await reader.suspendFor(() => remove(topic).then(() => put(topic, 'a\nb\n')))
    await reader.prints('old\na\nb\n')
    expect(await reader.finish()).toMatchObject({
      code: 0,
      stderr: 'Processed a total of 3 messages\n',
    })
  })

  test.each(['-g both', `-g both-modern ${kip848}`])(
    'with %s goes on in its other topic, and commits nothing to the successor when it stops',
    async (group) => {
      const [scratch, orders] = [await fill('old\n'), await fill('old\n')]
      const reader = follow(`${orders} ${scratch} ${group}`)
      await reader.prints('old\nold\n')
      await remove(scratch)
      await reader.says(`${scratch} was deleted; waiting`)
      await put(orders, 'more\n')
      await reader.prints('old\nold\nmore\n')
      await reader.suspendFor(() => run(`jackdaw topics create ${scratch}`))
      expect((await reader.finish('SIGINT')).stderr).not.toMatch(/commit failed|not committed/)
      await put(scratch, 'a\nb\n')
      expect(
        await run(`jackdaw consume ${orders} ${scratch} ${group} --to end --output plain`),
      ).toBe('a\nb\n')
    },
  )

  test.each(['', '-g bounded', `-g bounded-modern ${kip848}`])(
    'with --to end %s fails in a recreated topic, and names what it has not read',
    async (group) => {
      const topic = await fill(number(`old${'.'.repeat(1000)}`, 12_000))
      const reader = start(`jackdaw consume ${topic} ${group} --to end --output plain`)
      const output = reader.running.child.stdout!
      await new Promise((resolve) => output.once('data', () => resolve(output.pause())))
      await remove(topic)
      await put(topic, number('new', 13_000))
      output.resume()
      const { code, stdout, stderr } = await reader.finish()
      const count = stdout.split('\n').length - 1
      expect({ code, hasNew: stdout.includes('new') }).toEqual({ code: 1, hasNew: false })
      expect(stderr).toContain(`not read: offsets ${count} to 11999 of partition 0 of ${topic}`)
    },
  )

  test.each(['', '-g paced'])(
    'with --rate %s names the records that the deletion took',
    async (group) => {
      const topic = await fill(number('old', 1000))
      const reader = follow(`${topic} ${group} --rate 0.001`)
      await reader.prints('old-1\n')
      await remove(topic)
      await reader.says(`not read: offsets 1 to 999 of partition 0 of ${topic}`)
    },
  )

  test('without a named group continues after a suspension that outlasts its session', async () => {
    const topic = await fill('old\n')
    const timeouts =
      '--command-property session.timeout.ms=1500 --command-property heartbeat.interval.ms=200'
    const reader = start(`console-consumer --topic ${topic} --from-beginning ${timeouts}`)
    await reader.prints('old\n')
    await reader.suspendFor(async () => {
      await session.until(
        aim('consumer-groups --list --state Stable'),
        (list) => !list.includes('console-consumer-'),
      )
      await put(topic, 'new\n')
    })
    await reader.prints('old\nnew\n')
  })
})

describe('a writer', () => {
  test.each([
    ['jackdaw produce', /was deleted, and was created again with 1 partition\nThis command asked/],
    ['console-producer --bootstrap-server ADDRESS --topic', /^$/],
  ])('%s creates its topic again', async (command, said) => {
    const topic = await fill('old\n')
    const writer = start(`${command.replace('ADDRESS', address)} ${topic} --timeout 5`)
    writer.type('one\n')
    await holds(topic, 'old\none\n')
    await remove(topic)
    writer.type('two\nthree\n')
    await holds(topic, 'two\nthree\n')
    expect(await writer.finish()).toMatchObject({ code: 0, stderr: expect.stringMatching(said) })
  })

  test('names the lines for partitions that are gone, and sends later ones to the others', async () => {
    await run('jackdaw topics create wide -p 3')
    const writer = start('jackdaw produce wide -K : --timeout 5')
    writer.type('b:one\n')
    await holds('wide', 'one\n')
    await remove('wide')
    writer.type('b:two\n')
    await writer.says('record 2 was not delivered: wide has no partition 2')
    writer.type('b:three\n')
    expect(await writer.finish()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Wrote 2 of 3'),
    })
    await holds('wide', 'three\n')
  })

  test("that wouldn't have created its topic says that it's gone, and goes on when it's back", async () => {
    await run('jackdaw topics create fixed -p 2')
    const writer = start('jackdaw produce fixed -p 1 --timeout 5')
    writer.type('one\n')
    await holds('fixed', 'one\n')
    await remove('fixed')
    writer.type('two\n')
    await writer.says('the topic fixed was deleted, so nothing can be written')
    await run('jackdaw topics create fixed -p 2')
    expect(await writer.finish()).toMatchObject({ code: 0 })
    await holds('fixed', 'two\n')
  })

  test.skipIf(isApache)('goes on after a reset, unless its records have a schema', async () => {
    const fields = [{ name: 'id', type: 'int' }]
    writeFileSync(
      join(session.folder, 'row.avsc'),
      JSON.stringify({ type: 'record', name: 'Row', fields }),
    )
    const readers = [follow('plain -g reset'), follow(`plain -g reset-modern ${kip848}`)]
    const plain = start('jackdaw produce plain --timeout 5')
    const typed = start('jackdaw produce typed --schema row.avsc --rate 100')
    plain.type('one\n')
    typed.type('{"id": 1}\n')
    await holds('plain', 'one\n')
    await session.until('get-offsets --topic typed', (end) => end === 'typed:0:1\n')
    for (const reader of readers) await reader.prints('one\n')
    await run('jackdaw reset --yes')
    plain.type('two\n')
    typed.type('{"id": 2}\n')
    await plain.says('broker 1')
    expect((await session.sh('topics --list --no-start')).code, 'nothing has started it').toBe(1)
    await run('jackdaw start')
    for (const reader of readers) await reader.prints('one\ntwo\n')
    expect(await plain.finish()).toMatchObject({ code: 0 })
    const { code, stderr } = await typed.running.finished
    expect([code, stderr.toString()]).toEqual([
      1,
      expect.stringContaining('schema is no longer valid'),
    ])
    expect(await run('topics --list')).not.toContain('typed')
  })
})

test.skipIf(isApache)(
  'a group warns once of a partition that it leaves without a commit',
  async () => {
    await run(`jackdaw consume ${await fill('old\n')} -g creates-the-offsets-topic --to end`)
    await run('jackdaw broker add && topics --create --topic halved --replica-assignment 1,2')
    await run('jackdaw produce halved -p 0 first && jackdaw stop 2')
    const { code, stderr } = await session.sh(
      'jackdaw consume halved -g early --from-beginning -n 1',
    )
    expect([code, stderr.match(/no committed offset for \S+/g)]).toEqual([
      0,
      ['no committed offset for halved-1,'],
    ])
  },
)
