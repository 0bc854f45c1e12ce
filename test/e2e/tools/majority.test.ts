// @module-tag slow-file
/** Waits and warnings around a lost majority, and the healthy clusters that look like one. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { startBrokerProxy } from '../../support/broker-proxy.ts'
import { runFullScreen } from '../../support/full-screen.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

const patienceMs = 60_000
const alarm = /majority|quorum (has|doesn't)/

async function run(session: Session, line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0)
  return stdout + stderr
}

/** Broker 1 leads `orders`. */
async function startCluster(size: number): Promise<Session> {
  const session = newSession()
  onTestFinished(() => session.end())
  const replicas = [1, 2, 3].slice(0, size).join(':')
  await run(
    session,
    `jackdaw start --brokers ${size} --no-registry --override offsets.topic.num.partitions=3 &&
    topics --create --topic orders --replica-assignment ${replicas} && jackdaw produce orders first`,
  )
  return session
}

/** Behind a proxy, the tools can't tell that the cluster is the local one. */
async function startProxy(session: Session): ReturnType<typeof startBrokerProxy> {
  const proxy = await startBrokerProxy(
    (await session.status()).brokers.map(({ address }) => address),
  )
  onTestFinished(() => proxy.close())
  return proxy
}

async function expectNoAlarm(session: Session): Promise<void> {
  for (const command of ['status', 'topics list', 'doctor', 'why', 'groups', 'top | cat']) {
    const { text } = await atTerminal(session, `jackdaw ${command}`)
    expect.soft(text.replace(/\s+/g, ' '), command).not.toMatch(alarm)
  }
}

describe.skipIf(!hasTerminals)('the metadata quorum (needs `script` of util-linux)', () => {
  test('changes say why they wait, and succeed when the brokers return', async () => {
    const session = await startCluster(3)
    await run(session, 'jackdaw pause 2 3')
    const top = runFullScreen(session, 'jackdaw top')
    await top.until('Run "jackdaw resume 2 3".')
    top.type('3')
    expect(await top.until('EVENTS')).not.toContain('Press x to kill')
    top.type('q')
    await top.finished
    const watch = session.start(
      `exec script -qefc 'stty cols 80 rows 24; jackdaw lag --watch' /dev/null`,
      { keepStdinOpen: true },
    )
    await watch.outputs((text) => text.includes('majority. Run "jackdaw resume 2 3".'), patienceMs)
    watch.child.stdin!.write('\x03')
    await watch.finished
    for (const line of ['list', 'describe', 'describe orders --key k']) {
      const { text } = await atTerminal(session, `jackdaw topics ${line}`)
      expect.soft(text.match(/cluster\s+is\s+down/g), text).toHaveLength(1)
    }
    const changes = ['produce orders second', 'topics create later -r 1', 'user add ann'].map(
      (line) => session.start(`exec jackdaw ${line} 2>&1`),
    )
    for (const change of changes)
      await change.outputs(() => change.stdout().includes('Run "jackdaw resume 2 3".'), patienceMs)
    await run(session, 'jackdaw resume 2 3')
    for (const change of changes) {
      const { code, stdout } = await change.finished
      expect(code, stdout.toString()).toBe(0)
      expect(stdout.toString().match(/lost its majority/g)).toHaveLength(1)
    }
    expect(String(changes[0]!.stdout())).toMatch(/\nWrote 1 record to orders-0 at offset 1\.\n$/)
  })

  test('brokers that are killed together lead nothing, and stop names the ones that it finds stopped', async () => {
    const session = await startCluster(3)
    await run(session, 'topics --create --topic spread --replica-assignment 1:2:3,2:3:1,3:1:2')
    await run(session, 'jackdaw kill --hard 2 3')
    const { health } = JSON.parse((await session.sh('jackdaw status --json')).stdout)
    expect.soft(health.brokers).toMatchObject([{ leads: 2 }, { leads: 0 }, { leads: 0 }])
    expect.soft(health.partitions).toMatchObject({ offline: 2 })
    expect(await run(session, 'jackdaw stop 2')).toMatch(/^broker 2 isn't running in /)
    expect(await run(session, 'jackdaw stop 2 3')).toMatch(/^brokers 2 and 3 aren't running in /)
  })

  test('a controller that has yet to notice the loss gets no change, which a retry would find done', async () => {
    const session = await startCluster(3)
    await run(session, 'jackdaw topics create doomed grown -r 1')
    const { controllerId } = JSON.parse((await session.sh('jackdaw status --json')).stdout).health
    const others = [1, 2, 3].filter((id) => id !== controllerId).join(' ')
    await run(session, `jackdaw kill --hard ${others}`)
    const changes = ['create later -r 1', 'delete doomed', 'alter grown -p 2'].map((line) =>
      session.start(`exec jackdaw topics ${line} 2>&1`),
    )
    for (const change of changes)
      await change.outputs(() => change.stdout().includes('lost its majority'), patienceMs)
    const dump = 'dump-log --topic __cluster_metadata --cluster-metadata-decoder'
    const records = await run(session, dump)
    expect.soft(records.match(/"later"|REMOVE_TOPIC_RECORD|"partitionId":1\b/g)).toBeNull()
    await run(session, `jackdaw start ${others}`)
    for (const change of changes) {
      const { code, stdout } = await change.finished
      expect(code, stdout.toString()).toBe(0)
    }
  })

  test('of a distant cluster is only asked after a sign of trouble, and its silence is reported', async () => {
    const session = await startCluster(3)
    const proxy = await startProxy(session)
    const target = `-b ${proxy.addresses[0]}`
    for (const command of ['topics list', 'groups list', 'lag'])
      await run(session, `jackdaw ${command} ${target}`)
    expect(proxy.traffic.requests).not.toContain('DescribeQuorum')
    await run(session, 'jackdaw kill 2 3 --hard')
    // A leader takes a few seconds to resign.
    await session.until('cat "$JACKDAW_HOME"/run/*1.json', (text) => text.includes('"standing"'))
    const exitCodes = { doctor: 1, why: 1, 'topics list': 0 }
    const checks = Object.entries(exitCodes).map(async ([command, exitCode]) => {
      const { text, code } = await atTerminal(session, `jackdaw ${command} ${target}`)
      expect(text.replace(/\s+/g, ' ')).toContain('may have lost its majority')
      expect(code, text).toBe(exitCode)
    })
    await Promise.all(checks)
    const { text } = await atTerminal(session, `jackdaw topics describe orders ${target}`, [], {
      spinner: 'always',
    })
    expect(text).toMatch(/^jackdaw topics: /m)
    expect(text).not.toContain('waiting for the cluster')
    expect(text).toContain('may have lost its majority')
  })

  test('keeps its majority without the second of two brokers, and counts added voters', async () => {
    const session = await startCluster(2)
    expect(await run(session, 'jackdaw kill 2')).not.toMatch(alarm)
    await expectNoAlarm(session)
    await run(session, 'jackdaw start && jackdaw broker add')
    expect(await run(session, 'jackdaw kill 1')).not.toMatch(alarm)
    expect(await run(session, 'jackdaw kill 3 --hard')).toContain('Run "jackdaw start 1 3".')
    expect(await run(session, 'jackdaw stop')).not.toMatch(alarm)
  })

  test('keeps its majority without two of four brokers, and in an election', {
    tags: 'slow',
  }, async () => {
    const session = await startCluster(4)
    expect(await run(session, 'jackdaw kill 3 4')).not.toMatch(alarm)
    await expectNoAlarm(session)
    await run(session, 'jackdaw start')
    const { health } = JSON.parse(
      await session.until('jackdaw status --json', (text) => text.includes('"healthy"')),
    )
    expect(await run(session, `jackdaw kill --hard ${health.controllerId}`)).not.toMatch(alarm)
    await expectNoAlarm(session)
  })
})
