import type { RecordRun } from '../../../client/consumer/record-run.ts'
import type { Consumer } from '../../../client/consumer.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { isException, javaError, javaText } from '../../../compat/exceptions.ts'
import { isClosedPipe, type ToolError } from '../../../compat/tool-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { clientEvents, consumerFailure } from '../../connect/client-events.ts'
import { type OpenConsumer, openConsumer, subscribe } from '../../connect/consumer.ts'
import { ensureTopic } from '../../connect/missing-topics.ts'
import { readArgumentFile } from '../../connect/settings/argument-file.ts'
import { fault, serverMissing } from '../../options/argparse.ts'
import type { Options } from '../../options/options.ts'
import { logEvent } from '../../output/log.ts'
import { argparse4j } from '../../run/argparse4j.ts'
import { isKafkaScript } from '../../run/audience.ts'
import { defineTool } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { exitCodeOf, type Machine, type Signal } from '../../run/machine.ts'
import { uncaught } from '../../run/reports.ts'
import type { VerifiableConsumerOption } from './declaration.ts'
import { verifiableConsumerDeclaration as declaration } from './declaration.ts'
import { printEvent, recordData } from './events.ts'

export const tool = defineTool(declaration, {
  parser: argparse4j({ helpCode: 1, helpsIfEmpty: true }),
  run,
  failure: uncaught,
  endsWithReader: true,
})

async function run(invocation: LazyInvocation<VerifiableConsumerOption>): Promise<number> {
  const { options, machine } = invocation
  const { server } = (await invocation.resolve()).target
  if (server.kind === 'none') throw serverMissing(declaration, null)
  const at = { tool: declaration.name, server, options, machine }
  const opened = await openConsumer(at, propertiesOf(options, machine))
  return new Run(opened, { options, machine }).play()
}

const sessionTimeoutMsDefault = 30_000
const rangeAssignor = 'org.apache.kafka.clients.consumer.RangeAssignor'

function propertiesOf(
  options: Options<VerifiableConsumerOption>,
  { stdout }: Machine,
): Map<string, string> {
  const old = options.text('consumer.config')
  if (old !== undefined) {
    if (options.has('command-config')) {
      throw fault(
        declaration,
        'Options --consumer.config and --command-config are mutually exclusive.',
      )
    }
    stdout.write(
      'Option --consumer.config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    )
  }
  const file = options.text('command-config') ?? old
  const properties =
    file === undefined ? new Map<string, string>() : readArgumentFile(file, declaration)
  const protocol = options.text('group-protocol') ?? 'classic'
  if (!['classic', 'consumer'].includes(protocol.toLowerCase())) {
    throw javaError(
      'java.lang.IllegalArgumentException',
      `No enum constant org.apache.kafka.clients.consumer.GroupProtocol.${protocol.toUpperCase()}`,
    )
  }
  properties.set('group.protocol', protocol)
  if (protocol.toLowerCase() === 'consumer') {
    const assignor = options.text('group-remote-assignor')
    if (assignor !== undefined) properties.set('group.remote.assignor', assignor)
  } else {
    const timeout = options.text('session-timeout') ?? String(sessionTimeoutMsDefault)
    properties.set('session.timeout.ms', timeout)
    const strategy = options.text('assignment-strategy') ?? rangeAssignor
    properties.set('partition.assignment.strategy', strategy)
  }
  properties.set('group.id', options.text('group-id')!)
  const instance = options.text('group-instance-id')
  if (instance !== undefined) properties.set('group.instance.id', instance)
  properties.set('enable.auto.commit', String(options.has('enable-autocommit')))
  properties.set('auto.offset.reset', options.text('reset-policy') ?? 'earliest')
  return properties
}

/** Reads and commits records, and prints each event as JSON. */
class Run {
  readonly #consumer: Consumer
  readonly #opened: OpenConsumer
  readonly #options: Options<VerifiableConsumerOption>
  readonly #machine: Machine
  readonly #max: number
  /** The maximum number of records from one poll. */
  readonly #recordsMax: number
  #consumed = 0
  #signal: Signal | null = null
  #isReaderGone = false

  constructor(
    opened: OpenConsumer,
    { options, machine }: { options: Options<VerifiableConsumerOption>; machine: Machine },
  ) {
    this.#recordsMax = opened.configs.get('max.poll.records')
    this.#opened = opened
    this.#consumer = opened.consumer
    this.#options = options
    this.#machine = machine
    this.#max = options.integer('max-messages') ?? -1
  }

  async play(): Promise<number> {
    const consumer = this.#consumer
    this.#machine.onSignal((signal) => {
      this.#signal = signal
      this.#printEvent({ name: 'shutdown_requested' })
      consumer.wakeup()
    })
    this.#machine.stdout.onReaderGone(() => {
      this.#isReaderGone = true
      consumer.wakeup()
    })
    try {
      this.#printEvent({ name: 'startup_complete' })
      await this.#consume()
    } catch (error) {
      // Kafka's tool logs the error and exits with 0.
      if (isClosedPipe(error)) this.#isReaderGone = true
      else if (error instanceof KafkaError || isException(error)) this.#logEnd(error)
      else throw error
    }
    const timeoutMs = this.#options.integer('close-timeout')
    await consumer.close(timeoutMs === undefined ? {} : { timeoutMs })
    consumer.cluster.close()
    if (this.#isReaderGone) return 0
    this.#printEvent({ name: 'shutdown_complete' })
    // Kafka's tool also prints this event if it stops by itself.
    if (this.#signal === null) this.#printEvent({ name: 'shutdown_requested' })
    return this.#signal === null ? 0 : exitCodeOf[this.#signal]
  }

  async #consume(): Promise<void> {
    const consumer = this.#consumer
    const topic = this.#options.text('topic')!
    const user = { tool: declaration.name, cluster: consumer.cluster, machine: this.#machine }
    await ensureTopic(topic, user, { create: consumer.settings.allowAutoCreateTopics })
    subscribe(
      consumer,
      { topic },
      {
        revoked: (partitions) => this.#reportPartitions('partitions_revoked', partitions),
        assigned: (partitions) => this.#reportPartitions('partitions_assigned', partitions),
      },
    )
    while (this.#signal === null && !this.#isReaderGone && !this.#isEnough) {
      const run = await consumer.poll(pollMs)
      if (run !== null) await this.#take(run)
    }
  }

  #logEnd(error: KafkaError | ToolError): void {
    const { stderr, clock } = this.#machine
    if (!isKafkaScript(this.#machine)) {
      stderr.write(`${declaration.name}: ${error.message}\n`)
      return
    }
    const text = 'Error during processing, terminating consumer process: '
    const logger = 'org.apache.kafka.tools.VerifiableConsumer'
    const failure = consumerFailure(error)
    stderr.write(clientEvents(error, this.#opened, clock))
    stderr.write(logEvent(clock, 'ERROR', text, { logger, error: failure }))
  }

  get #isEnough(): boolean {
    return this.#max >= 0 && this.#consumed >= this.#max
  }

  async #take(run: RecordRun): Promise<void> {
    const { topic, partition } = run
    let polled = 0
    let count = 0
    let minOffset = -1n
    let maxOffset = -1n
    while (polled < this.#recordsMax && run.next()) {
      polled++
      if (this.#isEnough) continue
      this.#consumed++
      const offset = run.position - 1n
      if (count++ === 0) minOffset = offset
      maxOffset = offset
      if (this.#options.has('verbose')) this.#printEvent(recordData(run))
    }
    if (polled === 0) return
    const part = {
      topic,
      partition,
      count,
      minOffset: Number(minOffset),
      maxOffset: Number(maxOffset),
    }
    this.#printEvent({ name: 'records_consumed', count: polled, partitions: [part] })
    if (!this.#options.has('enable-autocommit')) await this.#commit(run, maxOffset + 1n)
  }

  async #commit({ topic, partition }: TopicPartition, offset: bigint): Promise<void> {
    const offsets = [{ topic, partition, offset: Number(offset) }]
    try {
      await this.#consumer.commit([{ topic, partition, offset, leaderEpoch: null }])
      this.#printEvent({ name: 'offsets_committed', offsets, success: true })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#printEvent({
        name: 'offsets_committed',
        offsets,
        success: false,
        error: javaText(error),
      })
    }
  }

  #reportPartitions(name: string, partitions: readonly TopicPartition[]): void {
    const named = partitions.map(({ topic, partition }) => ({ topic, partition }))
    this.#printEvent({ name, partitions: named })
  }

  #printEvent(event: object): void {
    printEvent(event, this.#machine)
  }
}

// A signal interrupts the poll, so it can be long.
const pollMs = 60_000
