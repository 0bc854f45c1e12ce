import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runExclusively, tool } from './cached-build.ts'
import { archiveFlags } from './class-data-archive.ts'
import { quickStart, runInJava, scratchFlag, toolRunnerClasses } from './java-process.ts'
import { type Command, type Finished, run, type StartOptions } from './processes.ts'
import { type Available, cacheFolder, mayFetch, notFetched, projectRoot, which } from './project.ts'

/**
 * The version of Apache Kafka for transcripts and tests.
 * Benchmarks may choose another one as their peer.
 */
export const apacheVersion = process.env.JACKDAW_APACHE_VERSION ?? '4.4.0'

/** The Java class of each of Apache Kafka's tools. */
const mainClasses: Record<string, string> = {
  'kafka-acls': 'org.apache.kafka.tools.AclCommand',
  'kafka-broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  'kafka-client-metrics': 'org.apache.kafka.tools.ClientMetricsCommand',
  'kafka-cluster': 'org.apache.kafka.tools.ClusterTool',
  'kafka-configs': /^4\.[0-3]\./.test(apacheVersion)
    ? 'kafka.admin.ConfigCommand'
    : 'org.apache.kafka.tools.ConfigCommand',
  'kafka-console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'kafka-console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'kafka-console-share-consumer': 'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
  'kafka-consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'kafka-consumer-perf-test': 'org.apache.kafka.tools.ConsumerPerformance',
  'kafka-delegation-tokens': 'org.apache.kafka.tools.DelegationTokenCommand',
  'kafka-delete-records': 'org.apache.kafka.tools.DeleteRecordsCommand',
  'kafka-dump-log': 'org.apache.kafka.tools.DumpLogSegments',
  'kafka-e2e-latency': 'org.apache.kafka.tools.EndToEndLatency',
  'kafka-features': 'org.apache.kafka.tools.FeatureCommand',
  'kafka-get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'kafka-groups': 'org.apache.kafka.tools.GroupsCommand',
  'kafka-leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'kafka-log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'kafka-metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'kafka-metadata-shell': 'org.apache.kafka.shell.MetadataShell',
  'kafka-producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'kafka-reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'kafka-replica-verification': 'org.apache.kafka.tools.ReplicaVerificationTool',
  'kafka-share-consumer-perf-test': 'org.apache.kafka.tools.ShareConsumerPerformance',
  'kafka-share-groups': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  'kafka-storage': 'kafka.tools.StorageTool',
  'kafka-streams-application-reset': 'org.apache.kafka.tools.StreamsResetter',
  'kafka-streams-groups': 'org.apache.kafka.tools.streams.StreamsGroupCommand',
  'kafka-topics': 'org.apache.kafka.tools.TopicCommand',
  'kafka-transactions': 'org.apache.kafka.tools.TransactionsCommand',
  'kafka-verifiable-consumer': 'org.apache.kafka.tools.VerifiableConsumer',
  'kafka-verifiable-producer': 'org.apache.kafka.tools.VerifiableProducer',
  'kafka-verifiable-share-consumer': 'org.apache.kafka.tools.VerifiableShareConsumer',
}

/** The names of the available tools. */
export const apacheTools: readonly string[] = Object.keys(mainClasses)

let known: Available<string> | undefined

/**
 * The Java class path of Apache Kafka with all its dependencies. Maven fetches them into its own
 * repository the first time, and the path is kept under `.cache/`. Without Java or Maven the result
 * is null, and a line on stderr says why.
 */
export function apacheClasspath(): string | null {
  const had = apache()
  return had.ok ? had.value : null
}

/** As `apacheClasspath`, but the reason is part of the result. */
export function apache(): Available<string> {
  if (known !== undefined) return known
  known = find()
  if (!known.ok) console.warn(`without Apache Kafka: ${known.reason}`)
  return known
}

function find(): Available<string> {
  if (which('java') === null) return { ok: false, reason: 'no java on the PATH (17 or newer)' }
  const folder = join(projectRoot, 'test', 'client-libraries', 'java')
  return mavenClasspath(folder, `apache-${apacheVersion}`, [`-Dkafka.version=${apacheVersion}`])
}

/**
 * The class path of a `pom.xml`. Maven fetches it the first time, and again after each change of
 * the pom.
 */
export function mavenClasspath(
  folder: string,
  name: string,
  properties: readonly string[] = [],
): Available<string> {
  const pom = readFileSync(join(folder, 'pom.xml'))
  const digest = createHash('sha256').update(pom).digest('hex').slice(0, 12)
  const file = join(cacheFolder('classpath'), `${name}-${digest}.txt`)
  if (existsSync(file)) {
    const remembered = readFileSync(file, 'utf8').trim()
    if (remembered.split(':').every((jar) => existsSync(jar)))
      return { ok: true, value: remembered }
  }
  if (!mayFetch()) return { ok: false, reason: `${name} is ${notFetched}` }
  if (which('mvn') === null) return { ok: false, reason: 'no mvn (Maven) on the PATH' }
  const part = `${file}.${process.pid}`
  // Maven's local repository isn't safe for concurrent downloads.
  runExclusively('maven', () =>
    tool('mvn', [
      ...['--quiet', '--batch-mode', '--no-transfer-progress', '--file', join(folder, 'pom.xml')],
      ...['dependency:build-classpath', `-Dmdep.outputFile=${part}`, '-Dmdep.includeScope=runtime'],
      ...properties,
    ]),
  )
  renameSync(part, file)
  return { ok: true, value: readFileSync(file, 'utf8').trim() }
}

const toolFlags = [...quickStart, '-Xshare:auto', '-Xmx512m']

export type ToolOptions = {
  /** Java's flags. The defaults make the start faster. */
  java?: readonly string[]
  cwd?: string
}

/** The command that runs one of Apache's tools. Null for an unknown name. */
export function apacheCommand(
  tool: string,
  args: readonly string[],
  { java, cwd }: ToolOptions = {},
): Command | null {
  const main = mainClasses[tool]
  const classpath = apacheClasspath()
  if (main === undefined || classpath === null) return null
  return {
    command: 'java',
    args: [...flagsFor(classpath, java), main, ...args],
    // The class path is in the environment, because it would make process lists unreadable.
    env: { CLASSPATH: classpath },
    ...(cwd === undefined ? {} : { cwd }),
  }
}

function flagsFor(classpath: string, java?: readonly string[]): string[] {
  return [
    ...(java ?? [...toolFlags, ...archiveFlags(classpath, toolFlags)]),
    scratchFlag(),
    `-Dlog4j2.configurationFile=${toolLogging()}`,
    '-Dlog4j2.disableJmx=true',
  ]
}

/** These print their last lines when Java ends. */
const endsWithJava = new Set([
  'kafka-verifiable-producer',
  'kafka-verifiable-consumer',
  'kafka-verifiable-share-consumer',
])

/**
 * Runs one of Apache's tools in a Java process that has run others before, and waits for its end.
 * Null for an unknown name, for a tool that needs a process of its own, or if Java cannot compile
 * the program for this.
 */
export function runInSharedJava(
  tool: string,
  args: readonly string[],
  options: StartOptions = {},
): Promise<Finished> | null {
  if (endsWithJava.has(tool)) return null
  const main = mainClasses[tool]
  const classpath = apacheClasspath()
  const runner = classpath === null ? null : toolRunnerClasses(classpath)
  if (main === undefined || classpath === null || runner === null) return null
  const java = {
    command: 'java',
    args: [...flagsFor(classpath), 'ToolRunner'],
    env: { CLASSPATH: `${classpath}:${runner}` },
  }
  return runInJava(java, [main, ...args], options)
}

/** Runs one of Apache's tools and waits for its end. */
export async function runApacheTool(
  tool: string,
  args: readonly string[],
  stdin: string | Buffer = '',
  options: ToolOptions & StartOptions = {},
): Promise<Finished> {
  const isOrdinary = options.java === undefined && options.cwd === undefined
  const shared = isOrdinary && !options.keepStdinOpen
  const finished = shared ? runInSharedJava(tool, args, { ...options, stdin }) : null
  if (finished !== null) return finished
  const command = apacheCommand(tool, args, options)
  if (command === null) throw new Error(`Apache Kafka has no ${tool}, or is not on this machine`)
  return run(command, { timeoutMs: 120_000, ...options, stdin })
}

/** What Kafka's own tools log: warnings to stderr, in this form. */
export function toolLogging(): string {
  return loggingFile('tools', 'SYSTEM_ERR', 'WARN')
}

/** A broker logs to stdout, as `kafka-server-start` does. */
export function serverLogging(): string {
  return loggingFile('server', 'SYSTEM_OUT', 'INFO')
}

/** The same for brokers before Kafka 4.0, which log with log4j 1. */
export function oldServerLogging(): string {
  return keptFile('server-log4j1', [
    'log4j.rootLogger = INFO, out',
    'log4j.appender.out = org.apache.log4j.ConsoleAppender',
    'log4j.appender.out.layout = org.apache.log4j.PatternLayout',
    'log4j.appender.out.layout.ConversionPattern = [%d] %p %m (%c)%n',
  ])
}

function loggingFile(name: string, target: string, level: string): string {
  return keptFile(name, [
    'appender.out.type = Console',
    'appender.out.name = out',
    `appender.out.target = ${target}`,
    'appender.out.layout.type = PatternLayout',
    'appender.out.layout.pattern = [%d] %p %m (%c)%n',
    `rootLogger.level = ${level}`,
    'rootLogger.appenderRef.out.ref = out',
  ])
}

function keptFile(name: string, lines: readonly string[]): string {
  const path = join(cacheFolder('log4j2'), `${name}.properties`)
  const text = lines.map((line) => `${line}\n`).join('')
  if (!existsSync(path) || readFileSync(path, 'utf8') !== text) {
    mkdirSync(join(path, '..'), { recursive: true })
    writeFileSync(`${path}.${process.pid}`, text)
    renameSync(`${path}.${process.pid}`, path)
  }
  return path
}
