import type { Acknowledged } from '../../../client/share/share-session.ts'
import type { ShareConsumer } from '../../../client/share-consumer.ts'
import { isException } from '../../../compat/exceptions.ts'
import { usageError } from '../../../compat/tool-error.ts'
import { ensureTopic } from '../../connect/missing-topics.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import { openShareConsumer } from '../../connect/share-consumer.ts'
import { formatterChoice } from '../../formatters/choice.ts'
import { requireOptions } from '../../options/checks.ts'
import { shows } from '../../output/display.ts'
import { isForPerson, isKafkaScript } from '../../run/audience.ts'
import { defineTool, joptSimple } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { type Call, failureCode, notify } from '../../run/invocation.ts'
import { exitCodeOf, type Machine } from '../../run/machine.ts'
import { uncaught, withHelp } from '../../run/reports.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { Ending } from '../console-consumer/consume.ts'
import { collectProperties, onlyGroup } from '../console-consumer/settings.ts'
import {
  isTimeout,
  lastCommitTimeoutMs,
  limit,
  makeFormatter,
  printShutdown,
  printTotal,
  progressOf,
  reportsOf,
  schemasFor,
} from '../console-consumer/shared.ts'
import { ShareConsumption } from './consume.ts'
import type { ConsoleShareConsumerOption } from './declaration.ts'
import { consoleShareConsumerDeclaration as declaration, defaultGroup } from './declaration.ts'
import { reportWait } from './waiting.ts'

const { failure, log } = reportsOf('org.apache.kafka.tools.consumer.ConsoleShareConsumer')

/** How far the last check may overrun `--timeout-ms`. */
const reachTimeoutMs = 2000

export const tool = defineTool(declaration, {
  parser: joptSimple(withHelp),
  run,
  failure,
  endsWithReader: true,
})

async function run(invocation: LazyInvocation<ConsoleShareConsumerOption>): Promise<number> {
  const { options, machine } = invocation
  // Kafka's tool does not catch errors before the consumer exists, so Java prints the exception.
  const { server, properties, ...printing } = await prepare(invocation).catch((error) => {
    throw isException(error) ? uncaught(error) : error
  })
  const timeoutMs = options.integer('timeout-ms') ?? -1
  const topic = options.text('topic')!
  const consumer = await openShareConsumer(
    { tool: declaration.name, server, options, machine },
    properties,
    topic,
  )
  await confirmNewNames('group', options.all('group'), { cluster: consumer.cluster, machine })
  const create = consumer.settings.allowAutoCreateTopics
  await ensureTopic(
    topic,
    { tool: declaration.name, cluster: consumer.cluster, machine },
    { create },
  )
  if (isForPerson(machine)) consumer.onAcknowledged = (results) => reportFailures(results, machine)
  const messagesMax = limit(options)
  const progress = progressOf(machine, messagesMax)
  const onRejected = (error: unknown) =>
    log(machine, 'Error processing message, rejecting this message: ', error)
  const consumption = new ShareConsumption({
    ...printing,
    consumer,
    messagesMax: typeof messagesMax === 'number' ? messagesMax : 0,
    timeoutMs,
    acknowledgeType: options.has('reject')
      ? 'reject'
      : options.has('release')
        ? 'release'
        : 'accept',
    onRejected: options.has('reject-message-on-error') ? onRejected : null,
    progress,
    machine,
  })
  const hasRecords = () => consumption.count > 0
  const cancelNote = shows('captions', machine)
    ? reportWait({ consumer, topic, options, hasRecords }, machine)
    : () => {}
  let signalCode: number | null = null
  machine.onSignal((signal) => {
    signalCode = exitCodeOf[signal]
    consumption.stop()
  })
  let code: number
  try {
    if (typeof messagesMax !== 'number') throw messagesMax
    const ending = await consumption.run()
    progress?.clear()
    code = reportEnding(ending, { options, machine })
    const isLate = ending.kind === 'failed' && isTimeout(ending.error)
    if (isLate && !isKafkaScript(machine)) code = await judgeReach(consumer, invocation)
  } finally {
    progress?.clear()
    cancelNote()
    await close(consumer, machine)
    printTotal(consumption.count, options.all('topic'), machine)
    if (options.has('enable-systest-events')) printShutdown(machine)
  }
  return signalCode ?? code
}

/** Checks the command line in the order of Kafka's tool. */
async function prepare(invocation: LazyInvocation<ConsoleShareConsumerOption>) {
  const { options, machine } = invocation
  const { server } = (await invocation.resolve()).target
  if (!options.has('topic')) throw usageError('--topic is a required argument')
  if (server.kind === 'none') requireOptions(options, 'bootstrap-server')
  if (options.has('reject') && options.has('release')) {
    throw usageError('At most one of --reject and --release may be specified.')
  }
  const out = (text: string) => notify(machine, text)
  const { merged, groups } = collectProperties(options, 'consumer-config', out)
  const properties = new Map([
    ['client.id', declaration.name],
    ...merged,
    ['group.id', onlyGroup(groups, 'consumer-config') ?? defaultGroup],
    ['share.acknowledgement.mode', 'explicit'],
  ])
  const choice = formatterChoice(options, out)
  const formatter = await makeFormatter(choice, machine)
  const schemas = await schemasFor(declaration.name, { options, choice, machine })
  return { server, properties, formatter, schemas }
}

/** Returns the exit code. */
function reportEnding(
  ending: Ending,
  { options, machine }: Call<ConsoleShareConsumerOption>,
): number {
  // A person who has added `| head` knows why the output ends.
  if (ending.kind === 'closed' && !shows('remarks', machine)) {
    machine.stderr.write('Unable to write to standard out, closing consumer.\n')
  }
  if (ending.kind !== 'failed') return 0
  log(machine, 'Error processing message, terminating consumer process: ', ending.error)
  return isTimeout(ending.error) ? 0 : failureCode({ options, machine })
}

/** Silence only means that there were no records if the brokers could have sent some. */
async function judgeReach(
  consumer: ShareConsumer,
  { presentation }: LazyInvocation<ConsoleShareConsumerOption>,
): Promise<number> {
  const { listOutOfReach } = await import('../console-consumer/reach.ts')
  const lost = await listOutOfReach(consumer, {
    partitions: consumer.assignment(),
    groupId: consumer.settings.groupId,
    timeoutMs: reachTimeoutMs,
  })
  for (const text of lost) presentation.warn(`out of reach at the timeout: ${text}`)
  return lost.length > 0 ? 1 : 0
}

function reportFailures(results: readonly Acknowledged[], { stderr }: Machine): void {
  for (const { topic, partition, error } of results) {
    if (error === null) continue
    const what = `records of ${topic}-${partition} may be redelivered, because they were not acknowledged`
    stderr.write(`${declaration.name}: ${what}: ${error.message}\n`)
  }
}

async function close(consumer: ShareConsumer, machine: Machine): Promise<void> {
  await consumer.close(applies('giveUpEarly', machine) ? { timeoutMs: lastCommitTimeoutMs } : {})
  consumer.cluster.close()
}
