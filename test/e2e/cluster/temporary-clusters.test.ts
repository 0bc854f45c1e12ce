// @module-tag slow-file
/** Clusters for tests: `jackdaw run`, `jackdaw start --attached` and `startKafka`. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { parseProperties } from '../../../src/base/properties.ts'
import { systemProcesses } from '../../../src/host/processes.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import type { FailureOptions } from '../../../src/library/types.ts'
import { gone, jackdawCommand, portsOfItsOwn } from '../../support/jackdaw-cluster.ts'
import { run, start } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

let folder: string
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'private-'))
})
afterAll(() => rmSync(folder, { recursive: true }))

/** Temporary files go to a folder of this test, so that it finds leftovers. */
const jackdaw = (...args: string[]) => jackdawCommand('jackdaw', args, { TMPDIR: folder })!

const said = async (...args: string[]) => {
  const { code, stdout, stderr } = await run(jackdaw(...args), { timeoutMs: 60_000 })
  return { code, stdout: stdout.toString(), stderr: stderr.toString() }
}

interface Introduction {
  bootstrapServers: string
  brokers: { id: number; pid: number; address: string }[]
  home: string
  login?: {
    bootstrapServers: string
    authority: string
    mechanism: string
    username: string
    password: string
  }
}

describe('jackdaw run', () => {
  const bin = join(projectRoot, 'bin', 'jackdaw')

  test('tells kcat to queue more records than librdkafka does by default', async () => {
    const { stdout } = await said('run', '--', 'sh', '-c', 'cat "$KCAT_CONFIG"')
    expect(stdout).toMatch(/^bootstrap\.servers=\S+\nqueued\.min\.messages=1000000\n$/)
  })

  test('gives a command the address of its cluster, and leaves no files', async () => {
    const job = `seq 3 | "${bin}" console-producer --topic t --bootstrap-server "$KAFKA_BOOTSTRAP_SERVERS"
      "${bin}" console-consumer --topic t --from-beginning --max-messages 3
      echo "$MY_BROKER"; echo "$KAFKA_BROKERS"; "${bin}" user add ann --password secret`
    const { code, stdout } = await said(
      ...['run', '--brokers', '3', '--env', 'MY_BROKER=kafka://{address}'],
      ...['--', 'sh', '-c', job],
    )
    const [one, two, three, mine, brokers, ann] = stdout.split('\n')
    expect([one, two, three]).toEqual(['1', '2', '3'])
    expect(brokers!.split(',')).toHaveLength(3)
    expect(mine).toBe(`kafka://${brokers}`)
    // These brokers have no listener with a login.
    expect(ann).toMatch(/^ann can log in once the cluster has a SASL listener: .*start --secure"$/)
    expect(code).toBe(0)
    expect(readdirSync(folder)).toEqual([])
  })

  test("points Spring's clients at the common property, unless --env sets their variable", async () => {
    const list = ['--', 'sh', '-c', 'env | grep "^SPRING_KAFKA_.*_BOOTSTRAP_SERVERS=" | sort']
    const common = `\${spring.kafka.bootstrap-servers}`
    const expected = (producer: string) =>
      `SPRING_KAFKA_CONSUMER_BOOTSTRAP_SERVERS=${common}\n` +
      `SPRING_KAFKA_PRODUCER_BOOTSTRAP_SERVERS=${producer}\n` +
      `SPRING_KAFKA_STREAMS_BOOTSTRAP_SERVERS=${common}\n`
    expect((await said('run', ...list)).stdout).toBe(expected(common))
    const own = ['--env', 'SPRING_KAFKA_PRODUCER_BOOTSTRAP_SERVERS=localhost:1']
    expect((await said('run', ...own, ...list)).stdout).toBe(expected('localhost:1'))
  })

  test('gives a command the login of a secured cluster', async () => {
    const job = `"${bin}" user config "$KAFKA_SASL_USERNAME" --for java > "$JACKDAW_HOME/login"
      login="--bootstrap-server $KAFKA_BOOTSTRAP_SERVERS --command-config $JACKDAW_HOME/login"
      "${bin}" topics --create --topic logins $login
      cat "$JACKDAW_HOME/login"
      "${bin}" user config test --for librdkafka | cmp - "$KCAT_CONFIG" && echo same
      env | grep -E '^(SPRING_KAFKA_PROPERTIES|RPK)_'`
    const { code, stdout } = await said('run', '--secure', '--brokers', '2', 'sh', '-c', job)
    expect(code).toBe(0)
    expect(stdout).toMatch(/^Created topic logins\.$/m)
    expect(stdout).toMatch(/^same$/m)
    const given = parseProperties(stdout)
    const address = given.get('bootstrap.servers')!
    expect(address).toMatch(/^localhost:[1-9]\d*,localhost:[1-9]\d*$/)
    for (const [name, value] of given) {
      const ofSpring = `SPRING_KAFKA_PROPERTIES_${name.toUpperCase().replaceAll('.', '_')}`
      if (/^[a-z]+\./.test(name)) expect(stdout).toContain(`\n${ofSpring}=${value}\n`)
    }
    const { RPK_BROKERS, RPK_TLS_CA, RPK_USER, RPK_SASL_MECHANISM } = Object.fromEntries(given)
    expect([RPK_BROKERS, RPK_TLS_CA, RPK_USER, RPK_SASL_MECHANISM]).toEqual([
      ...[address, given.get('ssl.truststore.location'), 'test', 'SCRAM-SHA-512'],
    ])
  })

  test('passes on the exit code of a command, and keeps the logs if the command failed', async () => {
    const { code, stderr } = await said('run', 'sh', '-c', 'exit 7')
    expect(code).toBe(7)
    const [, logs] = /^jackdaw: the brokers' logs are in (.+)$/m.exec(stderr)!
    expect(readdirSync(logs!)).toEqual(['broker-1.log'])
    rmSync(join(logs!, '..'), { recursive: true })
    expect(readdirSync(folder)).toEqual([])
  })

  test('keeps no logs of a command that Ctrl-C has ended', async () => {
    expect(await said('run', 'sh', '-c', 'kill -INT $$')).toMatchObject({ code: 130, stderr: '' })
    expect(readdirSync(folder)).toEqual([])
  })

  test.each([
    { args: ['no-such-command'], code: 127, why: 'no-such-command: command not found' },
    { args: ['--brokers', '0', 'true'], code: 125, why: '--brokers must be an integer' },
    { args: ['--env', '=x', 'true'], code: 125, why: '--env must be NAME or NAME=VALUE' },
    { args: ['--override', 'listeners=x', 'true'], code: 125, why: 'listeners' },
    {
      args: ['--secure', '--override', 'listeners=A://:0', 'true'],
      ...{ code: 125, why: '--secure cannot be used with' },
    },
  ])('$args ends with $code', async ({ args, code, why }) => {
    const { stderr, ...ended } = await said('run', ...args)
    expect(stderr).toContain(why)
    expect(stderr.trim().split('\n')).toHaveLength(1)
    expect(ended.code).toBe(code)
    expect(readdirSync(folder)).toEqual([])
  })

  test('lets the command inject failures into the brokers', async () => {
    const job = `"${bin}" topics --create --topic t && "${bin}" fail Produce POLICY_VIOLATION
      echo one | "${bin}" console-producer --topic t --command-property acks=all
      "${bin}" fail Produce POLICY_VIOLATION --times 9 && "${bin}" fail --end
      echo two | "${bin}" console-producer --topic t
      "${bin}" fail --cut-off 1 --from everybody && "${bin}" fail --end
      "${bin}" fail --cut-off 1 --from everybody --for 300ms
      echo three | "${bin}" console-producer --topic t --bootstrap-server "$KAFKA_BOOTSTRAP_SERVERS"`
    const { code, stdout, stderr } = await said('run', 'sh', '-c', job)
    expect(stdout).toContain('The next Produce request to each broker: POLICY_VIOLATION\n')
    expect(stdout).toContain('Broker 1 is cut off from everybody, until "jackdaw fail --end"\n')
    expect(stdout).toContain('Broker 1 is cut off from everybody, for 300ms\n')
    expect(stderr).toContain('line 1 was not delivered')
    expect(code).toBe(0)
  })

  test("passes a signal on to the command, and exits with the command's code", async () => {
    const job = "trap 'echo caught; exit 3' TERM; echo ready; while :; do sleep 0.05; done"
    const running = start(jackdaw('run', 'sh', '-c', job))
    await running.outputs((text) => text.includes('ready'), 60_000)
    running.child.kill('SIGTERM')
    const { code, stdout } = await running.finished
    expect(stdout.toString()).toBe('ready\ncaught\n')
    expect(code).toBe(3)
    for (const each of readdirSync(folder)) rmSync(join(folder, each), { recursive: true })
  })
})

describe('jackdaw start --attached', () => {
  const attached = async () => {
    const running = start(jackdaw('start', '--attached', '--brokers', '2'), { keepStdinOpen: true })
    await running.outputs((text) => text.includes('}\n'), 60_000)
    return { running, told: JSON.parse(running.stdout().toString()) as Introduction }
  }

  test.each([
    { how: 'its standard input closes', end: 'close' },
    { how: 'it is killed', end: 'SIGKILL' },
    { how: 'it gets SIGTERM', end: 'SIGTERM' },
    { how: 'it is killed while a broker is paused', end: 'SIGKILL', paused: '2' },
  ])('stops its brokers and deletes their data when $how', async ({ end, paused }) => {
    const { running, told } = await attached()
    if (paused !== undefined) await said('pause', paused, '--home', told.home)
    expect(told.brokers.map(({ address }) => address).join(',')).toBe(told.bootstrapServers)
    if (end === 'close') running.child.stdin!.end()
    else running.child.kill(end as NodeJS.Signals)
    await running.finished
    for (const { pid } of told.brokers) await gone(pid)
    expect(existsSync(told.home)).toBe(false)
  })
})

test('start --attached --secure prints the login of a client', async () => {
  const running = start(jackdaw('start', '--attached', '--secure'), { keepStdinOpen: true })
  await running.outputs((text) => text.includes('}\n'), 60_000)
  const { login, home } = JSON.parse(running.stdout().toString()) as Introduction
  const { bootstrapServers, authority, username, password } = login!
  const admin = new Kafka({
    brokers: [bootstrapServers],
    ssl: { ca: [readFileSync(authority)] },
    sasl: { mechanism: 'scram-sha-512', username, password },
  }).admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: 'logins' }] })
  expect(await admin.listTopics()).toEqual(['logins'])
  await admin.disconnect()
  // A broker that is killed and started again keeps both ports.
  const properties = readFileSync(join(home, 'broker-1.properties'), 'utf8')
  expect(parseProperties(properties).get('listeners')).toContain(`SECURE://${bootstrapServers}`)
  running.child.stdin!.end()
  expect((await running.finished).code).toBe(0)
})

test('start --attached --secure keeps the password of an existing home', async () => {
  const home = join(folder, 'home')
  mkdirSync(join(home, 'security'), { recursive: true, mode: 0o700 })
  writeFileSync(join(home, 'security', 'users.json'), '{"test":"known"}')
  const args = ['start', '--attached', '--secure', '--home', home]
  const command = jackdawCommand('jackdaw', args, portsOfItsOwn(home))!
  const running = start(command, { keepStdinOpen: true })
  await running.outputs((text) => text.includes('}\n'), 60_000)
  const { login } = JSON.parse(running.stdout().toString()) as Introduction
  expect(login!.password).toBe('known')
  running.child.stdin!.end()
  expect((await running.finished).code).toBe(0)
  rmSync(home, { recursive: true })
})

test('the brokers of a new temporary cluster format their directories for one quorum', async () => {
  const kafka = await startKafka({ brokers: 3 })
  try {
    const { stdout } = await said(
      ...['metadata-quorum', '--bootstrap-server', kafka.bootstrapServers, 'describe', '--status'],
    )
    const clusterId = /^ClusterId:\s+(\S+)/m.exec(stdout)![1]
    const voters = JSON.parse(/^CurrentVoters:\s+(.*)/m.exec(stdout)![1]!)
    expect(voters).toHaveLength(3)
    for (const { id, directoryId } of voters) {
      const text = readFileSync(join(kafka.home, 'data', `${id}`, 'meta.properties'), 'utf8')
      expect(Object.fromEntries(parseProperties(text))).toMatchObject({
        'node.id': `${id}`,
        'directory.id': directoryId,
        'cluster.id': clusterId,
      })
    }
  } finally {
    await kafka.stop()
  }
})

test('a failed start of several brokers leaves no temporary directory', async () => {
  const own = mkdtempSync(join(folder, 'failed-'))
  const args = ['run', '--brokers', '5', '--override', 'num.partitions=x', '--', 'true']
  for (let attempt = 0; attempt < 3; attempt++) {
    const command = jackdawCommand('jackdaw', args, { TMPDIR: own })!
    const { stderr } = await run(command, { timeoutMs: 60_000 })
    expect(stderr.toString()).toContain('num.partitions')
  }
  expect(readdirSync(own)).toEqual([])
  rmSync(own, { recursive: true })
})

describe('startKafka', () => {
  test('starts several clusters at once, each with its own topics and records', async () => {
    const clusters = await Promise.all(
      [1, 2].map((n) => startKafka({ topics: { [`topic-${n}`]: 2 } })),
    )
    try {
      for (const [index, kafka] of clusters.entries()) {
        const topic = `topic-${index + 1}`
        const headers = { trace: 'x' }
        await kafka.produce(topic, [
          { key: 'k', value: { n: index }, headers, timestamp: 1000, partition: 1 },
          { value: Buffer.from([0xff]), partition: 1 },
        ])
        const [first, second] = await kafka.records(topic)
        const read = { topic, partition: 1, offset: 0, timestamp: 1000, key: 'k', headers }
        expect(first).toMatchObject({ ...read, value: `{"n":${index}}` })
        expect(first!.json()).toEqual({ n: index })
        expect(second).toMatchObject({ key: null, headers: {}, valueBytes: Buffer.from([0xff]) })
      }
    } finally {
      await Promise.all(clusters.map((kafka) => kafka.stop()))
    }
    expect(clusters.map(({ home }) => existsSync(home))).toEqual([false, false])
  })

  test('names the topic that a misspelt name may mean', async () => {
    await using kafka = await startKafka({ topics: ['orders'] })
    await expect(kafka.records('ordrs')).rejects.toThrow(
      'there is no topic ordrs; did you mean orders?',
    )
  })

  test('fails at once when the cluster has stopped or stops meanwhile', async () => {
    const kafka = await startKafka({ topics: ['t'] })
    const reading = kafka.records('t', { count: 1 })
    const stopped = [expect(reading).rejects.toThrow('the cluster was stopped'), kafka.stop()]
    await Promise.all(stopped)
    const late = [
      () => kafka.produce('t', 'x'),
      () => kafka.records('t'),
      () => kafka.createTopics(['other']),
      () => kafka.start(1),
      () => kafka.checkpoint(),
    ]
    for (const each of late) await expect(each()).rejects.toThrow('the cluster was stopped')
    await kafka.stop()
    expect(existsSync(kafka.home)).toBe(false)
  })

  test('brings a killed broker back on its port, with its records', async () => {
    await using kafka = await startKafka({ topics: ['t'] })
    const { bootstrapServers } = kafka
    await kafka.produce('t', 'one')
    await kafka.kill(1)
    await kafka.start(1)
    await kafka.produce('t', ['two', 'three'])
    expect(kafka.bootstrapServers).toBe(bootstrapServers)
    const values = (await kafka.records('t', { count: 3 })).map(({ value }) => value)
    expect(values).toEqual(['one', 'two', 'three'])
  })

  test('answers chosen requests with an error, and a producer retries', async () => {
    await using kafka = await startKafka({ topics: ['t', 'other'] })
    const failure = await kafka.fail({
      ...{ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: 2, topic: 't' },
    })
    await kafka.produce('other', 'one')
    expect(await failure.hits()).toBe(0)
    await kafka.produce('t', 'two')
    expect(await failure.hits()).toBe(2)
    expect(await kafka.records('t')).toHaveLength(1)
  })

  test('answers chosen requests with an error until the failure is ended', async () => {
    await using kafka = await startKafka({ topics: ['t'] })
    const failure = await kafka.fail({
      ...{ api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED', times: 1000 },
    })
    await expect(kafka.produce('t', 'one')).rejects.toThrow('Not authorized to access topics: [t]')
    await failure.end()
    await kafka.produce('t', 'two')
    expect((await kafka.records('t')).map(({ value }) => value)).toEqual(['two'])
  })

  test('isolates a broker, and slows the network down, until the failure is ended', async () => {
    await using kafka = await startKafka({ topics: ['t'] })
    const cut = await kafka.fail({ cutOff: 1, from: 'everybody' })
    const produced = kafka.produce('t', 'one').then(() => 'written')
    const patience = kafka.fail({ slowMs: 300 }).then(() => 'still waiting')
    expect(await Promise.race([produced, patience])).toBe('still waiting')
    await cut.end()
    expect(await produced).toBe('written')
    const startedAt = performance.now()
    await kafka.produce('t', 'two')
    expect(performance.now() - startedAt).toBeGreaterThan(300)
  })

  test('gives the login of a secured cluster', async () => {
    await using kafka = await startKafka({ secure: true, topics: ['t'] })
    const { bootstrapServers, authority, username, password } = kafka.login!
    const client = (secret: string) =>
      new Kafka({
        brokers: bootstrapServers.split(','),
        ssl: { ca: [readFileSync(authority)] },
        sasl: { mechanism: 'scram-sha-512', username, password: secret },
        retry: { retries: 0 },
        logLevel: 0,
      }).admin()
    const admin = client(password)
    await admin.connect()
    expect(await admin.listTopics()).toEqual(['t'])
    await admin.disconnect()
    await expect(client('wrong').connect()).rejects.toThrow(/authentication/i)
  })

  test('refuses impossible failures', async () => {
    await using kafka = await startKafka()
    for (const { failure, why } of impossible) {
      await expect(kafka.fail(failure as FailureOptions)).rejects.toThrow(why)
    }
  })

  test('names the records that arrived when there were too few', async () => {
    await using kafka = await startKafka({ topics: ['t'] })
    await kafka.produce('t', { key: 'k', value: 'v' })
    await expect(kafka.records('t', { count: 2, timeoutMs: 2000 })).rejects.toThrow(
      't: 2 records not reached within 2000 ms; 1 arrived, ending with:\n  k: v',
    )
  })

  test('leaves no files when it cannot create a topic', async () => {
    vi.stubEnv('TMPDIR', folder)
    try {
      await expect(startKafka({ topics: ['no/topic'] })).rejects.toThrow(/no\/topic/)
    } finally {
      vi.unstubAllEnvs()
    }
    expect(readdirSync(folder)).toEqual([])
  })
})

const impossible = [
  { failure: { api: 'Prduce', error: 'UNKNOWN_SERVER_ERROR' }, why: 'there is no API Prduce' },
  { failure: { api: 'Produce', error: 'NONSENSE' }, why: 'Kafka has no error NONSENSE' },
  { failure: { api: 'Produce' }, why: 'a fault needs an error or a delay' },
  { failure: { cutOff: 7 }, why: 'there is no broker 7' },
  { failure: { slowMs: 0 }, why: 'a network fault needs a cut or a delay' },
]

test('the partition -1 leaves the choice to the partitioner', async () => {
  await using kafka = await startKafka()
  await kafka.produce('any', { value: 'a', partition: -1 })
  expect(await kafka.records('any')).toMatchObject([{ partition: 0, value: 'a' }])
})

test("a temporary cluster's broker has exited when stop resolves", async () => {
  const kafka = await startKafka()
  const { pid } = JSON.parse(readFileSync(join(kafka.home, 'run/1.json'), 'utf8'))
  await kafka.stop()
  expect(systemProcesses.identity(pid)).toBeNull()
})
