// @module-tag slow-file
/**
 * `jackdaw shims --kafka-home` serves programs that start an installed Kafka themselves. Each test
 * repeats the steps of the program in its title.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { gone } from '../../support/jackdaw-cluster.ts'
import { freePorts } from '../../support/ports.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let kafka: string
beforeAll(async () => {
  session = newSession()
  kafka = join(session.folder, 'kafka')
  expect((await session.sh(`jackdaw shims --kafka-home ${kafka}`)).code).toBe(0)
})
afterAll(async () => {
  await session.sh(`${kafka}/bin/kafka-server-stop`)
  await session.end()
})

const started =
  /Transitioning from RECOVERY to RUNNING.*\n.*\[KafkaRaftServer nodeId=\d+\] Kafka Server started/

/** Replaces texts as Homebrew's `gsub!` does, which fails for one that is missing. */
function replaced(text: string, pairs: readonly (readonly [string, string])[]): string {
  return pairs.reduce((all, [from, to]) => {
    expect(all).toContain(from)
    return all.replaceAll(from, to)
  }, text)
}

/**
 * config/server.properties with ports and a folder of its own, changed as Homebrew's formula does
 * it.
 */
async function ownProperties(name: string): Promise<{ path: string; port: number }> {
  const [port, controllerPort] = (await freePorts(2)) as [number, number]
  const folder = join(session.folder, name)
  mkdirSync(folder)
  const path = join(folder, 'server.properties')
  const text = replaced(readFileSync(join(kafka, 'config', 'server.properties'), 'utf8'), [
    ['log.dirs=/tmp/kraft-combined-logs', `log.dirs=${folder}/kraft-combined-logs`],
    [
      'controller.quorum.bootstrap.servers=localhost:9093',
      `controller.quorum.bootstrap.servers=localhost:${controllerPort}`,
    ],
    [
      'advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
      `advertised.listeners=PLAINTEXT://localhost:${port},CONTROLLER://localhost:${controllerPort}`,
    ],
    [
      'listeners=PLAINTEXT://:9092,CONTROLLER://:9093',
      `listeners=PLAINTEXT://localhost:${port},CONTROLLER://localhost:${controllerPort}`,
    ],
  ])
  writeFileSync(path, text)
  return { path, port }
}

test("Homebrew's formula test passes", async () => {
  const { sh, folder } = session
  const { path, port } = await ownProperties('homebrew')
  const bin = `${kafka}/bin`
  const at = `--bootstrap-server localhost:${port}`
  const uuid = (await sh(`${bin}/kafka-storage random-uuid`)).stdout.trim()
  expect(uuid).toMatch(/^[\w-]{22}$/)
  const format = await sh(`${bin}/kafka-storage format --standalone -t ${uuid} -c ${path}`)
  expect(format).toEqual({
    code: 0,
    stdout: `Formatting metadata directory ${folder}/homebrew/kraft-combined-logs with metadata.version 4.3-IV0.\n`,
    stderr: '',
  })
  const env = `LOG_DIR=${folder}/homebrew/kafkalog`
  const server = session.start(`${env} exec ${bin}/kafka-server-start ${path}`)
  await server.outputs((output) => started.test(output), 60_000)
  await sh(
    `${bin}/kafka-topics ${at} --create --if-not-exists --replication-factor 1 --partitions 1 --topic test`,
  )
  await sh(`echo 'test message' | ${bin}/kafka-console-producer ${at} --topic test`)
  const read = `${bin}/kafka-console-consumer ${at} --topic test --from-beginning --max-messages 1`
  expect((await sh(read)).stdout).toBe('test message\n')
  expect((await sh(`${bin}/kafka-topics ${at} --delete --topic test`)).code).toBe(0)
  expect((await sh(`${bin}/kafka-server-stop`)).code).toBe(0)
  expect((await server.finished).code).toBe(0)
  expect(readFileSync(`${folder}/homebrew/kafkalog/server.log`, 'utf8')).toMatch(started)
  expect(readFileSync(`${folder}/homebrew/kraft-combined-logs/meta.properties`, 'utf8')).toContain(
    `cluster.id=${uuid}`,
  )
})

test('trivup starts a server with static voters that log in, and a listener for containers', async () => {
  const { sh, folder } = session
  const ports = (await freePorts(4)) as [number, number, number, number]
  const [port, docker, controller, secured] = ports
  const path = join(folder, 'trivup.properties')
  writeFileSync(
    path,
    `broker.id=1
log.dirs=${folder}/trivup
num.partitions=3
default.replication.factor=1
offsets.topic.replication.factor=1
auto.create.topics.enable=true
security.inter.broker.protocol=SASL_PLAINTEXT
sasl.mechanism.controller.protocol=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.enabled.mechanisms=OAUTHBEARER,PLAIN
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin
allow.everyone.if.no.acl.found=true
listeners=PLAINTEXT://localhost:${port},SASL_PLAINTEXT://localhost:${secured},CONTROLLER://localhost:${controller},DOCKER://localhost:${docker}
advertised.listeners=PLAINTEXT://localhost:${port},SASL_PLAINTEXT://localhost:${secured},DOCKER://localhost:${docker},CONTROLLER://localhost:${controller}
process.roles=broker,controller
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,DOCKER:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
controller.quorum.voters=1@localhost:${controller}
`,
  )
  const logins = join(folder, 'trivup-logins.conf')
  writeFileSync(
    logins,
    `KafkaServer {
org.apache.kafka.common.security.plain.PlainLoginModule required debug=true
  username="admin"
  password="admin"
  user_admin="admin";
};
`,
  )
  const format = `${kafka}/bin/kafka-storage.sh format -t 4L6g3nShT-eMCtK--X86sw -c ${path}`
  expect((await sh(format)).code).toBe(0)
  const again = await sh(format)
  expect(again.code).toBe(1)
  expect(again.stderr).toContain('already formatted')
  expect(await sh(`${format} --ignore-formatted`)).toMatchObject({
    code: 0,
    stdout: 'All of the log directories are already formatted.\n',
  })
  const env = `LOG_DIR=${folder}/trivup-debug JMX_PORT=1 KAFKA_OPTS=-Djava.security.auth.login.config=${logins}`
  const server = session.start(`${env} exec ${kafka}/bin/kafka-server-start.sh ${path}`)
  await server.outputs((output) => started.test(output), 60_000)
  const at = `--bootstrap-server localhost:${port}`
  expect(
    (await sh(`echo one | ${kafka}/bin/kafka-console-producer.sh ${at} --topic made`)).code,
  ).toBe(0)
  const topics = await sh(`${kafka}/bin/kafka-topics.sh ${at} --describe --topic made`)
  expect(topics.stdout).toContain('PartitionCount: 3')
  // Ctrl-C ends it.
  server.child.kill('SIGINT')
  expect((await server.finished).code).toBe(0)
})

test('scripts start a server in the background without a format, with overrides, and stop it', async () => {
  const { sh, until } = session
  const { path, port } = await ownProperties('daemon')
  const start = `${kafka}/bin/kafka-server-start.sh -daemon ${path} --override num.partitions=4 --override some.unknown=1`
  expect(await sh(start)).toEqual({ code: 0, stdout: '', stderr: '' })
  await until(`cat ${kafka}/logs/server.log 2>&1`, (text) => started.test(text))
  expect(readFileSync(join(kafka, 'logs', 'kafkaServer.out'), 'utf8')).toMatch(started)
  const at = `--bootstrap-server localhost:${port}`
  await sh(`${kafka}/bin/kafka-topics.sh ${at} --create --topic wide`)
  const described = await sh(`${kafka}/bin/kafka-topics.sh ${at} --describe --topic wide`)
  expect(described.stdout).toContain('PartitionCount: 4')
  const pids = (await sh("ps ax -o pid=,args= | grep ' kafka\\.Kafka ' | grep -v grep")).stdout
  const pid = pids.split('\n').find((line) => line.includes(path))
  expect((await sh(`${kafka}/bin/kafka-server-stop.sh --node-id=7`)).stdout).toBe(
    'No kafka server to stop\n',
  )
  expect((await sh(`${kafka}/bin/kafka-server-stop.sh`)).code).toBe(0)
  await gone(Number.parseInt(pid!, 10))
  expect((await sh(`${kafka}/bin/kafka-server-stop.sh`)).code).toBe(1)
})

test('kafka-python starts the class of the server with logins, and tools by their classes', async () => {
  const { sh, folder } = session
  const { path, port } = await ownProperties('python')
  const secured = readFileSync(path, 'utf8')
    .replaceAll(`PLAINTEXT://localhost:${port}`, `SASL_PLAINTEXT://localhost:${port}`)
    .replace('inter.broker.listener.name=PLAINTEXT', 'inter.broker.listener.name=SASL_PLAINTEXT')
  writeFileSync(path, `${secured}\nsasl.enabled.mechanisms=PLAIN\n`)
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
  const logins = join(folder, 'login.conf')
  writeFileSync(
    logins,
    `KafkaServer { ${login} user_alice="secret"; };
KafkaClient { ${login} username="alice" password="secret"; };
`,
  )
  const env = `KAFKA_OPTS=-Djava.security.auth.login.config=${logins}`
  const client = join(folder, 'client.properties')
  writeFileSync(client, 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n')
  const run = `${kafka}/bin/kafka-run-class.sh`
  const format = `${kafka}/bin/kafka-storage.sh format --standalone -t 4L6g3nShT-eMCtK--X86sw -c ${path}`
  await sh(`${format} --add-scram 'SCRAM-SHA-256=[name=bob,password=other]'`)
  const server = session.start(`${env} exec ${run} kafka.Kafka ${path}`)
  const user = 'Replayed UserScramCredentialRecord creating new entry for bob'
  await server.outputs((output) => output.includes(user) && started.test(output), 60_000)
  const list = await sh(
    `${env} ${run} org.apache.kafka.tools.TopicCommand --bootstrap-server localhost:${port} --command-config ${client} --list`,
  )
  expect(list).toMatchObject({ code: 0, stdout: '\n' })
  server.child.kill('SIGTERM')
  expect((await server.finished).code).toBe(0)
  expect(await sh(`${run} kafka.tools.MirrorMaker`)).toEqual({
    code: 1,
    stdout: '',
    stderr: 'jackdaw kafka-run-class: class "kafka.tools.MirrorMaker" is not supported\n',
  })
})

test('writing the folder again keeps the files in config, and an installed Kafka is not changed', async () => {
  const { sh, folder } = session
  writeFileSync(join(kafka, 'config', 'producer.properties'), 'mine=1\n')
  expect((await sh(`jackdaw shims --kafka-home ${kafka}`)).code).toBe(0)
  expect(readFileSync(join(kafka, 'config', 'producer.properties'), 'utf8')).toBe('mine=1\n')
  const real = join(folder, 'real')
  mkdirSync(join(real, 'libs'), { recursive: true })
  writeFileSync(join(real, 'libs', 'kafka-clients-4.3.1.jar'), '')
  const { code, stderr } = await sh(`jackdaw shims --kafka-home ${real}`)
  expect({ code, stderr }).toEqual({
    code: 1,
    stderr: `jackdaw shims: ${real} contains an Apache Kafka installation\nSpecify another directory.\n`,
  })
  expect(existsSync(join(real, 'bin'))).toBe(false)
})
