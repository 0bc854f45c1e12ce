import { plural } from '../../../base/format.ts'
import type { RecordRun } from '../../../client/consumer/record-run.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { partitionKey } from '../../../client/topic-partition.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { dateFormat } from '../../../compat/java/date-format.ts'
import { systemRandom } from '../../../host/random.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { clientEvents, consumerFailure } from '../../connect/client-events.ts'
import { type OpenConsumer, openConsumer, subscribe } from '../../connect/consumer.ts'
import type { ConsumerConfigs } from '../../connect/consumer-options.ts'
import { ensureTopic } from '../../connect/missing-topics.ts'
import { parsePairs, readProperties } from '../../connect/settings/file.ts'
import { refuseTogether, requireExactlyOne, requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { clientMetricsText } from '../../output/client-metrics.ts'
import { shows } from '../../output/display.ts'
import { figure, figuresShown, rateFigures } from '../../output/figures.ts'
import { chosenForm, type Form } from '../../output/form.ts'
import { show } from '../../output/show.ts'
import { defineTool, joptSimple } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { exitCodeOf, type Machine, type Signal } from '../../run/machine.ts'
import { traced, withHelp } from '../../run/reports.ts'
import type { ConsumerPerfTestOption } from './declaration.ts'
import { consumerPerfTestDeclaration as declaration } from './declaration.ts'
import {
  detailHeader,
  figures,
  type Measured,
  summaryHeader,
  talkOf,
  timeoutWarning,
} from './rows.ts'

export const tool = defineTool(declaration, {
  parser: joptSimple(withHelp),
  run,
  failure: (error) => traced(error),
})

async function run(invocation: LazyInvocation<ConsumerPerfTestOption>): Promise<number> {
  const { options, machine } = invocation
  const { stdout } = machine
  const { server } = (await invocation.resolve()).target
  if (server.kind === 'none') requireOptions(options, 'bootstrap-server')
  requireExactlyOne(options, ['messages', 'num-records'])
  if (options.has('messages')) {
    stdout.write('Warning: --messages is deprecated. Use --num-records instead.\n')
  }
  requireExactlyOne(options, ['topic', 'include'])
  refuseTogether(options, 'consumer.config', ['command-config'])
  if (options.has('consumer.config')) {
    stdout.write('Warning: --consumer.config is deprecated. Use --command-config instead.\n')
  }
  const isDetailed = options.has('show-detailed-stats')
  const form = chosenForm(options, machine)
  // The lines of --show-detailed-stats have Kafka's columns in all output formats.
  if (!options.has('hide-header') && (form === 'plain' || isDetailed)) {
    talkOf(form, machine)(isDetailed ? detailHeader : summaryHeader)
  }
  const properties = propertiesOf(options)
  const at = { tool: declaration.name, server, options, machine }
  const opened = await openConsumer(at, properties)
  const { consumer, configs } = opened
  const test = new PerfTest({ options, form, machine, configs })
  try {
    return await test.play(consumer).catch(asLogged(opened, machine))
  } finally {
    await consumer.close()
    consumer.cluster.close()
  }
}

/** Kafka's consumer logs an error before the tool reports it. */
function asLogged(opened: OpenConsumer, { clock }: Machine): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof KafkaError)) throw error
    throw traced(consumerFailure(error), { log: clientEvents(error, opened, clock) })
  }
}

const randomGroups = 100_000

function propertiesOf(options: Options<ConsumerPerfTestOption>): Map<string, string> {
  const file = options.text('command-config') ?? options.text('consumer.config')
  const group = `perf-consumer-${Math.floor(systemRandom.number() * randomGroups)}`
  const properties = new Map([
    ...(file === undefined ? [] : readProperties(file)),
    ...parsePairs(options.all('command-property')),
    ['group.id', options.text('group') ?? group] as const,
    ['max.partition.fetch.bytes', String(options.integer('fetch-size'))] as const,
    ['auto.offset.reset', options.has('from-latest') ? 'latest' : 'earliest'] as const,
    ['check.crcs', 'false'] as const,
  ])
  // Sets the option only if the user did. Otherwise the tool would warn of an ignored
  // configuration.
  if (options.has('socket-buffer-size')) {
    properties.set('receive.buffer.bytes', String(options.integer('socket-buffer-size')))
  }
  properties.delete('bootstrap.servers')
  if (!properties.has('client.id')) properties.set('client.id', 'perf-consumer-client')
  return properties
}

const pollMs = 100

type Times = { startedAt: number; endedAt: number; elapsedMs: number }

type Parts = {
  options: Options<ConsumerPerfTestOption>
  form: Form
  machine: Machine
  configs: ConsumerConfigs
}

class PerfTest {
  readonly #parts: Parts
  readonly #talk: (text: string) => void
  readonly #max: number
  readonly #intervalMs: number
  readonly #pollRecordsMax: number
  readonly #time: (ms: number) => string
  readonly #perPartition = new Map<string, number>()
  readonly #perTopic = new Map<string, number>()
  #bytes = 0
  #records = 0
  #rebalanceMs = 0
  #rebalancingSince = 0
  #reported: { at: number; before: Measured }

  constructor(parts: Parts) {
    const { options, form, machine, configs } = parts
    this.#parts = parts
    this.#talk = talkOf(form, machine)
    this.#pollRecordsMax = configs.get('max.poll.records')
    this.#max = Number(options.long('num-records') ?? options.long('messages'))
    this.#intervalMs = Number(options.long('reporting-interval'))
    if (this.#intervalMs <= 0) throw illegalArgument('Reporting interval must be greater than 0.')
    this.#time = dateFormat(options.text('date-format')!)
    this.#reported = { at: 0, before: this.#measured(0) }
  }

  async play(consumer: Consumer): Promise<number> {
    const { options, machine } = this.#parts
    const { clock, onSignal } = machine
    const stopped: { signal: Signal | null } = { signal: null }
    onSignal((signal) => {
      stopped.signal = signal
      consumer.wakeup()
    })
    const [startedAt, beganAt] = [clock.now(), clock.monotonic()]
    this.#rebalancingSince = beganAt
    this.#reported.at = beganAt
    const topic = options.text('topic')
    if (topic !== undefined) {
      const user = { tool: declaration.name, cluster: consumer.cluster, machine }
      await ensureTopic(topic, user, { create: consumer.settings.allowAutoCreateTopics })
    }
    this.#subscribe(consumer)
    let lastAt = beganAt
    // Kafka's tool parses the option only when it waits, so an error in it is reported late.
    const timeoutMs = () => Number(options.long('timeout'))
    while (this.#records < this.#max && stopped.signal === null) {
      if (clock.monotonic() - lastAt > timeoutMs()) break
      const run = await consumer.poll(pollMs)
      if (run !== null && this.#take(run) > 0) lastAt = clock.monotonic()
      this.#report()
    }
    const elapsedMs = clock.monotonic() - beganAt
    if (this.#records < this.#max && stopped.signal === null) {
      this.#talk(timeoutWarning(timeoutMs()))
    }
    await this.#summary({ startedAt, endedAt: clock.now(), elapsedMs })
    if (options.has('print-metrics')) this.#metrics()
    return stopped.signal === null ? 0 : exitCodeOf[stopped.signal]
  }

  async #summary({ startedAt, endedAt, elapsedMs }: Times): Promise<void> {
    if (this.#parts.form === 'plain' && this.#parts.options.has('show-detailed-stats')) return
    const measured = this.#measured(elapsedMs)
    const [startTime, endTime] = [this.#time(startedAt), this.#time(endedAt)]
    const plain = () => `${startTime}, ${endTime}, ${figures(measured)}\n`
    const all = [
      ...rateFigures(measured.records, measured.bytes, elapsedMs),
      figure('rebalanceMs', 'of it rebalancing', Math.round(measured.rebalanceMs), { unit: 'ms' }),
    ]
    const shown = figuresShown(all, { plain, about: { startTime, endTime } })
    await show(shown, this.#parts)
  }

  #subscribe(consumer: Consumer): void {
    const { options, machine } = this.#parts
    const { clock } = machine
    const wanted = { topic: options.text('topic'), include: options.text('include') }
    subscribe(consumer, wanted, {
      revoked: () => {
        this.#rebalancingSince = clock.monotonic()
      },
      assigned: () => {
        this.#rebalanceMs += clock.monotonic() - this.#rebalancingSince
      },
    })
  }

  #take(run: RecordRun): number {
    const { cursor } = run
    let count = 0
    while (count < this.#pollRecordsMax && run.next()) {
      count++
      this.#bytes += cursor.keyEnd - cursor.keyStart + cursor.valueEnd - cursor.valueStart
    }
    this.#records += count
    const key = partitionKey(run.topic, run.partition)
    this.#perPartition.set(key, (this.#perPartition.get(key) ?? 0) + count)
    this.#perTopic.set(run.topic, (this.#perTopic.get(run.topic) ?? 0) + count)
    return count
  }

  #measured(elapsedMs: number): Measured {
    return {
      bytes: this.#bytes,
      records: this.#records,
      elapsedMs,
      rebalanceMs: this.#rebalanceMs,
    }
  }

  #report(): void {
    if (!this.#parts.options.has('show-detailed-stats')) return
    const { clock } = this.#parts.machine
    const now = clock.monotonic()
    const { at, before } = this.#reported
    if (now - at < this.#intervalMs) return
    const total = this.#measured(now - at)
    const part = {
      bytes: total.bytes - before.bytes,
      records: total.records - before.records,
      rebalanceMs: total.rebalanceMs - before.rebalanceMs,
      elapsedMs: now - at,
    }
    this.#talk(`${this.#time(clock.now())}, 0, ${figures(total, part)}\n`)
    this.#reported = { at: now, before: total }
  }

  /**
   * The number of records in each partition. A script gets those metrics of Kafka's consumer that
   * we measure.
   */
  #metrics(): void {
    if (this.#parts.form === 'plain' && !shows('layout', this.#parts.machine)) {
      const consumed = { group: 'consumer-fetch-manager-metrics', name: 'records-consumed-total' }
      const ofTopics = [...this.#perTopic].map(([topic, value]) => ({ ...consumed, topic, value }))
      const all = [...ofTopics, { ...consumed, value: this.#records }]
      return this.#talk(clientMetricsText(this.#parts.configs.get('client.id'), all))
    }
    for (const [partition, count] of [...this.#perPartition].sort()) {
      this.#talk(`partition ${partition}: ${plural(count, 'record')}\n`)
    }
  }
}
