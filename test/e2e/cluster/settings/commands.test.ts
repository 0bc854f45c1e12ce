// @module-tag slow-file
/** What the commands say and keep when a cluster changes, and when several of them run at once. */
import { existsSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { registryServers } from '../../../../src/cli/connect/find-registry.ts'
import { stopBrokers } from '../../../../src/cluster/brokers.ts'
import { findHome } from '../../../../src/cluster/home.ts'
import { clusterHost } from '../../../../src/cluster/system-host.ts'
import { isAlive, systemProcesses } from '../../../../src/host/processes.ts'
import { startKafka } from '../../../../src/library/kafka.ts'
import { scriptedMachine } from '../../../cli/machine.ts'
import { asOverrides, authorizer, createCoordinatorTopics, openHome } from './support.ts'

const small = asOverrides([
  'offsets.topic.num.partitions=2',
  'transaction.state.log.num.partitions=2',
])
const slow = { tags: 'slow' }

test('a new broker keeps the form of each setting, and no secret leaves its place', async () => {
  const { run, read, readStatus, describe, home } = openHome()
  await run(`jackdaw start ${asOverrides(['ssl.key.password=hunter2', 'num.partitions=7', 'broker.rack=a'])}
    jackdaw configs --alter --broker 1 --add-config log.retention.ms=-1,leader.replication.throttled.rate=9,listener.name.x.ssl.key.password=hunter2
    mv home/broker-1.properties linked; ln -s ../linked home/broker-1.properties`)
  const said = await run('jackdaw broker add')
  expect(said).toContain(
    'of broker 1: leader.replication.throttled.rate, listener.name.x.ssl.key.password\n',
  )
  expect(said).toContain('has no broker.rack')
  await run('test -L home/broker-1.properties')
  const args = await run(`ps -ww -o args= -p ${readStatus(2).pid}`)
  expect([said, args, read('run/2.json'), read('broker-2.properties')].join()).not.toContain(
    'hunter2',
  )
  expect(statSync(join(home, 'run/2.overrides')).mode & 0o777).toBe(0o600)
  expect(await describe(2)).toMatchObject({ 'num.partitions': '7', 'log.retention.ms': '-1' })
  await run('jackdaw stop 2; test ! -e home/run/2.overrides; jackdaw start 2')
  expect(await describe(2)).toMatchObject({ 'num.partitions': '1', 'log.retention.ms': '-1' })
  expect(await run('jackdaw broker add')).toContain('disagree about num.partitions')
})

test("a new broker runs without the edits that await a restart, and with its model's JAAS file", async () => {
  const { run, describe, read, home } = openHome()
  const file = join(home, 'broker-1.properties')
  await run('jackdaw start; jackdaw stop')
  const open = read('broker-1.properties')
  const closed = open.replace('PLAINTEXT:', 'SASL_PLAINTEXT:')
  writeFileSync(file, `${closed}${authorizer}\nsasl.enabled.mechanisms=PLAIN\n`)
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
  const jaas = 'KAFKA_OPTS=-Djava.security.auth.login.config=$PWD'
  await run(`echo 'KafkaServer { ${login} user_a="b"; };' > server
    echo 'KafkaClient { ${login} username="a" password="b"; };' > client
    ${jaas}/server jackdaw start; ${jaas}/client jackdaw restart`)
  writeFileSync(file, `${open}num.partitions=2\n`)
  const said = await run('jackdaw broker add')
  expect(said).toMatch(/your edit of listeners, .* after "jackdaw restart"/)
  expect(said).not.toContain('disagree')
  expect(await describe(2)).toMatchObject({
    'authorizer.class.name': authorizer.split('=')[1],
    listeners: expect.stringMatching(/^SASL_/),
    'num.partitions': '1',
  })
  await run('jackdaw restart')
  expect(await describe(2)).toMatchObject({ 'authorizer.class.name': '', 'num.partitions': '2' })
})

test('a cluster grows and shrinks although its brokers describe no configs', async () => {
  const { run, describe } = openHome()
  const refuse = 'jackdaw fail DescribeConfigs CLUSTER_AUTHORIZATION_FAILED --times 1000'
  await run(`jackdaw start ${small}; ${createCoordinatorTopics}
    jackdaw configs --alter --broker 1 --add-config log.retention.ms=-1
    ${refuse}; jackdaw broker add`)
  expect(await describe(2)).toMatchObject({ 'log.retention.ms': '-1' })
  expect(await run('jackdaw broker remove 2')).toContain('keeps its min.insync.replicas')
})

test('a tool finds the registry while another broker takes over its port', async () => {
  const { run, read, readStatus, home } = openHome()
  await run('jackdaw start --brokers 3')
  const { pid, port } = JSON.parse(read('run/registry'))
  const holder = [1, 2, 3].map(readStatus).find((broker) => broker.pid === pid)!
  process.kill(pid, 'SIGKILL')
  await expect.poll(() => isAlive(systemProcesses, holder), { timeout: 60_000 }).toBe(false)
  expect(await registryServers({ home }, scriptedMachine())).toMatchObject([
    { url: `http://127.0.0.1:${port}` },
  ])
})

test('a cluster is only resized once its broker of an early release has been restarted', async () => {
  const { run, sh, readStatus, describeOwnTopics, home } = openHome()
  await run(`jackdaw start --brokers 2 ${small}`)
  const build = { ...readStatus(2).build, id: 'older' }
  const listState = () => run('ls home home/data; cat home/*.properties; jackdaw topics --list')
  const older = { ...readStatus(2), build, file: undefined, hasOverridesFile: undefined }
  writeFileSync(join(home, 'run/2.json'), JSON.stringify(older))
  const before = await listState()
  let advice = ''
  for (const command of ['add', 'remove 1', 'remove 2']) {
    const { code, stderr } = await sh(`jackdaw broker ${command}`)
    expect([code, stderr]).toEqual([1, expect.stringContaining('broker 2 is running an older')])
    advice = /"(jackdaw restart[^"]*)"/.exec(stderr)![1]!
  }
  expect(await listState()).toBe(before)
  await run(`${advice}; jackdaw broker add; ${createCoordinatorTopics}`)
  expect(Object.values(await describeOwnTopics())).toEqual(['3/1', '3/2'])
})

test('a cluster is resized beside a broker of another build that records its overrides', async () => {
  const { run, readStatus, home } = openHome()
  await run(`jackdaw start ${small}`)
  const status = readStatus(1)
  const other = { ...status, build: { ...status.build, id: 'other' } }
  writeFileSync(join(home, 'run/1.json'), JSON.stringify(other))
  expect(await run('jackdaw broker add; jackdaw broker remove 2')).toContain('another build')
})

test("a later override stays with a temporary broker, which ends with the cluster's owner", async () => {
  const { startTemporary, run, sh, describe, readStatus, env } = openHome()
  const owner = await startTemporary(asOverrides(['listeners=A://127.0.0.1:0', 'num.partitions=7']))
  const { address } = readStatus(1)
  await run('jackdaw stop; jackdaw start --override num.partitions=8; jackdaw stop')
  expect((await sh('jackdaw start --override num.partitions=x')).code).toBe(1)
  expect(await describe(1)).toMatchObject({ 'num.partitions': '8', listeners: `A://${address}` })
  const broker = readStatus(1)
  owner.child.kill('SIGKILL')
  await expect.poll(() => isAlive(systemProcesses, broker), { timeout: 60_000 }).toBe(false)
  expect(existsSync(env.JACKDAW_HOME!)).toBe(false)
})

test("the library doesn't start a broker that was removed", slow, async () => {
  const kafka = await startKafka({ brokers: 2 })
  onTestFinished(() => kafka.stop())
  await openHome().run(`jackdaw broker remove 1 --home ${kafka.home}`)
  await kafka.kill()
  await kafka.start()
  expect(kafka.brokers).toHaveLength(1)
})

test('a stopped broker gets its replicas and its vote when it returns', slow, async () => {
  const { run, until, describeOwnTopics } = openHome()
  await run(`jackdaw start --brokers 2 ${small}; jackdaw stop 2; ${createCoordinatorTopics}`)
  expect(Object.values(await describeOwnTopics())).toEqual(['2/1', '2/1'])
  await run(`jackdaw start 2 ${small}; jackdaw broker add; jackdaw broker add; jackdaw stop 4`)
  expect(await run('jackdaw broker remove 3')).toContain("wait for broker 4, which isn't running")
  expect(await run('jackdaw start 4')).toContain('the metadata quorum now has 3 voters')
  await until('jackdaw reassign-partitions --list', (text) => text.startsWith('No'))
  expect(await describeOwnTopics()).toEqual({
    __consumer_offsets: '3/1',
    __transaction_state: '3/2',
  })
})

test(
  "add succeeds beside a cordon, keeps the user's factor, and says how to finish",
  slow,
  async () => {
    const { run, describeOwnTopics } = openHome()
    await run(`jackdaw start --brokers 2 ${small} --override offsets.topic.replication.factor=1
    ${createCoordinatorTopics}
    echo '{"partitions":[{"topic":"__transaction_state","partition":0,"replicas":[1]}]}' > plan.json
    jackdaw reassign-partitions --execute --reassignment-json-file plan.json
    jackdaw configs --alter --broker 2 --add-config 'cordoned.log.dirs=*'`)
    const said = await run('jackdaw broker add')
    expect(said).toContain("__transaction_state couldn't get enough replicas, because broker 2 is")
    await run(
      'jackdaw configs --alter --broker 2 --delete-config cordoned.log.dirs; jackdaw restart',
    )
    await run(said.match(/^ {2}jackdaw (topics|configs).*/gm)!.join('\n'))
    expect(await describeOwnTopics()).toEqual({
      __consumer_offsets: '1/1',
      __transaction_state: '3/2',
    })
  },
)

test(
  'add succeeds beside a broker that is cut off, and start finishes the quorum',
  slow,
  async () => {
    const { run } = openHome()
    const said = await run(
      'jackdaw start --brokers 2; jackdaw fail --cut-off 2 --from brokers; jackdaw broker add',
    )
    expect(said).toContain('has 1 of 3 voters until "jackdaw fail --end" and then "jackdaw start"')
    expect(await run('jackdaw fail --end; jackdaw start')).toContain('now has 3 voters')
  },
)

test('a broker that would lack a variable is neither added nor stopped for a restart', async () => {
  const { run, sh, status } = openHome()
  const fromVariable = asOverrides([
    'config.providers=env',
    'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    `num.partitions=\${env:COUNT}`,
  ])
  await run(`COUNT=2 jackdaw start ${fromVariable}`)
  expect(await sh('jackdaw broker add')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no broker was added'),
  })
  expect((await sh('jackdaw restart')).stderr).toContain('no broker was restarted')
  await run('topics --list --no-start; COUNT=2 jackdaw restart')
  expect((await status()).brokers).toHaveLength(1)
  const hint = 'jackdaw: the local cluster has 1 broker; run "jackdaw broker add"'
  const create = 'topics --create --topic wide --replication-factor 3'
  expect((await sh(create)).stderr).toContain(hint)
  expect((await sh(`${create} --bootstrap-server $PWD/home/run/1.sock`)).stderr).not.toContain(hint)
})

test('doctor names drifted settings, and the commands tell the truth about a paused broker', async () => {
  const { run, until, status } = openHome()
  await run(`jackdaw start --brokers 2 ${small}; ${createCoordinatorTopics}
    jackdaw configs --alter --broker 2 --add-config log.retention.ms=604800000`)
  expect(await run('jackdaw doctor'), 'seven days in another unit').not.toMatch(/differ|expire/)
  await run(`jackdaw configs --alter --topic __consumer_offsets --delete-config cleanup.policy
    jackdaw configs --alter --broker 2 --add-config log.retention.ms=-1
    jackdaw stop 2; jackdaw start 2 --override ${authorizer}`)
  const said = await until(
    'jackdaw doctor && echo passed',
    (text) => /isn't compacted.*passed/s.test(text) && !text.includes("couldn't"),
  )
  expect(said).toContain('no ACL applies on broker 1; authorizer.class.name is set on broker 2')
  expect(said).toContain('log.retention.hours=168 on broker 1; log.retention.ms=-1 on broker 2')
  expect(said, 'the files agree').not.toContain('broker-*.properties')
  await run(said.match(/(?<=")jackdaw (configs|topics alter)[^"]*/g)!.join('\n'))
  await until('jackdaw doctor', (text) => !/retention|compacted/.test(text))

  await run('jackdaw topics create solo --replica-assignment 2; jackdaw fail Produce --hold')
  expect(await run('jackdaw pause 2; jackdaw fail --end || echo "code $?"')).toMatch(
    /broker 2 is paused, and keeps its faults.*code 1/s,
  )
  const why = await until('jackdaw why solo', (text) => text.includes('no leader'))
  expect(why).not.toContain('jackdaw start')
  expect(await run('jackdaw start 2')).toContain('resumed broker 2')
  expect((await status()).brokers[1]!.state).toBe('running')
})

test("the hint for a broker that doesn't stop ends that broker", async () => {
  const { run, status, home, env } = openHome()
  await run('jackdaw start')
  // The signal is lost, and a minute passes in a moment.
  const processes = { ...systemProcesses, signal: () => true }
  const clock = { ...clusterHost.clock, monotonic: () => clusterHost.clock.monotonic() * 1000 }
  const host = { ...clusterHost, processes, clock }
  const said = await stopBrokers(host, findHome(home, env), [1]).catch(String)
  expect(said).toContain('did not stop within 60 s')
  await run(/"(jackdaw kill .*)"/.exec(String(said))![1]!)
  expect((await status()).brokers).toMatchObject([{ state: 'stopped' }])
})

test('commands at once act as if they had run in turn', async () => {
  const { run, read } = openHome()
  const said = await run('jackdaw start --brokers 2 & jackdaw start --brokers 1 & wait')
  expect(said.match(/--brokers \d: the cluster in/g)).toHaveLength(1)
  const added = await run('jackdaw broker add & jackdaw broker add & wait')
  expect(new Set(added.match(/^broker \d runs/gm)).size).toBe(2)
  await run(`for name in a b c d; do
      echo "topics: {$name: 1}" > $name.yaml; jackdaw apply $name.yaml & jackdaw user add $name &
    done; wait`)
  for (const file of ['applied.json', 'security/users.json'])
    expect(Object.keys(JSON.parse(read(file))), file).toHaveLength(4)
})

test('a restart finds the overrides of a broker without a record, and applies an edit', async () => {
  const { run, describe } = openHome()
  const said = await run(`jackdaw start --override log.retention.hours=-1
    echo group.initial.rebalance.delay.ms=5 >> home/broker-1.properties
    rm home/run/1.overrides; jackdaw restart`)
  expect(said).toContain('counts as one: log.retention.hours\n')
  expect(await describe(1)).toMatchObject({
    'log.retention.hours': '-1',
    'group.initial.rebalance.delay.ms': '5',
  })
})

test('an addition beside a removal, and two removals, leave whole topics', slow, async () => {
  const { run, until, status, describeOwnTopics } = openHome()
  const atOnce = (one: string, other: string) =>
    run(`jackdaw broker ${one} & jackdaw broker ${other}; wait $!`)
  await run(`jackdaw start --brokers 3; ${createCoordinatorTopics}`)
  await atOnce('add', 'remove 2')
  await until('jackdaw reassign-partitions --list', (text) => text.startsWith('No'))
  expect(await run('jackdaw topics --describe')).not.toMatch(/Replicas: [\d,]*2/)
  expect(Object.values(await describeOwnTopics()).sort()).toEqual(['3/1', '3/2'])
  await atOnce('remove 3', 'remove 4')
  expect((await status()).brokers).toHaveLength(1)
  expect(await run('jackdaw topics --describe')).not.toMatch(/Replicas: [\d,]*[34]/)
})
