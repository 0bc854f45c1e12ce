import { plural } from '../../../base/format.ts'
import { parseJavaDouble } from '../../../base/java-double.ts'
import type { Delivery, DeliveryFailure } from '../../../client/producer/settings.ts'
import type { Producer, ProducerTopic } from '../../../client/producer.ts'
import { javaText } from '../../../compat/exceptions.ts'
import { pause } from '../../../host/clock.ts'
import type { Suggest } from '../../../inspect/connect-options.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { openTopic } from '../../connect/missing-topics.ts'
import { openProducer } from '../../connect/producer.ts'
import type { Server } from '../../connect/server.ts'
import { userOf, type Writer, writeRefusal } from '../../connect/write-refusal.ts'
import { serverMissing } from '../../options/argparse.ts'
import type { Options } from '../../options/options.ts'
import { clientMetricsText } from '../../output/client-metrics.ts'
import { shows } from '../../output/display.ts'
import { figuresShown } from '../../output/figures.ts'
import { chosenForm, type Form } from '../../output/form.ts'
import { clientTopicsRefusedEvent } from '../../output/log.ts'
import { show } from '../../output/show.ts'
import { argparse4j } from '../../run/argparse4j.ts'
import { isForPerson, isKafkaScript } from '../../run/audience.ts'
import { defineTool } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { suggest } from '../../run/invocation.ts'
import { exitCodeOf, type Machine, type Signal } from '../../run/machine.ts'
import { uncaught } from '../../run/reports.ts'
import { unlessStuck } from '../../run/unless-stuck.ts'
import { ThroughputThrottle } from '../../time/throughput-throttle.ts'
import type { ProducerPerfTestOption } from './declaration.ts'
import { producerPerfTestDeclaration as declaration } from './declaration.ts'
import { createPayloads, type Payloads } from './payloads.ts'
import { propertiesOf, validateOptions } from './settings.ts'
import { StartTimes } from './start-times.ts'
import { Stats } from './stats.ts'
import { TimedTransaction } from './timed-transaction.ts'

export const tool = defineTool(declaration, {
  parser: argparse4j({ helpCode: 1, helpsIfEmpty: true }),
  run,
  failure: uncaught,
})

async function run(invocation: LazyInvocation<ProducerPerfTestOption>): Promise<number> {
  const { options, machine } = invocation
  const server = findServerInProperties(options) ?? (await invocation.resolve()).target.server
  validateOptions(options, { needsServer: server.kind === 'none' })
  if (server.kind === 'none') throw serverMissing(declaration, null)
  return measure(options, server, machine)
}

// The address may also be in the producer's properties.
function findServerInProperties(options: Options<ProducerPerfTestOption>): Server | null {
  if (options.has('bootstrap-server') || options.has('cluster')) return null
  const pairs = [...options.all('command-property'), ...options.all('producer-props')]
  const text = pairs.find((pair) => pair.startsWith('bootstrap.servers='))?.split('=')[1]
  return text === undefined ? null : { kind: 'given', text }
}

const reportingIntervalMs = 5000
const transactionDurationMs = 3000
const breathBytes = 256 * 1024

async function measure(
  options: Options<ProducerPerfTestOption>,
  server: Server,
  machine: Machine,
): Promise<number> {
  const { clock } = machine
  const form = chosenForm(options, machine)
  const properties = propertiesOf(options, machine)
  properties.delete('bootstrap.servers')
  const payloads = createPayloads(options, (text) => talk({ form, machine }, text))
  const count = Number(options.long('num-records'))
  const warmup = Number(options.long('warmup-records') ?? 0n)
  if (warmup > 0) {
    talk(
      { form, machine },
      `Warmup first ${warmup} records. Steady state results will print after the complete test summary.\n`,
    )
  }
  const id = properties.get('transactional.id')
  const clientName = properties.get('client.id')!
  const clientId = `${clientName}${id === undefined ? '' : `, transactionalId=${id}`}`
  const parts: Parts = {
    options,
    payloads,
    count,
    warmup,
    form,
    machine,
    clientName,
    clientId,
    user: null,
    suggest: (words) => suggest(words, { options, machine }),
  }
  const test = new PerfTest(parts)
  const at = { tool: declaration.name, server, options, machine }
  const events = {
    onDelivered: (delivery: Delivery) => test.delivered(delivery),
    onFailure: (failure: DeliveryFailure) => test.failed(failure),
  }
  const { producer, configs } = await openProducer(at, properties, events)
  parts.user = userOf(configs)
  test.beginsAt(clock.monotonic())
  return test.play(producer)
}

type Parts = {
  options: Options<ProducerPerfTestOption>
  payloads: Payloads
  count: number
  warmup: number
  form: Form
  machine: Machine
  clientName: string
  /** Known once the producer is open. */
  user: Writer
  suggest: Suggest
  /** The client id in Kafka's log. */
  clientId: string
}

class PerfTest {
  readonly #parts: Parts
  readonly #intervalMs: number
  readonly #starts = new StartTimes()
  readonly #perPartition = new Map<number, number>()
  #failed = 0
  #all!: Stats
  #steady: Stats | null = null
  #transaction: TimedTransaction | null = null

  constructor(parts: Parts) {
    this.#parts = parts
    this.#intervalMs = Number(parts.options.long('reporting-interval') ?? reportingIntervalMs)
  }

  beginsAt(now: number): void {
    this.#all = new Stats(this.#parts.count, now)
  }

  async play(producer: Producer): Promise<number> {
    const { options, payloads, count, warmup, machine } = this.#parts
    const { clock } = machine
    const stopped: { signal: Signal | null } = { signal: null }
    const stop = new AbortController()
    machine.onSignal((signal) => {
      stopped.signal = signal
      stop.abort()
    })
    const throughput = parseJavaDouble(options.text('throughput')!)!
    const throttle = new ThroughputThrottle(clock, throughput)
    let unsent = 0
    const transaction = this.#transactionOf(producer)
    let topic: ProducerTopic | null = null
    for (let number = 0; number < count && stopped.signal === null; number++) {
      const value = payloads.value(number)
      const key = payloads.key(number)
      if (warmup > 0 && number === warmup)
        this.#steady = new Stats(count - warmup, clock.monotonic())
      if (topic === null) {
        const opened = await unlessStuck(this.#topicOf(producer), { stop: stop.signal, clock })
        if (!opened.ended) break
        topic = opened.value
      }
      if (topic === null) {
        if (throughput > 0) await throttle.keep(number)
        continue
      }
      this.#starts.add(clock.monotonic(), value.length)
      const hasRoom = topic.append(clock.now(), key, value)
      if (!hasRoom) await producer.room()
      unsent += value.length
      // Lets the event loop send the records.
      if (unsent >= breathBytes) {
        unsent = 0
        await pause(clock, 0)
      }
      await transaction?.keep()
      if (throughput > 0) await throttle.keep(number)
    }
    await transaction?.end()
    await producer.close()
    producer.cluster.close()
    const now = clock.monotonic()
    await this.#printSummary(this.#all, now, 'records')
    if (this.#steady !== null) await this.#printSummary(this.#steady, now, 'steady state records')
    if (options.has('print-metrics')) this.#metrics()
    return stopped.signal === null ? 0 : exitCodeOf[stopped.signal]
  }

  /** Null if the producer cannot use the topic. Kafka's tool reports that for each record. */
  async #topicOf(producer: Producer): Promise<ProducerTopic | null> {
    const { options, machine } = this.#parts
    const { stderr, clock } = machine
    const name = options.text('topic')!
    try {
      const user = { tool: declaration.name, cluster: producer.cluster, machine }
      return await openTopic(name, user, () => producer.topic(name))
    } catch (error) {
      if (!(error instanceof KafkaError) || !isKafkaScript(machine)) throw error
      stderr.write(
        clientTopicsRefusedEvent(clock, error, `Producer clientId=${this.#parts.clientId}`),
      )
      stderr.write(`${javaText(error)}\n`)
      this.#transaction?.fail(error)
      return null
    }
  }

  #transactionOf(producer: Producer): TimedTransaction | null {
    const { options, machine } = this.#parts
    if (producer.settings.transactionalId === null) return null
    const durationMs = Number(options.long('transaction-duration-ms') ?? transactionDurationMs)
    this.#transaction = new TimedTransaction(producer, { durationMs, clock: machine.clock })
    return this.#transaction
  }

  delivered({ partition, ranges }: Delivery): void {
    const { clock, warmup } = { ...this.#parts.machine, warmup: this.#parts.warmup }
    const now = clock.monotonic()
    for (const { first, count } of ranges) {
      this.#perPartition.set(partition, (this.#perPartition.get(partition) ?? 0) + count)
      for (let number = first; number < first + count; number++) {
        const { at, size } = this.#starts.take(number)
        this.#all.record(Math.round(now - at), size)
        if (number >= warmup) this.#steady?.record(Math.round(now - at), size)
      }
    }
    this.#report(now)
  }

  failed(failure: DeliveryFailure): void {
    for (const { number, error } of failure.records()) {
      this.#starts.take(number)
      this.#failed++
      // Kafka's tool begins the transaction before the first record. If that is refused, no record
      // was sent.
      const isRefused =
        error instanceof KafkaError && error.error === 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
      if (!isRefused) this.#reportFailure(failure.topic, error)
      this.#transaction?.fail(error)
    }
  }

  #reportFailure(topic: string, error: KafkaError): void {
    const { machine } = this.#parts
    const isRead = isForPerson(machine)
    const { user, suggest } = this.#parts
    const refusal = isRead ? writeRefusal(error, { topic, user }, suggest) : null
    if (refusal === null) machine.stderr.write(`${isRead ? error.message : javaText(error)}\n`)
    // For a person, once is enough.
    else if (this.#failed === 1) machine.stderr.write(`${refusal.reason}\n${refusal.remedy}\n`)
  }

  #printSummary(stats: Stats, now: number, what: string): Promise<void> {
    const { form, machine } = this.#parts
    const plain = () => stats.total(now, { what })
    return show(figuresShown(stats.figures(now), { plain, about: { what } }), { form, machine })
  }

  #report(now: number): void {
    if (this.#all.windowAgeMs(now) < this.#intervalMs) return
    talk(this.#parts, this.#all.window(now))
  }

  /**
   * The number of records in each partition. A script gets those metrics of Kafka's producer that
   * we measure.
   */
  #metrics(): void {
    const { clientName, form, machine, options } = this.#parts
    if (form === 'plain' && !shows('layout', machine)) {
      const sent = [...this.#perPartition.values()].reduce((sum, count) => sum + count, 0)
      const counted = { 'record-send-total': sent, 'record-error-total': this.#failed }
      const metrics = Object.entries(counted).flatMap(([name, value]) => [
        { group: 'producer-metrics', name, value },
        { group: 'producer-topic-metrics', name, topic: options.text('topic')!, value },
      ])
      return talk(this.#parts, clientMetricsText(clientName, metrics))
    }
    for (const [partition, count] of [...this.#perPartition].sort(([a], [b]) => a - b)) {
      talk(this.#parts, `partition ${partition}: ${plural(count, 'record')}\n`)
    }
  }
}

/** Messages beside the summary go to stderr if a program reads the JSON on stdout. */
function talk({ form, machine }: Pick<Parts, 'form' | 'machine'>, text: string): void {
  const { stdout, stderr } = machine
  if (form === 'json') stderr.write(text)
  else stdout.write(text)
}
