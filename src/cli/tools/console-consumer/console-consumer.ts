import { listTopics } from '../../../client/admin/topics.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { illegalArgument, isException } from '../../../compat/exceptions.ts'
import { javaPattern } from '../../../compat/java/regex/pattern.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { systemRandom } from '../../../host/random.ts'
import type { Condition } from '../../../record-json/where.ts'
import { clientEvents, consumerFailure } from '../../connect/client-events.ts'
import { type OpenConsumer, openConsumer, subscribe } from '../../connect/consumer.ts'
import { ensureTopic, refuseMissing } from '../../connect/missing-topics.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import { findServer, type Server } from '../../connect/server.ts'
import type { Formatter } from '../../formatters/formatter.ts'
import type { ToolDeclaration } from '../../options/declare.ts'
import type { Options } from '../../options/options.ts'
import { parse } from '../../options/parse.ts'
import { printsVersion } from '../../options/version.ts'
import {
  commandName,
  exitCodeOf,
  failureCode,
  isForPerson,
  type Machine,
  type Signal,
} from '../../run/machine.ts'
import { uncaught, withHelp } from '../../run/reports.ts'
import type { Tool } from '../../run/tool.ts'
import { parseBoundary, tellMoment } from '../../time/moment.ts'
import { Consumption, type Ending, type RecordSchemas } from './consume.ts'
import { consoleConsumerDeclaration } from './declaration.ts'
import { tellOtherMembers } from './other-members.ts'
import { Bounds } from './select/bounds.ts'
import { matchKeys } from './select/conditions.ts'
import { findRanges } from './select/range.ts'
import type { Selection } from './select/selection.ts'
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
      isForPerson: isForPerson(machine),
    })
    for (const name of ['from', 'to'] as const) {
      const boundary = parseBoundary(options.text(name), name, now)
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
  const { partition, selection, hasResetPolicy } = settings
  const isAssigned = selection === null ? partition !== undefined : selection.start.kind !== 'group'
  const messagesMax = limit(options)
  // Kafka's tool reports this later, when it may have created the topic.
  if (typeof messagesMax !== 'number' && isForPerson(machine)) throw messagesMax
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
  const topic = options.text('topic')
  const user = { tool, cluster, machine }
  if (topic !== undefined && selection !== null) await refuseMissing(topic, cluster)
  await confirmNewNames('group', options.all('group'), user)
  if (topic !== undefined && selection === null) {
    await ensureTopic(topic, user, { create: consumer.settings.allowAutoCreateTopics })
  }
  const warn = (text: string) => stderr.write(`${commandName(tool, machine)}: ${text}\n`)
  const bounds =
    selection && (await selectRanges(consumer, options, { selection, hasResetPolicy, warn }))
  if (selection === null) chooseRecords(consumer, options, settings)
  const progress = progressOf(machine, messagesMax)
  const marksAborted =
    formatter.marksAborted && consumer.settings.isolationLevel === 'read_uncommitted'
  const consumption = new Consumption({
    aborted: marksAborted
      ? new (await import('../../../inspect/messages/aborted.ts')).AbortedRecords(cluster)
      : null,
    progress,
    consumer,
    formatter,
    messagesMax: typeof messagesMax === 'number' ? messagesMax : 0,
    timeoutMs: Number(settings.timeoutMs),
    bounds,
    accepts: addKeys(settings.accepts, options.all('key'), schemas),
    schemas,
    skipsErrors: options.has('skip-message-on-error'),
    skipped: (error) => log(machine, 'Error processing message, skipping this message: ', error),
    machine,
  })
  const isWatched = stderr.isTerminal && !isAssigned
  const untold = isWatched ? tellOtherMembers({ cluster, consumer }, machine) : () => {}
  const hasRecords = () => consumption.count > 0
  const cancelNote =
    isWatched && machine.stdout.isTerminal && selection?.follows !== false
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

async function selectRanges(
  consumer: Consumer,
  options: Options,
  {
    selection,
    hasResetPolicy,
    warn,
  }: { selection: Selection; hasResetPolicy: boolean; warn: (text: string) => void },
): Promise<Bounds | null> {
  const { cluster, settings } = consumer
  const [topic, include] = [options.text('topic'), options.text('include')]
  const topics = topic === undefined ? await listMatching(consumer, include!) : [topic]
  const lookup = { cluster, isolationLevel: settings.isolationLevel, hasResetPolicy, warn }
  const ranges = (
    await Promise.all(topics.map((name) => findRanges(name, selection, lookup)))
  ).flat()
  const bounds = new Bounds(consumer, ranges)
  if (selection.start.kind === 'group') subscribe(consumer, { topic, include }, bounds.listener)
  else bounds.assign(ranges)
  return selection.follows ? null : bounds
}

async function listMatching({ cluster, settings }: Consumer, include: string): Promise<string[]> {
  const { matches } = javaPattern(include)
  const names = (await listTopics(cluster))
    .filter(
      ({ name, isInternal }) => matches(name) && !(isInternal && settings.excludeInternalTopics),
    )
    .map(({ name }) => name)
  if (names.length === 0) throw new ToolError(`no topic matches --include ${include}`)
  return names
}

function addKeys(
  accepts: Condition | null,
  keys: readonly string[],
  schemas: RecordSchemas | null,
): Condition | null {
  if (keys.length === 0) return accepts
  const hasKey = matchKeys(keys.map((key) => schemas?.decoder.normalizeKey?.(key) ?? key))
  return accepts === null ? hasKey : (record) => hasKey(record) && accepts(record)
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
