/** The oldest and newest releases of Apache Kafka whose brokers the tools must work with. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ApacheRelease, apacheJava, startApacheKafka } from './apache-cluster.ts'
import { mavenClasspath, oldServerLogging, serverLogging } from './apache-tools.ts'
import { freePorts } from './ports.ts'
import { end, type Running, start } from './processes.ts'
import { type Available, projectRoot, which } from './project.ts'

/**
 * Each has a folder `test/client-libraries/broker-*` that pins a version. Only 2.8 needs ZooKeeper.
 */
export const releaseLines = ['2.8', '3.9', '4.4'] as const
/** Also 4.3, the oldest release to which a cluster can move. */
export type ReleaseLine = (typeof releaseLines)[number] | '4.3'

/** A running broker. */
export type Broker = { bootstrap: string; stop(): Promise<void> }

/** A release, or the reason why it is not available. It is fetched if that is allowed. */
export function apacheRelease(line: ReleaseLine): Available<ApacheRelease> {
  if (which('java') === null) return { ok: false, reason: 'no java on the PATH (17 or newer)' }
  const name = `broker-${line}`
  const classpath = mavenClasspath(join(projectRoot, 'test', 'client-libraries', name), name)
  if (!classpath.ok) return classpath
  const logging = line.startsWith('4.')
    ? `-Dlog4j2.configurationFile=${serverLogging()}`
    : `-Dlog4j.configuration=file:${oldServerLogging()}`
  return { ok: true, value: { classpath: classpath.value, logging: [logging] } }
}

/** Starts one broker with an empty directory. */
export async function startRelease(line: ReleaseLine, release: ApacheRelease): Promise<Broker> {
  if (line === '2.8') return startWithZooKeeper(release)
  const { bootstrap, stop } = await startApacheKafka({ release, config: settings })
  return { bootstrap, stop }
}

const settings = { 'num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 }

/** Starts ZooKeeper and one broker. */
async function startWithZooKeeper(release: ApacheRelease): Promise<Broker> {
  const folder = mkdtempSync(join(tmpdir(), 'apache-kafka-'))
  const [port, keeperPort] = await freePorts(2)
  const file = (name: string, content: Record<string, string | number>) => {
    const lines = Object.entries(content).map(([key, value]) => `${key}=${value}\n`)
    writeFileSync(join(folder, name), lines.join(''))
    return join(folder, name)
  }
  const running: Running[] = []
  const launch = (...args: string[]) => {
    const server = start(apacheJava(release, args))
    running.push(server)
    return server
  }
  const stop = async () => {
    await Promise.all(running.map((server) => end(server, 'SIGKILL')))
    rmSync(folder, { recursive: true, force: true })
  }
  mkdirSync(join(folder, 'zookeeper'))
  launch(
    'org.apache.zookeeper.server.quorum.QuorumPeerMain',
    file('zookeeper.properties', {
      dataDir: join(folder, 'zookeeper'),
      clientPort: keeperPort!,
      clientPortAddress: '127.0.0.1',
      'admin.enableServer': 'false',
    }),
  )
  const broker = launch(
    'kafka.Kafka',
    file('broker.properties', {
      ...settings,
      'broker.id': 1,
      listeners: `PLAINTEXT://127.0.0.1:${port}`,
      'log.dirs': join(folder, 'data'),
      'zookeeper.connect': `127.0.0.1:${keeperPort}`,
      // ZooKeeper starts at the same time, and may take longer.
      'zookeeper.connection.timeout.ms': 60_000,
      'offsets.topic.replication.factor': 1,
    }),
  )
  try {
    await broker.outputs((text) => /KafkaServer id=\d+\] started/.test(text), 90_000)
  } catch (error) {
    await stop()
    throw error
  }
  return { bootstrap: `127.0.0.1:${port}`, stop }
}
