import { missingPartition } from '../../../client/admin/at-leaders.ts'
import { describeTopics } from '../../../client/admin/describe-topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import type { Consumer } from '../../../client/consumer.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { systemRandom } from '../../../host/random.ts'
import { clientEvents, consumerFailure } from '../../connect/client-events.ts'
import { type OpenConsumer, openConsumer, subscribe } from '../../connect/consumer.ts'
import { ensureTopic, refuseMissing } from '../../connect/missing-topics.ts'
import { findServer, type Server } from '../../connect/server.ts'
import { illegalArgument, isException } from '../../errors/exceptions.ts'
import { uncaught, withHelp } from '../../errors/reports.ts'
import type { Formatter } from '../../formatters/formatter.ts'
import type { ToolDeclaration } from '../../options/declare.ts'
import type { Options } from '../../options/options.ts'
import { parse } from '../../options/parse.ts'
import { printsVersion } from '../../options/version.ts'
import {
  exitCodeOf,
  failureCode,
  isForPerson,
  type Machine,
  type Signal,
} from '../../run/machine.ts'
import type { Tool } from '../../run/tool.ts'
import { tellMoment } from '../../time/moment.ts'
import { Consumption, type Ending, type RecordSchemas } from './consume.ts'
import { consoleConsumerDeclaration } from './declaration.ts'
import { tellOtherMembers } from './other-members.ts'
import { boundaryOf } from './select/conditions.ts'
import { findRanges, type Range } from './select/range.ts'
import { consumerSettings, type Settings } from './settings.ts'
import {
  isTimeout,
  limit,
  makeFormatter,
  patienceMs,
  printShutdown,
  progressOf,
  reportsOf,
  schemasFor,
} from './shared.ts'
import { tellWait } from './waiting.ts'

const { failure, log } = reportsOf('org.apache.kafka.tools.consumer.ConsoleConsumer')

export const tool = consumerWith(consoleConsumerDeclaration)

/** The console consumer with another name and other defaults. */
export function consumerWith(declaration: ToolDeclaration): Tool {
  const run = (machine: Machine) => runWith(declaration, machine)
  return { declaration, run, failure, endsWithReader: true }
}

const protocolHint =
  'The consumer rebalance protocol (KIP-848) is production-ready! Set group.protocol=consumer to try it out. See https://kafka.apache.org/documentation/#consumer_rebalance_protocol\n'

async function runWith(declaration: ToolDeclaration, machine: Machine): Promise<number> {
  const options = parse(machine.argv, declaration.options, withHelp)
  if (printsVersion(options, declaration, machine)) return 0
  const { name: tool } = declaration
  return consume({ tool, options, ...(await prepare(tool, options, machine)), machine })
}

type Prepared = {
  settings: Settings
  server: Server
  formatter: Formatter
  schemas: RecordSchemas | null
}

/**
 * Errors before the consumer exists. Kafka's tool does not catch them, so Java prints the
 * exception.
 */
async function prepare(tool: string, options: Options, machine: Machine): Promise<Prepared> {
  try {
    const server = await findServer(options, machine)
    const now = machine.clock.now()
    const settings = consumerSettings(options, {
      out: (text) => machine.stdout.write(text),
      random: () => systemRandom.number(),
      now,
      needsServer: server.kind === 'none',
    })
    for (const name of ['from', 'to'] as const) {
      const boundary = boundaryOf(options, name, now)
      if (boundary !== undefined) tellMoment(machine, name, options.text(name)!, boundary)
    }
    const formatter = await makeFormatter(settings.formatter, machine)
    const schemas = await schemasFor(tool, { options, choice: settings.formatter, machine })
    return { settings, server, formatter, schemas }
  } catch (error) {
    throw isException(error) ? uncaught(error) : error
  }
}

type Consume = Prepared & { tool: string; options: Options; machine: Machine }

async function consume({
  tool,
  options,
  settings,
  server,
  formatter,
  schemas,
  machine,
}: Consume): Promise<number> {
  const { stderr } = machine
  const { partition, range } = settings
  const isAssigned = partition !== undefined || range !== null
  const opened = await openConsumer({ tool, server, options, machine }, settings.properties, {
    isAssigned,
  })
  const { consumer } = opened
  const { cluster } = consumer
  // Scripts that name a cluster get the same output as from Kafka's tool, with its hint.
  const isAdvised = server.kind === 'given' && !isForPerson(machine) && !isAssigned
  if (isAdvised && consumer.settings.groupProtocol !== 'consumer') stderr.write(protocolHint)
  if (partition !== undefined && options.text('topic')!.trim() === '') {
    throw illegalArgument('Topic partitions to assign to cannot have null or empty topic')
  }
  if (partition !== undefined && stderr.isTerminal) {
    await ensurePartition(cluster, { topic: options.text('topic')!, partition })
  }
  const topic = options.text('topic')
  if (topic !== undefined) {
    const user = { tool, cluster, machine }
    const create = consumer.settings.allowAutoCreateTopics
    if (range === null) await ensureTopic(topic, user, { create })
    else await refuseMissing(topic, cluster)
  }
  const ranges =
    range === null ? null : await findRanges(cluster, range, consumer.settings.isolationLevel)
  if (ranges === null) chooseRecords(consumer, options, settings)
  else pointAt(consumer, ranges)
  const messagesMax = limit(options)
  const progress = progressOf(machine, messagesMax)
  const consumption = new Consumption({
    progress,
    consumer,
    formatter,
    messagesMax: typeof messagesMax === 'number' ? messagesMax : 0,
    timeoutMs: Number(settings.timeoutMs),
    ranges,
    accepts: settings.accepts,
    schemas,
    skipsErrors: options.has('skip-message-on-error'),
    skipped: (error) => log(machine, 'Error processing message, skipping this message: ', error),
    machine,
  })
  const isWatched = stderr.isTerminal && !isAssigned
  const untold = isWatched ? tellOtherMembers({ cluster, consumer }, machine) : () => {}
  const hasRecords = () => consumption.count > 0
  const cancelNote =
    isWatched && machine.stdout.isTerminal
      ? tellWait({ cluster, consumer, group: options.text('group'), hasRecords }, machine)
      : () => {}
  let signal: Signal | null = null
  let code = 0
  machine.onSignal((each) => {
    signal = each
    consumption.stop()
  })
  try {
    if (typeof messagesMax !== 'number') throw messagesMax
    const ending = await consumption.run()
    progress?.clear()
    tellEnding(ending, opened, machine)
    if (ending.kind === 'failed' && !isTimeout(ending.error)) code = failureCode(machine)
  } finally {
    progress?.clear()
    untold()
    cancelNote()
    await consumer.close(stderr.isTerminal ? { timeoutMs: patienceMs } : {})
    cluster.close()
    stderr.write(`Processed a total of ${consumption.count} messages\n`)
    if (options.has('enable-systest-events')) printShutdown(machine)
  }
  return signal === null ? code : exitCodeOf[signal satisfies Signal]
}

/** Subscribes to one topic or to a pattern, or assigns the partition that the user named. */
function chooseRecords(
  consumer: Consumer,
  options: Options,
  { partition, offset }: Settings,
): void {
  const topic = options.text('topic')
  if (topic === undefined || partition === undefined) {
    subscribe(consumer, { topic, include: options.text('include') })
    return
  }
  const at = { topic, partition }
  consumer.assign([at])
  if (typeof offset === 'bigint') consumer.seek(at, offset)
  else consumer.seekTo(at, offset)
}

/** Kafka's consumer waits for ever if the partition does not exist. */
async function ensurePartition(cluster: Cluster, at: TopicPartition): Promise<void> {
  const described = (await describeTopics(cluster, [at.topic])).get(at.topic)!
  if (!described.ok) return
  const { partitions } = described.value
  if (partitions.some(({ partition }) => partition === at.partition)) return
  throw missingPartition(at, partitions.length)
}

function pointAt(consumer: Consumer, ranges: readonly Range[]): void {
  consumer.assign(ranges)
  for (const range of ranges) consumer.seek(range, range.start)
}

function tellEnding(ending: Ending, opened: OpenConsumer, machine: Machine): void {
  // A person who has added `| head` knows why the output ends.
  if (ending.kind === 'closed' && !machine.stderr.isTerminal) {
    machine.stderr.write('Unable to write to standard out, closing consumer.\n')
  }
  if (ending.kind !== 'failed') return
  const { error } = ending
  if (!isForPerson(machine)) machine.stderr.write(clientEvents(error, opened, machine.clock))
  log(machine, 'Error processing message, terminating consumer process: ', consumerFailure(error))
}
