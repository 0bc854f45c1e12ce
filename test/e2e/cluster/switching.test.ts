/** What a suite from Compose or Testcontainers needs: fixed ports, and to hear what is ignored. */
import { createRequire } from 'node:module'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka, KafkaOptions } from '../../../src/library/types.ts'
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

/** The first of three consecutive free ports. */
async function findPorts(): Promise<number> {
  for (;;) {
    const ports = await freePorts(3)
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
    ['run --override node.id=0 true', "node.id=0: a temporary cluster's broker IDs start at 1"],
    ['start --registry-port 8', '--registry-port requires --attached'],
  ])('jackdaw %s is refused', async (line, reason) => {
    const { code, stderr } = await openSession().sh(`jackdaw ${line}`)
    expect(stderr).toContain(reason)
    expect(code).toBe(line.startsWith('run') ? 125 : 1)
  })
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
      'broker.id=0': "broker.id=0 is ignored: a temporary cluster's broker IDs start at 1",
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
    const { Kafka } = require(${JSON.stringify(createRequire(import.meta.url).resolve('kafkajs'))})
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

  test('a failed run adds at most five lines of 80 columns', async () => {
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
