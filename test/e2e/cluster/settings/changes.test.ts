// @module-tag slow-file
/** A change to the cluster finishes, or says what it has left. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { freePorts } from '../../../support/ports.ts'
import {
  asOverrides,
  authorizer,
  createCoordinatorTopics,
  interruptAt,
  openHome,
} from './support.ts'

const slow = { tags: 'slow' }
const small = asOverrides([
  'offsets.topic.num.partitions=2',
  'transaction.state.log.num.partitions=2',
])
const configure = (id: number, configs: string) =>
  `jackdaw configs --alter --broker ${id} --add-config ${configs}`

test('status and doctor name an interrupted addition, and start only sets the missing configs', async () => {
  const { run, read, until, interrupt, describe } = openHome()
  await run(`jackdaw start --override ssl.key.password=hunter2
    ${configure(1, 'log.retention.ms=-1,message.max.bytes=5000000')}`)
  const left =
    'the addition of broker 2 is unfinished (left to update: properties files, dynamic configs, voters, internal topics)'
  expect(await interrupt('broker add', 'the launch', 'SIGINT')).toContain(left)
  expect(read('history/2.addition')).not.toMatch(/hunter2|retention|message/)
  expect(await until('jackdaw status && echo passed', (text) => text.includes('passed'))).toContain(
    `${left}; run "jackdaw start"`,
  )
  expect(await run('jackdaw doctor')).toContain(`!! ${left}\n    run "jackdaw start"`)
  await run(
    `${configure(2, 'message.max.bytes=7000000,log.segment.bytes=9000000')}; jackdaw stop 2`,
  )
  expect(await run('jackdaw start 1'), 'its broker is stopped').toContain(left)
  expect(await run('jackdaw start')).toContain('finishing the addition of broker 2')
  expect(await describe(2)).toMatchObject({
    'log.retention.ms': '-1',
    'message.max.bytes': '7000000',
    'log.segment.bytes': '9000000',
  })
  expect(await run('jackdaw status; jackdaw start')).not.toContain('addition')
})

test('status, doctor and start ignore an addition until its command has ended', slow, async () => {
  const { run, start, until } = openHome()
  await run(`jackdaw start ${small}; ${createCoordinatorTopics}`)
  const { child, finished } = start(`${interruptAt('the voters', 'SIGSTOP')} jackdaw broker add`)
  onTestFinished(() => void child.kill('SIGKILL'))
  await until(`ps -o stat= -p ${child.pid}`, (state) => state.includes('T'))
  expect(await run('jackdaw status; jackdaw doctor; jackdaw start')).not.toContain('addition')
  child.kill('SIGKILL')
  await finished
  expect(await run('jackdaw status')).toContain('(left to update: internal topics)')
})

test(
  "a broker that never ran can be removed, and loses the overrides that its model's stop ends",
  slow,
  async () => {
    const { run, interrupt, describe } = openHome()
    await run('jackdaw start --override num.partitions=7')
    await interrupt('broker add', 'its file')
    expect(await run('jackdaw broker remove 2; jackdaw status')).not.toContain('addition')
    await run('echo num.io.threads=3 >> home/broker-1.properties')
    await interrupt('broker add', 'its file')
    await run('jackdaw stop; jackdaw start')
    expect(await describe(2)).toMatchObject({ 'num.partitions': '1', 'num.io.threads': '3' })
  },
)

test(
  "a tool's start gives a broker that never ran its certificate and the edits",
  slow,
  async () => {
    const { run, interrupt, describe } = openHome()
    await run('jackdaw start --secure; echo log.retention.hours=-1 >> home/broker-1.properties')
    await interrupt('broker add', 'its file')
    await run('jackdaw stop; jackdaw topics list')
    expect(await describe(2)).toMatchObject({ 'log.retention.hours': '-1' })
  },
)

test('the start that brings back the only voter also finishes the addition', slow, async () => {
  const { run, until, interrupt } = openHome()
  await run('jackdaw start --brokers 2')
  await interrupt('broker add', 'the configs')
  // The delay keeps broker 3 from rejoining before `start` looks at it.
  await run('jackdaw fail --slow 400ms --broker 1; jackdaw pause 1')
  await until('cat home/run/3.json', (status) => status.includes('"standing"'))
  expect(await run('jackdaw start')).toContain('the metadata quorum now has 3 voters')
})

test("a start that can't finish an addition during a cut says to end the cut", slow, async () => {
  const { run, interrupt } = openHome()
  await run('jackdaw start')
  await interrupt('broker add', 'one other file')
  expect(await run('jackdaw fail --cut-off 2 --for 10m; jackdaw start')).toContain(
    'Run "jackdaw fail --end" and then "jackdaw start" to finish it.',
  )
  await run('jackdaw fail --end; jackdaw start; test ! -e home/history/2.addition')
})

test("finishing an addition keeps the user's minimum ISR, and needs no model", slow, async () => {
  const { run, interrupt, describe, describeOwnTopics } = openHome()
  await run(`jackdaw start --brokers 3 ${small}; ${createCoordinatorTopics}
    jackdaw topics alter __transaction_state --config min.insync.replicas=1
    ${configure(1, 'log.retention.ms=-1')}`)
  await interrupt('broker add', 'all files')
  await run('jackdaw broker remove 1; jackdaw start')
  expect(await describe(4)).toMatchObject({ 'log.retention.ms': '-1' })
  expect(await describeOwnTopics()).toMatchObject({ __transaction_state: '3/1' })
})

test('an interrupted restart names the overrides that have ended, or may have', async () => {
  const { run, until, interrupt, describe } = openHome()
  await run(`jackdaw start ${asOverrides(['num.partitions=7', 'ssl.key.password=hunter2'])}`)
  expect(await interrupt('restart', 'the launch', 'SIGINT')).toContain(
    'If a broker stays stopped in "jackdaw status", start it with your --override for num.partitions, ssl.key.password.',
  )
  await until('jackdaw status', (text) => text.includes('healthy'))
  expect(await describe(1)).toMatchObject({ 'num.partitions': '7' })
  expect(await interrupt('restart', 'the stop', 'SIGINT')).toBe(
    'jackdaw: the restart was interrupted\nAt the next start, repeat your --override for num.partitions, ssl.key.password.\n',
  )
})

test('starts and moves warn once if the brokers differ, and not if they agree', async () => {
  const { run, sh, until, readStatus } = openHome()
  await run(`jackdaw start --brokers 2 ${asOverrides([authorizer, 'allow.everyone.if.no.acl.found=true'])}
    jackdaw topics create orders --replica-assignment 1,1
    echo 'topics: {orders: {partitions: 2, replicas: 1}}' > topics.yaml`)
  expect(await sh('jackdaw start')).toMatchObject({ code: 0, stderr: '' })
  await run('jackdaw kill 2')
  const warning =
    'authorizers differ: authorizer.class.name is set on broker 1; no ACL applies on broker 2'
  const expectWarnings = async (count: number, ...commands: string[]) => {
    for (const command of commands) {
      const { code, stderr } = await sh(`jackdaw ${command}`)
      expect([code, stderr.split(warning).length - 1], `${command}\n${stderr}`).toEqual([0, count])
    }
  }
  await expectWarnings(1, 'start 2', 'broker balance', 'topics alter orders -r 2')
  await expectWarnings(0, 'topics alter orders -r 2')
  await expectWarnings(
    1,
    `apply topics.yaml --bootstrap-server ${readStatus(1).address}`,
    'restart',
  )
  await run(configure(2, 'log.retention.ms=-1'))
  // On a busy machine, a broker may need more than the second that it gets.
  await until('jackdaw start 2>&1', (text) => text.includes('log.retention.ms=-1 on broker 2'))
  await run('jackdaw fail DescribeConfigs --hold --times 1000')
  expect(await run('jackdaw start'), 'no answer is no difference').not.toContain('retention')
  await run('jackdaw fail --end')
  await expectWarnings(1, 'broker remove 2')
})

test('the warning about differences only names the files while they differ', async () => {
  const { run, until } = openHome()
  const warn = () => until('jackdaw start 2>&1', (text) => text.includes('retention differs'))
  await run(`jackdaw start --brokers 2; ${configure(2, 'log.retention.ms=60000000')}`)
  const dynamic = await warn()
  expect(dynamic).not.toMatch(/properties|restart/)
  await run(`${/"(jackdaw configs .*)"/.exec(dynamic)![1]}; jackdaw stop 2
    echo log.retention.hours=1 >> home/broker-2.properties; jackdaw start`)
  expect(await warn()).toMatch(
    /Make it the same in \S+broker-\*\.properties, and run "jackdaw restart/,
  )
  await run('echo log.retention.hours=1 >> home/broker-1.properties')
  expect(await warn()).toContain('The properties files agree, so run "jackdaw restart')
  expect(await run('jackdaw restart')).not.toContain('differs')
})

test("the brokers that join a container's broker don't disagree with it", slow, async () => {
  const { run, start, until, readStatus, describeOwnTopics, home } = openHome()
  const [port, registry] = await freePorts(2)
  start(`export KAFKA_LISTENERS=PLAINTEXT://localhost:${port} JACKDAW_UI_HOST=127.0.0.1
    export KAFKA_JACKDAW_REGISTRY_HOST=127.0.0.1 KAFKA_JACKDAW_REGISTRY_PORT=${registry}
    KAFKA_LOG_RETENTION_HOURS=-1 exec jackdaw broker --container`)
  // Only a clean stop also ends its web UI.
  onTestFinished(async () => void (await run('jackdaw stop')))
  await until('jackdaw status', (text) => text.includes('healthy'))
  // It has no overrides file, and may be of another build, but it needs no restart.
  const status = readStatus(1)
  const other = { ...status, build: { ...status.build, id: 'other' } }
  writeFileSync(join(home, 'run/1.json'), JSON.stringify(other))
  expect(await run('jackdaw broker add')).not.toContain('disagree')
  expect(Object.values(await describeOwnTopics())).toEqual(['2/1', '2/1', '2/1'])
  expect(await run('jackdaw stop 2; jackdaw broker add')).toMatch(
    /disagree about .*log.retention.hours/,
  )
})

const seed = `jackdaw start --brokers 2; jackdaw topics create orders --replica-assignment 1,2
  jackdaw produce orders seed -p 1; jackdaw checkpoint`
const recreate =
  'jackdaw topics delete orders; jackdaw topics create orders --replica-assignment 1,1'
const refusal = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) })

test("a checkpoint isn't restored without a partition's only copy, and goes with its broker", async () => {
  const { run, sh } = openHome()
  await run(`${seed}; jackdaw produce orders later -p 1; jackdaw revert
    test -e home/checkpoints/2.reverted; ${recreate}; jackdaw stop 2`)
  expect(await sh('jackdaw revert')).toMatchObject(refusal('start all brokers'))
  expect(await sh('jackdaw rollback')).toMatchObject(refusal('start the broker first'))
  expect(await run('jackdaw broker remove 2')).toContain(
    'deleted the checkpoint, because broker 2 had its only copy of orders-1',
  )
  await run('test ! -e home/checkpoints/2.reverted; jackdaw broker add')
  for (const command of ['revert', 'rollback', 'checkpoint --delete'])
    expect(await sh(`jackdaw ${command}`)).toMatchObject(refusal('there is no checkpoint'))
})

test(
  'a checkpoint whose copy an earlier release removed is refused before any change',
  slow,
  async () => {
    const { run, sh } = openHome()
    await run(
      `${seed}; jackdaw produce other later; rm -r home/checkpoints/2; jackdaw broker remove 2`,
    )
    for (const step of [recreate, 'jackdaw broker add', 'jackdaw topics delete orders']) {
      await run(step)
      for (const command of ['revert', 'rollback'])
        expect(await sh(`jackdaw ${command}`), step).toMatchObject(refusal('take a new'))
    }
    expect(await run('jackdaw consume other --to end --output plain')).toContain('later')
  },
)

test('a checkpoint stays while a revert or a rollback can still use it', slow, async () => {
  const { run } = openHome()
  await run(`jackdaw start --brokers 3; jackdaw topics create orders --replica-assignment 1:3
    jackdaw topics create _schemas --replica-assignment 2; jackdaw produce orders seed; jackdaw checkpoint`)
  const restore = (command: string) =>
    run(
      `jackdaw produce orders later; jackdaw ${command} > /dev/null; jackdaw consume orders --to end --output plain 2> /dev/null`,
    )
  expect(await run('jackdaw broker add; jackdaw broker remove 3')).not.toContain('checkpoint')
  expect(await restore('revert')).toBe('seed\n')
  expect(await run('jackdaw broker remove 4')).not.toContain('checkpoint')
  expect(await restore('rollback')).toMatch(/^jackdaw rollback: left 1 partition .*\nseed\n$/)
  expect(await run('jackdaw topics alter orders -r 1; jackdaw broker remove 2')).toContain(
    'no longer roll back',
  )
  expect(await restore('revert')).toBe('seed\n')
})

test(
  "an older checkpoint doesn't take the place of one that goes with its broker",
  slow,
  async () => {
    const { run, sh } = openHome()
    await run(
      'jackdaw start --brokers 2; jackdaw checkpoint; jackdaw stop 2; jackdaw checkpoint; jackdaw start',
    )
    expect(await run('jackdaw broker remove 1')).toContain('deleted the checkpoint')
    expect(await sh('jackdaw rollback')).toMatchObject(refusal('there is no checkpoint'))
  },
)
