import { plural } from '../../../base/format.ts'
import { illegalArgument, isException } from '../../../compat/exceptions.ts'
import { systemRandom } from '../../../host/random.ts'
import type { Condition } from '../../../record-json/where.ts'
import { clientEvents, consumerFailure } from '../../connect/client-events.ts'
import { type OpenConsumer, openConsumer } from '../../connect/consumer.ts'
import { refuseMissing } from '../../connect/missing-topics.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import { findReadOnlyProfile, findServer, type Server } from '../../connect/server.ts'
import type { Formatter } from '../../formatters/formatter.ts'
import type { ToolDeclaration } from '../../options/declare.ts'
import type { Options } from '../../options/options.ts'
import { parse } from '../../options/parse.ts'
import { printsVersion } from '../../options/version.ts'
import { warnAboutData } from '../../output/data-warning.ts'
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
import { unlessStuck } from '../../run/unless-stuck.ts'
import { parseBoundary, tellMoment } from '../../time/moment.ts'
import { Consumption, type Ending, type RecordSchemas } from './consume.ts'
import { consoleConsumerDeclaration } from './declaration.ts'
import { tellOtherMembers } from './other-members.ts'
import { matchKeys } from './select/conditions.ts'
import { listHeldBack } from './select/open-transactions.ts'
import { findOwnStart } from './select/selection.ts'
import { startReading } from './select/start-reading.ts'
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

/** New partitions and topics are noticed within this time, instead of Kafka's five minutes. */
const ownDefaults = [['metadata.max.age.ms', '5000']] as const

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
      isOwnCommand: machine.verb !== undefined,
      isProfileReadOnly: findReadOnlyProfile(server) !== undefined,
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
  const { partition, selection, isReadOnly } = settings
  const isOwnCommand = machine.verb !== undefined
  const isAssigned = isReadOnly || partition !== undefined
  const messagesMax = limit(options)
  // Kafka's tool reports this later, when it may have created the topic.
  if (typeof messagesMax !== 'number' && isForPerson(machine)) throw messagesMax
  const opened = await openConsumer({ tool, server, options, machine }, settings.properties, {
    isAssigned,
    isReadOnly,
    defaults: isOwnCommand || isReadOnly ? ownDefaults : [],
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
  const warn = (text: string) => warnAboutData(machine, commandName(tool, machine), text)
  if (!isReadOnly) await confirmNewNames('group', options.all('group'), user)
  else if (options.has('group')) {
    warn(
      `--${findOwnStart(options)} reads without a group and commits nothing; to read as ` +
        `${options.text('group')}, use --from-beginning instead`,
    )
  }
  const bounds = await startReading(consumer, options, { settings, user, warn })
  const progress = progressOf(machine, messagesMax)
  const looksUpAborted =
    consumer.settings.isolationLevel === 'read_uncommitted' &&
    (isOwnCommand || (options.text('output') ?? 'plain') !== 'plain')
  const consumption = new Consumption({
    aborted: looksUpAborted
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
    commitsFailedRecord: !isOwnCommand,
    skipsErrors: options.has('skip-message-on-error'),
    skipped: (error) => log(machine, 'Error processing message, skipping this message: ', error),
    machine,
  })
  const untold =
    stderr.isTerminal && !isAssigned ? tellOtherMembers({ cluster, consumer }, machine) : () => {}
  const isWatched =
    stderr.isTerminal && (selection === null ? partition === undefined : !isReadOnly)
  const hasRecords = () => consumption.count > 0
  const cancelNote =
    isWatched && machine.stdout.isTerminal && selection?.follows !== false
      ? tellWait({ cluster, consumer, group: options.text('group'), hasRecords }, machine)
      : () => {}
  let signal: Signal | null = null
  let code = 0
  const stop = new AbortController()
  // Kafka's tool keeps trying to commit, and scripts may rely on that.
  const isStuck = () => isOwnCommand && cluster.isConnecting
  const limits = { stop: stop.signal, clock: machine.clock, isStuck }
  machine.onSignal((each) => {
    signal = each
    consumption.stop()
    stop.abort()
  })
  try {
    if (typeof messagesMax !== 'number') throw messagesMax
    // Never abandon this: until it ends, the position may be past what stdout has accepted.
    const ending = await consumption.run()
    progress?.clear()
    tellEnding(ending, opened, machine)
    if (ending.kind === 'failed' && !isTimeout(ending.error)) code = failureCode(machine)
    else if (ending.kind === 'failed' && isOwnCommand && bounds === null) {
      for (const text of await listHeldBack(consumer)) warn(text)
    }
    if (isOwnCommand && server.kind !== 'given' && code === 0 && !hasRecords()) {
      const { describeDeleted, readExpiry } = await import('../../../inspect/expiry.ts')
      const deleted = (await readExpiry(cluster)).records.find((found) => found.topic === topic)
      if (deleted !== undefined) warn(`retention ${describeDeleted(deleted)}`)
    }
  } finally {
    progress?.clear()
    untold()
    cancelNote()
    await unlessStuck(consumer.close(stderr.isTerminal ? { timeoutMs: patienceMs } : {}), limits)
    cluster.close()
    if (consumption.abortedCount > 0 && !formatter.marksAborted) {
      warn(
        `the output includes ${plural(consumption.abortedCount, 'aborted record')}; to leave ` +
          'those out, use --isolation-level read_committed',
      )
    }
    stderr.write(`Processed a total of ${consumption.count} messages\n`)
    if (options.has('enable-systest-events')) printShutdown(machine)
  }
  return signal === null ? code : exitCodeOf[signal satisfies Signal]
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
