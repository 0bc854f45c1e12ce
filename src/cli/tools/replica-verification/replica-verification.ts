import { logTime } from '../../../base/format.ts'
import { groupBy } from '../../../base/group-by.ts'
import { describeTopics } from '../../../client/admin/describe-topics.ts'
import { listOffsets, type OffsetSpec } from '../../../client/admin/offsets.ts'
import { listTopics } from '../../../client/admin/topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { orThrow } from '../../../client/result.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { pause } from '../../../host/clock.ts'
import { fetch } from '../../../protocol/apis/fetch.ts'
import { errorName, KafkaError } from '../../../protocol/errors.ts'
import { withCluster } from '../../connect/admin.ts'
import type { Server } from '../../connect/server.ts'
import { ensureAddresses, requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { topicPattern } from '../../options/topic-pattern.ts'
import { logEvent } from '../../output/log.ts'
import { isForPerson } from '../../run/audience.ts'
import { defineTool, joptSimple, type Parser } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import type { Machine } from '../../run/machine.ts'
import { traced } from '../../run/reports.ts'
import { compareReplicas, type Fetched } from './compare.ts'
import type { ReplicaVerificationOption } from './declaration.ts'
import { replicaVerificationDeclaration as declaration } from './declaration.ts'

export const tool = defineTool(declaration, {
  parser: warnAndParse,
  endsWithReader: true,
  run,
  failure: (error) => traced(error),
})

const logger = 'org.apache.kafka.tools.ReplicaVerificationTool'
/** Followers answer this id too, although it is no broker. */
const debuggingConsumer = -2
/** The pause after a round without progress, in which a missing replica makes no request wait. */
const backoffMs = 100

type Partition = TopicPartition & {
  readonly replicas: readonly number[]
  offset: bigint
}

/** Kafka's tool warns before it parses, when any script may still be one for Kafka. */
function warnAndParse(...[tool, machine]: Parameters<Parser>): ReturnType<Parser> {
  if (!isForPerson(machine)) {
    const text = 'This tool is deprecated and may be removed in a future major release.'
    machine.stderr.write(logEvent(machine.clock, 'WARN', text, { logger }))
  }
  return joptSimple()(tool, machine)
}

async function run(invocation: LazyInvocation<ReplicaVerificationOption>): Promise<number> {
  const { options, machine } = invocation
  const at = { tool: declaration.name, server: await serverOf(invocation), machine }
  return withCluster(options, at, async (cluster, quiet) => {
    const partitions = await findPartitions(cluster, options, quiet)
    return verify(partitions, { cluster, options, machine: quiet })
  })
}

async function serverOf({
  options,
  resolve,
}: LazyInvocation<ReplicaVerificationOption>): Promise<Server> {
  const text = options.text('broker-list')
  if (text !== undefined) ensureAddresses(text)
  const server: Server =
    text === undefined ? (await resolve()).target.server : { kind: 'given', text }
  if (server.kind === 'none') requireOptions(options, 'broker-list')
  return server
}

async function findPartitions(
  cluster: Cluster,
  options: Options<ReplicaVerificationOption>,
  { clock }: Machine,
): Promise<Partition[]> {
  const pattern = topicPattern(options.text('topics-include')!, 'is an invalid regex')
  const names = (await listTopics(cluster))
    .map(({ name }) => name)
    .filter((name) => pattern.matches(name))
  if (names.length === 0) {
    const text =
      'No topics found. [topics-include] if specified, is either filtering out all topics or there is no topic.'
    const output = { stderr: logEvent(clock, 'ERROR', text, { logger }) }
    throw new ToolError(`no topic matches ${options.text('topics-include')}`, { output })
  }
  const partitions = [...(await describeTopics(cluster, names)).values()].flatMap((result) => {
    const { name: topic, partitions } = orThrow(result)
    return partitions.map(({ partition, replicas }) => ({
      topic,
      partition,
      replicas,
      offset: -1n,
    }))
  })
  const time = options.long('time')!
  const first: OffsetSpec = time === -1n ? 'latest' : time === -2n ? 'earliest' : time
  // A partition without a record after the time begins at its end.
  for (const spec of [first, 'latest'] as const) {
    const open = partitions.filter(({ offset }) => offset < 0n)
    const found = await listOffsets(
      cluster,
      open.map((of) => ({ ...of, spec, of })),
    )
    for (const [{ of }, result] of found) of.offset = orThrow(result).offset
  }
  return partitions
}

type Verifying = { cluster: Cluster; options: Options<ReplicaVerificationOption>; machine: Machine }

/** Runs until a signal ends the process, or until the replicas of a partition have diverged. */
async function verify(partitions: readonly Partition[], at: Verifying): Promise<number> {
  const { stdout, clock } = at.machine
  const print = (text: string) => stdout.write(`${logTime(clock.now())}: ${text}\n`)
  const intervalMs = Number(at.options.long('report-interval-ms'))
  const fetchAll = replicaFetcher(partitions, at)
  print('verification process is started')
  for (let reportedAt = clock.monotonic(); ; ) {
    const fetched = await fetchAll()
    let worst = { lag: -1n, name: 'null', offset: -1n }
    let hasMoved = false
    for (const partition of partitions) {
      const name = keyOf(partition)
      const replicas = fetched(partition)
      const { next, differences, hasDiverged } = compareReplicas(partition.offset, replicas)
      for (const difference of differences) print(`partition ${name}${difference}`)
      if (hasDiverged) return 1
      hasMoved ||= next > partition.offset
      partition.offset = next
      for (const { highWatermark } of replicas) {
        const lag = highWatermark - next
        if (lag > worst.lag) worst = { lag, name, offset: next }
      }
    }
    if (clock.monotonic() - reportedAt > intervalMs) {
      const { lag, name, offset } = worst
      print(
        `max lag is ${lag} for partition ${name} at offset ${offset} among ${partitions.length} partitions`,
      )
      reportedAt = clock.monotonic()
    }
    if (!hasMoved) await pause(clock, backoffMs)
  }
}

/** Each call asks all brokers at once. A person hears once of each replica that cannot be read. */
function replicaFetcher(partitions: readonly Partition[], at: Verifying) {
  const brokers = [...new Set(partitions.flatMap(({ replicas }) => replicas))]
  const warned = new Set<string>()
  const warn = (text: string) => {
    if (!warned.has(text) && isForPerson(at.machine)) at.machine.stderr.write(`${text}\n`)
    warned.add(text)
  }
  return async () => {
    const answers = new Map<string, Fetched>()
    const ask = async (replica: number) => {
      const own = partitions.filter(({ replicas }) => replicas.includes(replica))
      try {
        for (const { name, errorCode, highWatermark, records } of await fetchFrom(
          replica,
          own,
          at,
        )) {
          if (errorCode !== 0) {
            warn(`${name} is not compared: broker ${replica} answers ${errorName(errorCode)}`)
          } else if (records !== null) {
            answers.set(`${replica} ${name}`, { replica, highWatermark, records })
          }
        }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        warn(`broker ${replica} does not answer: its partitions are compared when it is back`)
        await at.cluster.refresh().catch(() => {})
      }
    }
    await Promise.all(brokers.map(ask))
    return (partition: Partition): Fetched[] =>
      partition.replicas
        .toSorted((a, b) => a - b)
        .map((replica) => {
          const nothing = { replica, highWatermark: -1n, records: new Uint8Array() }
          return answers.get(`${replica} ${keyOf(partition)}`) ?? nothing
        })
  }
}

async function fetchFrom(broker: number, partitions: Partition[], { cluster, options }: Verifying) {
  const connection = await cluster.broker(broker, 'fetch')
  const maxWaitMs = options.integer('max-wait-ms')!
  const partitionMaxBytes = options.integer('fetch-size')!
  const topics = Array.from(
    groupBy(partitions, ({ topic }) => topic),
    ([topic, own]) => ({
      topic,
      partitions: own.map(({ partition, offset }) => {
        return { partition, fetchOffset: offset, partitionMaxBytes }
      }),
    }),
  )
  // Version 12 is the last one that names topics, which all supported brokers know.
  const version = Math.min(connection.version(fetch)!, 12)
  const { responses } = await connection.call(
    fetch,
    { replicaId: debuggingConsumer, maxWaitMs, minBytes: 1, isolationLevel: 0, topics },
    { version, timeoutMs: maxWaitMs + cluster.settings.requestTimeoutMs },
  )
  return responses.flatMap(({ topic, partitions }) =>
    partitions.map((each) => ({ ...each, name: keyOf({ topic, partition: each.partitionIndex }) })),
  )
}
