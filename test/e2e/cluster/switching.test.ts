// @module-tag slow-file
/** What a suite from Compose or Testcontainers needs: fixed ports, and to hear what is ignored. */
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka, KafkaOptions } from '../../../src/library/types.ts'
import { issue } from '../../support/certificates.ts'
import { requireKafkaJs } from '../../support/kafkajs-script.ts'
import { freePorts } from '../../support/ports.ts'
import { newSession, type Session } from '../session.ts'

function openSession(): Session {
  const session = newSession()
  // A failed run keeps its logs there.
  session.env.TMPDIR = session.folder
  onTestFinished(() => session.end())
  return session
}

async function openKafka(options: KafkaOptions): Promise<Kafka> {
  const kafka = await startKafka(options)
  onTestFinished(() => kafka.stop())
  return kafka
}

/** The first of some consecutive free ports. */
async function findPorts(count = 3): Promise<number> {
  for (;;) {
    const ports = await freePorts(count)
    if (ports.every((port, index) => port === ports[0]! + index)) return ports[0]!
  }
}

describe('fixed ports', () => {
  test.each([
    ['run', '-- printenv KAFKA_BOOTSTRAP_SERVERS SCHEMA_REGISTRY_URL'],
    ['start --attached', '< /dev/null'],
  ])('%s gives further brokers the following ports', async (command, rest) => {
    const port = await findPorts()
    const { stdout, ...ended } = await openSession().sh(
      `jackdaw ${command} --brokers 2 --port ${port} --registry-port ${port + 2} ${rest}`,
    )
    expect(ended).toEqual({ code: 0, stderr: '' })
    expect(stdout).toContain(`127.0.0.1:${port},127.0.0.1:${port + 1}`)
    expect(stdout).toContain(`http://127.0.0.1:${port + 2}`)
  })

  test('startKafka keeps its ports across a crash, and a second cluster gets no others', async () => {
    const port = await findPorts()
    const kafka = await openKafka({ port: port + 1, registryPort: port + 2 })
    await kafka.kill()
    await kafka.start()
    expect(kafka.brokers).toEqual([`127.0.0.1:${port + 1}`])
    expect(await (await fetch(`http://127.0.0.1:${port + 2}/subjects`)).json()).toEqual([])
    await expect(openKafka({ brokers: 2, port })).rejects.toThrow(`port ${port + 1} is in use`)
  })

  test.each(['--port ', '--registry-port ', '--override listeners=PLAINTEXT://127.0.0.1:'])(
    "run doesn't start its command if the port of %s is taken",
    async (option) => {
      const port = (await openKafka({})).bootstrapServers.split(':')[1]
      const { stderr, ...ended } = await openSession().sh(`jackdaw run ${option}${port} echo ran`)
      expect(ended).toEqual({ code: 125, stdout: '' })
      expect(stderr).toMatch(new RegExp(`port ${port} is in use by .*, or choose another port\n$`))
    },
  )

  test.each([
    ['run --port x true', '--port must be a number from 0 to 65535, not "x"'],
    ['run --port 65535 --brokers 2 true', '2 brokers need ports 65535 to 65536'],
    ['run --port 7 --brokers 2 --registry-port 8 true', 'broker 2 and the schema registry'],
    ['run --registry-port 8 --no-registry true', "can't be used with --no-registry"],
    ['run --port 7 --override listeners=A://127.0.0.1:8 true', "doesn't include port 7"],
    ['run --override node.id=-1 true', 'node.id must be a number from 0 to 2147483647, not "-1"'],
    ['run --override node.id=2147483647 --brokers 2 true', 'from 0 to 2147483646'],
    ['run --port 7,0 true', '--port must list numbers from 1 to 65535, not "7,0"'],
    ['run --port 7, true', '--port must list numbers'],
    ['run --port 1,2,3,4,5,6,7,8,9,10 true', 'at most 9 brokers'],
    ['run --port 7,9 --brokers 3 true', '--port lists 2 ports, but the cluster has 3 brokers'],
    ['run --port 7,9,7 --override node.id=0 true', "broker 0 and broker 2 can't both have port 7"],
    ['run --port 7,9 --registry-port 9 true', 'broker 2 and the schema registry'],
    [
      'run --port 9,7 --override listeners=A://127.0.0.1:9,B://127.0.0.1:2 true',
      'port 2 in listeners would become 0 for broker 2',
    ],
    ['start --port 7,9', 'a list of ports requires --attached'],
    ['start --registry-port 8', '--registry-port requires --attached'],
  ])('jackdaw %s is refused', async (line, reason) => {
    const { code, stderr } = await openSession().sh(`jackdaw ${line}`)
    expect(stderr).toContain(reason)
    expect(code).toBe(line.startsWith('run') ? 125 : 1)
  })
})

describe('a port for each broker', () => {
  test.each([
    ['run', '-- printenv KAFKA_BOOTSTRAP_SERVERS'],
    ['start --attached', '< /dev/null'],
    ['start --attached --home kept', '< /dev/null'],
  ])('%s starts as many brokers as --port lists', async (command, rest) => {
    const port = await findPorts()
    const { stdout, ...ended } = await openSession().sh(
      `jackdaw ${command} --port ${port + 2},${port} ${rest}`,
    )
    expect(ended).toEqual({ code: 0, stderr: '' })
    expect(stdout).toContain(`127.0.0.1:${port + 2},127.0.0.1:${port}`)
  })

  test("a broker's other listeners move by the same distance, also after a restart", async () => {
    const port = await findPorts(5)
    const listeners = `A://127.0.0.1:${port},B://127.0.0.1:${port + 1}`
    const attached = openSession().start(
      `jackdaw start --attached --port ${port},${port + 3} --override listeners=${listeners} --override advertised.listeners=B://localhost:${port + 1}`,
      { keepStdinOpen: true },
    )
    onTestFinished(async () => {
      attached.child.stdin!.end()
      await attached.finished
    })
    attached.child.stdin!.write(
      '{"command":"kill","brokers":[2]}\n{"command":"start","brokers":[2]}\n',
    )
    await attached.outputs((text) => text.includes('"done":"start"'), 60_000)
    const stdout = await openSession().until(
      `jackdaw broker-api-versions --bootstrap-server 127.0.0.1:${port + 4}`,
      (text) => text.includes('(id: 2 '),
    )
    expect(stdout.match(/^\S+ \(id: \d/gm)?.sort()).toEqual(
      [`localhost:${port + 1} (id: 1`, `localhost:${port + 4} (id: 2`].sort(),
    )
  })

  const two = (port: number, other: number, host = '127.0.0.1') =>
    `--override listeners=A://127.0.0.1:${port},B://${host}:${other}`

  test.each([
    {
      why: 'neighbouring listeners of two brokers',
      line: (port: number) => `run --brokers 2 ${two(port, port + 1, 'localhost')} true`,
      users: 'listener B of broker 1 and listener A of broker 2',
    },
    {
      why: 'a list whose ports are too close',
      line: (port: number) =>
        `run --port ${port},${port + 1} --override node.id=0 ${two(port, port + 1)} true`,
      users: 'listener B of broker 0 and listener A of broker 1',
    },
    {
      why: 'a lasting cluster',
      line: (port: number) => `start --brokers 2 ${two(port, port + 1)}`,
      users: 'listener B of broker 1 and listener A of broker 2',
    },
    {
      why: 'two listeners of one broker',
      line: (port: number) => `run ${two(port + 1, port + 1)} true`,
      users: 'listener A of broker 1 and listener B of broker 1',
    },
    {
      why: 'a listener and the registry',
      line: (port: number) => `run --registry-port ${port + 1} ${two(port, port + 1)} true`,
      users: 'listener B of broker 1 and the schema registry',
    },
  ])('a clash of $why names both users of the port', async ({ line, users }) => {
    const port = await findPorts()
    const { code, stderr } = await openSession().sh(`jackdaw ${line(port)}`)
    expect(stderr).toContain(`${users} can't both have port ${port + 1}`)
    expect(stderr).not.toContain('in use')
    expect(code).not.toBe(0)
  })

  test.runIf(process.platform === 'linux')(
    'two addresses still share a port, and only another program is blamed for taking it',
    async () => {
      const port = await findPorts()
      const line = `jackdaw run --brokers 2 ${two(port, port + 1, '127.0.0.2')} true`
      expect(await openSession().sh(line)).toMatchObject({ code: 0, stderr: '' })
      await openKafka({ port: port + 1 })
      expect((await openSession().sh(line)).stderr).toContain(`port ${port + 1} is in use by`)
    },
  )
})

describe('node.id', () => {
  test.each([0, 1001, 2147483645])('%i is the first of three IDs', async (id) => {
    const { stdout, ...ended } = await openSession().sh(
      `jackdaw run --brokers 3 --override node.id=${id} --override broker.id=${id} sh -ec '
        jackdaw topics --create --topic orders --replica-assignment ${id}:${id + 1}:${id + 2}
        jackdaw produce orders hello; jackdaw consume orders --to end --output plain --group g
        jackdaw topics --describe --topic orders' 2>&1`,
    )
    expect(stdout).toContain('hello\n')
    expect(stdout).toContain(`Leader: ${id}\tReplicas: ${id},${id + 1},${id + 2}`)
    expect(stdout).not.toContain('warning')
    expect(ended.code).toBe(0)
  })

  test('broker add goes on after an ID that is higher than the limit of brokers', async () => {
    const { stdout, code } = await openSession().sh(
      'jackdaw run --override node.id=1001 jackdaw broker add',
    )
    expect([code, stdout]).toEqual([0, expect.stringContaining('broker 1002')])
  })

  test("startKafka's methods reach broker 0, and no other", async () => {
    const kafka = await openKafka({ brokers: 3, config: { 'node.id': 0 } })
    const { env, status } = openSession()
    env.JACKDAW_HOME = kafka.home
    const listStates = async () => (await status()).brokers.map(({ id, state }) => `${id} ${state}`)
    const others = ['1 running', '2 running']
    // Only a cluster without broker 0 shows that the ID isn't dropped as an unset one.
    const usual = await openKafka({})
    for (const fault of [{ cutOff: 0 }, { slowMs: 1, broker: 0 }]) {
      await (await kafka.fail(fault)).end()
      await expect(usual.fail(fault)).rejects.toThrow('there is no broker 0')
    }
    await kafka.pause(0)
    expect(await listStates()).toEqual(['0 paused', ...others])
    await kafka.resume(0)
    for (const end of ['stop', 'kill'] as const) {
      await kafka[end](0)
      expect(await listStates()).toEqual(['0 stopped', ...others])
      await kafka.start(0)
    }
    await expect(kafka.kill(3)).rejects.toThrow('there is no broker 3')
  })
})

describe('a suite with its own logins', () => {
  test('the secure option warns that a fixed port has no TLS', async () => {
    const port = await findPorts()
    const { sh } = openSession()
    const run = await sh(`jackdaw run --secure --port ${port},${port + 2} true`)
    expect(run.stderr).toContain(`warning: ports ${port} and ${port + 2} have no TLS`)
    expect(run.code).toBe(0)
    // The libraries of other languages print the warnings of this line.
    const { stdout } = await sh(`jackdaw start --attached --secure --port ${port} < /dev/null`)
    expect(JSON.parse(stdout).warnings).toEqual([expect.stringContaining(`${port} has no TLS`)])
    expect((await sh('jackdaw run --secure true')).stderr).toBe('')

    const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue()
    onTestFinished(() => emitWarning.mockRestore())
    expect((await openKafka({ secure: true, port })).brokers).toEqual([`127.0.0.1:${port}`])
    expect(emitWarning.mock.calls[0]![0]).toContain(`port ${port} has no TLS`)
  })

  const login = '{ mechanism: "scram-sha-512", username: "a", password: "b" }'

  test.each([
    { listener: 'PLAINTEXT', client: 'ssl: true', spoken: 'TLS' },
    { listener: 'SASL_PLAINTEXT', client: 'ssl: true', spoken: 'TLS' },
    { listener: 'PLAINTEXT', client: `sasl: ${login}`, spoken: 'SASL' },
    { listener: 'SASL_PLAINTEXT', client: `sasl: ${login}`, spoken: null },
    { listener: 'PLAINTEXT', client: '', spoken: null },
  ])(
    'a failed run names $spoken if a client with {$client} used $listener',
    async ({ listener, client, spoken }) => {
      const { sh, env } = openSession()
      env.CLIENT = `
        ${requireKafkaJs}
        const brokers = [process.env.KAFKA_BROKERS]
        console.log(brokers[0].split(":")[1])
        new Kafka({ brokers, logLevel: 0, retry: { retries: 0 }, connectionTimeout: 30000, ${client} })
          .admin().connect().catch(() => {}).then(() => process.exit(1))`
      const { stdout, stderr } = await sh(
        `jackdaw run --override listeners=${listener}://127.0.0.1:0 --override sasl.enabled.mechanisms=SCRAM-SHA-512 node -e "$CLIENT"`,
      )
      expect(stderr.match(/^jackdaw: a client.*/gm)).toEqual(
        spoken && [
          `jackdaw: a client spoke ${spoken} to port ${stdout.trim()}, which has no ${spoken}`,
        ],
      )
      expect(stderr).toContain('logs are in')
    },
  )
})

test("a failed run says why a client's certificate was rejected", async () => {
  const { sh, env } = openSession()
  const ca = issue('ca', null, { isAuthority: true })
  const [broker, app] = [issue('broker', ca), issue('app', ca, { hasExpired: true })]
  const ssl = JSON.stringify({ ca: ca.certificate, cert: app.certificate, key: app.key })
  env.CLIENT = `const port = Number(process.env.KAFKA_BROKERS.split(':')[1])
    require('tls').connect(port, '127.0.0.1', ${ssl}).on('error', () => {}).resume()
    process.exitCode = 1`
  const options = [
    'listeners=SSL://127.0.0.1:0',
    'ssl.client.auth=required',
    'ssl.keystore.type=PEM',
    `ssl.keystore.key=${broker.key}`,
    `ssl.keystore.certificate.chain=${broker.certificate}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.certificates=${ca.certificate}`,
  ].map((setting) => `--override '${setting}'`)
  const { stderr } = await sh(`TMPDIR=$PWD jackdaw run ${options.join(' ')} node -e "$CLIENT"`)
  expect(stderr).toContain("jackdaw: a client's certificate was rejected: cert has expired\n")
})

test('run warns of the local cluster only if that alone got a new TCP client', async () => {
  const { sh, status, home } = openSession()
  await sh('jackdaw start')
  const { address } = (await status()).brokers[0]!
  const useLocal = `jackdaw topics --list --bootstrap-server ${address}`
  const warning = `may have used the local cluster on ${address}`
  for (const [script, code, isWarned] of [
    [useLocal, 0, true],
    [`${useLocal}; exit 3`, 3, true],
    ['true', 0, false],
    [`JACKDAW_HOME=${home} jackdaw topics --list`, 0, false],
    [`${useLocal}; jackdaw topics --list`, 0, false],
    [`${useLocal}; jackdaw topics --list --bootstrap-server $KAFKA_BROKERS`, 0, false],
    [`${useLocal}; jackdaw kill 1 --hard`, 0, false],
  ] as const) {
    const ended = await sh(`jackdaw run sh -c '${script}'`)
    expect([ended.code, ended.stderr.includes(warning)], script).toEqual([code, isWarned])
  }
  // Neither the topic file nor the other broker is the command's client.
  await sh('echo "topics: { orders: { replicas: 2 } }" > topics.yaml')
  expect((await sh(`jackdaw run --brokers 2 --apply topics.yaml ${useLocal}`)).stderr).toContain(
    warning,
  )
})

describe('ignored settings', () => {
  test('run names each one once, and runs its command', async () => {
    const hints = {
      'KAFKA_AUTO_CREATE_TOPICS_ENABLE=false': 'did you mean auto.create.topics.enable?',
      'KAFKA_CFG_LOG_RETENTION_MS=1': 'did you mean log.retention.ms?',
      'KAFKA_SUPER_USERS=User:a': 'did you mean super.users?',
      'num.partition=3': 'did you mean num.partitions?',
      'broker.id=0': 'broker.id=0 is ignored: use node.id to set',
      'advertised.listeners=PLAINTEXT://localhost:7': 'replace it with "--port 7"',
    }
    const overrides = Object.keys(hints).map((setting) => `--override ${setting}`)
    const { code, stderr } = await openSession().sh(
      `jackdaw run --brokers 2 ${overrides.join(' ')} true`,
    )
    expect(stderr.trimEnd().split('\n')).toEqual(
      Object.values(hints).map((hint) => expect.stringContaining(hint)),
    )
    expect(code).toBe(0)
  })

  test('run is silent about settings that agree with the cluster', async () => {
    const port = await findPorts()
    const line = `jackdaw run --port ${port} --override node.id=1 --override broker.id=1 --override advertised.listeners=PLAINTEXT://localhost:${port} true`
    expect(await openSession().sh(line)).toMatchObject({ code: 0, stderr: '' })
  })

  test('startKafka warns once a process', async () => {
    const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue()
    onTestFinished(() => emitWarning.mockRestore())
    const options = {
      apply: 'topics.yaml',
      broker: 3,
      topics: { orders: { replicas: 1, partition: 2 } },
      config: { KAFKA_NUM_PARTITIONS: 3 },
    }
    await openKafka(options)
    await openKafka(options)
    expect(emitWarning.mock.calls.map(([warning]) => warning)).toEqual([
      expect.stringContaining('unknown option apply; it supports brokers, port'),
      'startKafka ignores the unknown option broker; did you mean brokers?',
      'startKafka ignores the unknown topic option partition; did you mean partitions?',
      'unknown configuration: KAFKA_NUM_PARTITIONS; did you mean num.partitions?',
    ])
  })
})

describe('what the brokers saw', () => {
  /** Its arguments are topics to subscribe to, and requests without a body as KEY:VERSION. */
  const client = `
    ${requireKafkaJs}
    const address = process.env.KAFKA_BROKERS
    async function send([key, version]) {
      const socket = require("net").connect(address.split(":")[1], "127.0.0.1")
      socket.write(Buffer.from([0, 0, 0, 10, 0, key, 0, version, 0, 0, 0, 1, 0, 0]))
      await new Promise((resolve) => socket.on("close", resolve).on("data", () => socket.end()))
    }
    async function subscribe(topic) {
      const consumer = new Kafka({ brokers: [address], logLevel: 0 }).consumer({ groupId: "g" })
      await consumer.subscribe({ topic }).catch((error) => console.log(error.type))
      await consumer.disconnect()
    }
    (async () => {
      for (const word of process.argv.slice(1)) await (word.includes(":") ? send(word.split(":")) : subscribe(word))
    })()`

  async function runScript(script: string): Promise<{ stdout: string; lines: string[] }> {
    const { sh, env } = openSession()
    env.CLIENT = client
    const { stdout, stderr } = await sh(`jackdaw run sh -c '${script}'`)
    return {
      stdout,
      lines: stderr.split('\n').filter((line) => line && !line.includes('logs are in')),
    }
  }

  test('a failed run names refused versions, and missing topics even if they were deleted', async () => {
    const { stdout, lines } = await runScript(`jackdaw topics create known
      node -e "$CLIENT" orders known 32:0 32:0 18:99 3:99
      jackdaw topics --create --if-not-exists --topic orders; jackdaw topics --delete --topic orders; exit 1`)
    expect(stdout).toContain('UNKNOWN_TOPIC_OR_PARTITION')
    expect(lines).toEqual([
      'jackdaw: a broker refused DescribeConfigs version 0 (the oldest is 1)',
      'jackdaw: a broker refused Metadata version 99 (not supported)',
      "jackdaw: clients asked for a topic that didn't exist at the time:",
      '  orders',
    ])
  })

  test('a failed run lists versions and topics in five lines of 80 columns', async () => {
    const { lines } = await runScript(
      'node -e "$CLIENT" $(seq -f orders-%g 12) $(seq -f 3:%g 90 99); exit 1',
    )
    expect(lines.slice(2)).toEqual([
      'jackdaw: a broker refused 8 other API versions',
      "jackdaw: clients asked for topics that didn't exist at the time:",
      expect.stringMatching(/^ {2}orders-1, .{1,59} and more$/),
    ])
  })

  test('a successful run adds nothing', async () => {
    expect((await runScript('node -e "$CLIENT" orders 32:0')).lines).toEqual([])
  })
})

describe("the library's topics", () => {
  test('are created despite an authorizer, which still applies to produce', async () => {
    const config = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    }
    const kafka = await openKafka({ config, topics: ['orders'] })
    await expect(kafka.createTopics(['orders'])).rejects.toThrow(/already exists/)
    await expect(kafka.produce('orders', 'a')).rejects.toThrow(/authoriz/i)
  })

  test('are created if the first listener requires a login', async () => {
    const config = {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    }
    const kafka = await openKafka({ config, topics: ['orders'] })
    await expect(kafka.createTopics(['orders'])).rejects.toThrow(/already exists/)
  })

  test('are created while the first broker is down', async () => {
    const kafka = await openKafka({ brokers: 3 })
    await kafka.stop(1)
    await kafka.createTopics(['orders'])
    await expect(kafka.createTopics(['orders'])).rejects.toThrow(/already exists/)
  })
})
