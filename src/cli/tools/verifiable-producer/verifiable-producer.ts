import { javaDouble } from '../../../base/java-double.ts'
import type { Delivery, DeliveryFailure } from '../../../client/producer/settings.ts'
import type { Producer, ProducerTopic } from '../../../client/producer.ts'
import { exceptionOf, illegalArgument } from '../../../compat/exceptions.ts'
import { pause } from '../../../host/clock.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { openTopic } from '../../connect/missing-topics.ts'
import { ensureNoTransactions, openProducer } from '../../connect/producer.ts'
import { readArgumentFile } from '../../connect/settings/argument-file.ts'
import { fault, serverMissing } from '../../options/argparse.ts'
import type { Options } from '../../options/options.ts'
import { clientTopicsRefusedEvent } from '../../output/log.ts'
import { argparse4j } from '../../run/argparse4j.ts'
import { isKafkaScript } from '../../run/audience.ts'
import { defineTool } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { exitCodeOf, type Machine, type Signal } from '../../run/machine.ts'
import { uncaught } from '../../run/reports.ts'
import { unlessStuck } from '../../run/unless-stuck.ts'
import { ThroughputThrottle } from '../../time/throughput-throttle.ts'
import type { VerifiableProducerOption } from './declaration.ts'
import { verifiableProducerDeclaration as declaration } from './declaration.ts'

export const tool = defineTool(declaration, {
  parser: argparse4j({ helpCode: 1, helpsIfEmpty: true }),
  run,
  failure: uncaught,
})

async function run(invocation: LazyInvocation<VerifiableProducerOption>): Promise<number> {
  const { options, machine } = invocation
  const { server } = (await invocation.resolve()).target
  if (server.kind === 'none') throw serverMissing(declaration, null)
  const at = { tool: declaration.name, server, options, machine }
  const properties = propertiesOf(options, machine)
  const run = new Run(options, machine, properties.get('client.id') ?? 'producer-1')
  const { producer, configs } = await openProducer(at, properties, {
    onDelivered: (delivery) => run.delivered(delivery),
    onFailure: (failure) => run.failed(failure),
  })
  ensureNoTransactions(configs)
  return run.play(producer)
}

function propertiesOf(
  options: Options<VerifiableProducerOption>,
  { stdout }: Machine,
): Map<string, string> {
  const old = options.text('producer.config')
  const file = options.text('command-config') ?? old
  if (old !== undefined) {
    if (options.has('command-config')) {
      throw fault(
        declaration,
        'Options --producer.config and --command-config are mutually exclusive.',
      )
    }
    stdout.write(
      'Option --producer.config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    )
  }
  // Without retries, a record whose acknowledgement is lost is never sent twice.
  return new Map([
    ['acks', options.text('acks') ?? '-1'],
    ['retries', '0'],
    ...(file === undefined ? [] : readArgumentFile(file, declaration)),
  ])
}

const turnRecords = 1000
/** With this value of --message-create-time, the producer sets the timestamp. */
const untold = -1

/** Sends numbers, and prints the outcome of each as JSON. */
class Run {
  readonly #options: Options<VerifiableProducerOption>
  readonly #machine: Machine
  /** The client id in Kafka's log. */
  readonly #clientId: string
  readonly #throughput: number
  readonly #keys: number | null
  readonly #prefix: number | null
  #createTime: number | null
  #acked = 0
  #sent = 0
  /**
   * The producer does not count the numbers that it refused. From record `from` on, a record's
   * number is higher by `by`.
   */
  readonly #shifts = [{ from: 0, by: 0 }]

  constructor(options: Options<VerifiableProducerOption>, machine: Machine, clientId: string) {
    this.#clientId = clientId
    this.#options = options
    this.#machine = machine
    this.#throughput = options.integer('throughput') ?? -1
    this.#keys = options.integer('repeating-keys') ?? null
    this.#prefix = options.integer('value-prefix') ?? null
    const createTime = Number(options.long('message-create-time') ?? untold)
    this.#createTime = createTime === untold ? null : createTime
  }

  async play(producer: Producer): Promise<number> {
    const { clock } = this.#machine
    const stopped: { signal: Signal | null } = { signal: null }
    let isOver = false
    const stop = new AbortController()
    const limits = { stop: stop.signal, clock, isStuck: () => producer.cluster.isConnecting }
    this.#machine.onSignal((signal) => {
      stop.abort()
      stopped.signal = signal
      isOver = true
    })
    const beganAt = clock.now()
    this.#printEvent({ name: 'startup_complete' })
    const topic = this.#options.text('topic')!
    const max = this.#options.integer('max-messages') ?? -1
    const throttle = new ThroughputThrottle(clock, this.#throughput)
    // Without a limit it would go on for ever.
    if (max < 0) {
      this.#machine.stdout.onReaderGone(() => {
        isOver = true
      })
    }
    try {
      for (let number = 0; (max < 0 || number < max) && !isOver; number++) {
        const sent = this.#send(producer, topic, number, beganAt)
        // Before the first record, there is nothing to deliver.
        await (number === 0 ? unlessStuck(sent, limits) : sent)
        if (this.#throughput > 0) await throttle.keep(number)
        // With acks=0 the producer never blocks, so the event loop needs a pause.
        else if (number % turnRecords === turnRecords - 1) await pause(clock, 0)
      }
    } finally {
      await producer.close()
      producer.cluster.close()
      this.#printEvent({ name: 'shutdown_complete' })
      this.#summary(clock.now() - beganAt)
    }
    return stopped.signal === null ? 0 : exitCodeOf[stopped.signal]
  }

  async #send(producer: Producer, topic: string, number: number, beganAt: number): Promise<void> {
    try {
      const open = () => producer.topic(topic)
      const user = { tool: declaration.name, cluster: producer.cluster, machine: this.#machine }
      const isFirst = number === 0
      const writing: ProducerTopic = await (isFirst ? openTopic(topic, user, open) : open())
      const { key, value } = this.#textsOf(number)
      const bytes = key === null ? null : Buffer.from(key)
      if (!writing.append(this.#timeOf(beganAt), bytes, Buffer.from(value))) await producer.room()
      this.#sent++
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#sent++
      this.#logEvent(error)
      const { by } = this.#shifts.at(-1)!
      this.#shifts.push({ from: producer.recordCount, by: by + 1 })
      this.#reportFailure(topic, number, error)
    }
  }

  /** The number that a record of the producer contains. */
  #numberOf(record: number): number {
    return record + this.#shifts.findLast(({ from }) => from <= record)!.by
  }

  /**
   * The first record has the time of --message-create-time. Each later one adds the time since the
   * start of the test, as in Kafka's tool.
   */
  #timeOf(beganAt: number): number {
    const now = this.#machine.clock.now()
    if (this.#createTime === null) return now
    const time = this.#createTime
    if (time < 0) {
      throw illegalArgument(
        `Invalid timestamp: ${time}. Timestamp should always be non-negative or null.`,
      )
    }
    this.#createTime += now - beganAt
    return time
  }

  #logEvent(error: KafkaError): void {
    const { stderr, clock } = this.#machine
    if (isKafkaScript(this.#machine))
      stderr.write(clientTopicsRefusedEvent(clock, error, `Producer clientId=${this.#clientId}`))
  }

  #textsOf(number: number): { key: string | null; value: string } {
    // With a limit of 0 or less, Kafka's tool never restarts the keys.
    const key = (this.#keys ?? 0) > 0 ? number % this.#keys! : number
    return {
      key: this.#keys === null ? null : String(key),
      value: this.#prefix === null ? String(number) : `${this.#prefix}.${number}`,
    }
  }

  delivered({ topic, partition, baseOffset, ranges }: Delivery): void {
    let offset = baseOffset
    const lines: string[] = []
    for (const { first, count } of ranges) {
      for (let i = first; i < first + count; i++) {
        this.#acked++
        const { key, value } = this.#textsOf(this.#numberOf(i))
        const event = { name: 'producer_send_success', key, value, offset: Number(offset) }
        lines.push(this.#line({ ...event, topic, partition }))
        if (baseOffset >= 0n) offset++
      }
    }
    this.#machine.stdout.write(lines.join(''))
  }

  failed(failure: DeliveryFailure): void {
    for (const { number, error } of failure.records()) {
      this.#reportFailure(failure.topic, this.#numberOf(number), error)
    }
  }

  #reportFailure(topic: string, number: number, error: KafkaError): void {
    const { key, value } = this.#textsOf(number)
    const exception = `class ${exceptionOf(error)}`
    const name = 'producer_send_error'
    this.#printEvent({ name, topic, key, value, exception, message: error.message })
  }

  #summary(elapsedMs: number): void {
    const { stdout, clock } = this.#machine
    const average = elapsedMs === 0 ? 0 : (1000 * this.#acked) / elapsedMs
    stdout.write(
      `{"timestamp":${clock.now()},"name":"tool_data","sent":${this.#sent},"acked":${this.#acked},"target_throughput":${this.#throughput},"avg_throughput":${javaDouble(average)}}\n`,
    )
  }

  #printEvent(event: object): void {
    this.#machine.stdout.write(this.#line(event))
  }

  #line(event: object): string {
    return `${JSON.stringify({ timestamp: this.#machine.clock.now(), ...event })}\n`
  }
}
