import type { ShareConsumer } from '../../../client/share-consumer.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { dateFormat } from '../../../compat/java/date-format.ts'
import { ensureTopic } from '../../connect/missing-topics.ts'
import { parsePairs, readProperties } from '../../connect/settings/file.ts'
import { openShareConsumer, rewindCommand } from '../../connect/share-consumer.ts'
import { refuseTogether, requireExactlyOne, requireOptions } from '../../options/checks.ts'
import type { Declarations } from '../../options/declare.ts'
import type { Options } from '../../options/options.ts'
import { clientMetricsText } from '../../output/client-metrics.ts'
import { figuresShown, rateFigures } from '../../output/figures.ts'
import { chosenForm, type Form } from '../../output/form.ts'
import { show } from '../../output/show.ts'
import { isForPerson } from '../../run/audience.ts'
import { defineTool, joptSimple } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { exitCodeOf, type Machine, type Signal } from '../../run/machine.ts'
import { traced, withHelp } from '../../run/reports.ts'
import { four, megabytes, rate, talkOf, timeoutWarning } from '../consumer-perf-test/rows.ts'
import type { ShareConsumerPerfTestOption } from './declaration.ts'
import { shareConsumerPerfTestDeclaration as declaration } from './declaration.ts'

export const tool = defineTool(declaration, {
  parser: joptSimple(withHelp),
  run,
  failure: (error) => traced(error),
})

/** The highest value of `group.share.max.size`. */
const membersMax = 1000

const header =
  'start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms\n'

async function run(invocation: LazyInvocation<ShareConsumerPerfTestOption>): Promise<number> {
  const { options, machine } = invocation
  const { stdout } = machine
  const { server } = (await invocation.resolve()).target
  requireOptions(
    options,
    'topic',
    ...(server.kind === 'none' ? (['bootstrap-server'] as const) : []),
  )
  requireExactlyOne(options, ['messages', 'num-records'])
  refuseTogether(options, 'consumer.config', ['command-config'])
  for (const { name, deprecated } of declaration.options as Declarations) {
    if (deprecated === undefined || !options.given.includes(name)) continue
    stdout.write(`Warning: --${name} is deprecated. Use --${deprecated} instead.\n`)
  }
  const form = chosenForm(options, machine)
  const hasRows = options.has('show-detailed-stats') || options.has('show-consumer-stats')
  if (!options.has('hide-header') && (form === 'plain' || hasRows)) talkOf(form, machine)(header)
  const at = { tool: declaration.name, server, options, machine }
  const consumers: ShareConsumer[] = []
  try {
    for (const properties of propertiesOfMembers(options)) {
      consumers.push(await openShareConsumer(at, properties, options.text('topic')!))
    }
    return await new PerfTest(consumers, { options, form, machine }).play()
  } finally {
    await Promise.all(consumers.map((consumer) => consumer.close()))
    for (const { cluster } of consumers) cluster.close()
  }
}

function propertiesOfMembers(options: Options<ShareConsumerPerfTestOption>): Map<string, string>[] {
  const count = options.integer('threads')!
  if (count < 1 || count > membersMax) {
    throw illegalArgument(`--threads takes a number from 1 to ${membersMax}`)
  }
  const file = options.text('command-config') ?? options.text('consumer.config')
  const properties = new Map([
    ['client.id', 'perf-share-consumer-client'],
    ...(file === undefined ? [] : readProperties(file)),
    ...parsePairs(options.all('command-property')),
    ['group.id', options.text('group')!],
    ['fetch.max.bytes', String(options.integer('fetch-size'))],
    ['check.crcs', 'false'],
  ])
  // Sets the option only if the user did. Otherwise the tool would warn of an ignored
  // configuration.
  if (options.has('socket-buffer-size')) {
    properties.set('receive.buffer.bytes', String(options.integer('socket-buffer-size')))
  }
  properties.delete('bootstrap.servers')
  if (count === 1) return [properties]
  const clientId = properties.get('client.id')
  return Array.from(
    { length: count },
    (_, index) => new Map([...properties, ['client.id', `${clientId}-${index + 1}`]]),
  )
}

type Counts = { records: number; bytes: number }
type Member = Counts & { readonly consumer: ShareConsumer; readonly number: number }
type Period = { readonly startedAt: number; readonly endedAt: number }
type Parts = { options: Options<ShareConsumerPerfTestOption>; form: Form; machine: Machine }

class PerfTest {
  readonly #parts: Parts
  readonly #members: readonly Member[]
  readonly #talk: (text: string) => void
  readonly #time: (ms: number) => string
  readonly #max: number
  readonly #timeoutMs: number
  readonly #intervalMs: number
  readonly #total: Counts = { records: 0, bytes: 0 }
  #signal: Signal | null = null
  #isOver = false

  constructor(consumers: readonly ShareConsumer[], parts: Parts) {
    const { options, form, machine } = parts
    this.#parts = parts
    this.#members = consumers.map((consumer, i) => ({ consumer, number: i + 1, ...this.#total }))
    this.#talk = talkOf(form, machine)
    this.#time = dateFormat(options.text('date-format')!)
    this.#max = Number(options.long('num-records') ?? options.long('messages'))
    this.#timeoutMs = Number(options.long('timeout'))
    this.#intervalMs = Number(options.long('reporting-interval'))
    if (this.#intervalMs <= 0) throw illegalArgument('Reporting interval must be greater than 0.')
  }

  async play(): Promise<number> {
    const { options, machine } = this.#parts
    const { cluster, settings } = this.#members[0]!.consumer
    const topic = options.text('topic')!
    const create = settings.allowAutoCreateTopics
    await ensureTopic(topic, { tool: declaration.name, cluster, machine }, { create })
    machine.onSignal((signal) => {
      this.#signal = signal
      this.#end()
    })
    const startedAt = machine.clock.now()
    await Promise.all(this.#members.map((member) => this.#consume(member)))
    const period = { startedAt, endedAt: machine.clock.now() }
    await Promise.all(this.#members.map(({ consumer }) => consumer.commit()))
    await this.#summary(period)
    if (options.has('print-metrics')) this.#metrics()
    if (this.#total.records === 0 && this.#max > 0 && isForPerson(machine)) {
      const command = rewindCommand({ group: settings.groupId, topic }, options, machine)
      machine.stderr.write(`To read the records that were there before, run:\n  ${command}\n`)
    }
    return this.#signal === null ? 0 : exitCodeOf[this.#signal]
  }

  #end(): void {
    this.#isOver = true
    for (const { consumer } of this.#members) consumer.wakeup()
  }

  async #consume(member: Member): Promise<void> {
    const { options, machine } = this.#parts
    let reported = { ...member, at: machine.clock.now() }
    while (!this.#isOver && this.#total.records < this.#max) {
      const runs = await member.consumer.poll(this.#timeoutMs)
      if (runs.length === 0) return
      let [records, bytes] = [0, 0]
      for (const run of runs) {
        const { cursor } = run
        while (run.next()) {
          records++
          bytes += cursor.keyEnd - cursor.keyStart + cursor.valueEnd - cursor.valueStart
        }
        run.acknowledgeAll('accept')
      }
      for (const counts of [member, this.#total]) {
        counts.records += records
        counts.bytes += bytes
      }
      const now = machine.clock.now()
      if (!options.has('show-detailed-stats') || now - reported.at < this.#intervalMs) continue
      const row = this.#row(member, { startedAt: reported.at, endedAt: now }, reported)
      this.#talk(`${row} for share consumer ${member.number}\n`)
      reported = { ...member, at: now }
    }
    if (!this.#isOver) this.#end()
  }

  async #summary(period: Period): Promise<void> {
    const { records, bytes } = this.#total
    if (this.#parts.options.has('show-consumer-stats')) {
      for (const member of this.#members) {
        const who = `${member.number} having client id ${member.consumer.cluster.settings.clientId}`
        this.#talk(`Share consumer ${who} consumption metrics- ${this.#row(member, period)}\n`)
      }
    }
    if (records < this.#max && this.#signal === null) this.#talk(timeoutWarning(this.#timeoutMs))
    const { startedAt, endedAt } = period
    const shown = figuresShown(rateFigures(records, bytes, endedAt - startedAt), {
      plain: () => `${this.#row(this.#total, period)}\n`,
      about: { startTime: this.#time(startedAt), endTime: this.#time(endedAt) },
    })
    await show(shown, this.#parts)
  }

  /** The sums are those since the start, the rates those of the period. */
  #row(counts: Counts, period: Period, before: Counts = { records: 0, bytes: 0 }): string {
    const elapsedMs = period.endedAt - period.startedAt
    return [
      this.#time(period.startedAt),
      this.#time(period.endedAt),
      four(megabytes(counts.bytes)),
      four(rate(megabytes(counts.bytes - before.bytes), Math.max(1, elapsedMs))),
      four(rate(counts.records - before.records, Math.max(1, elapsedMs))),
      counts.records,
      elapsedMs,
    ].join(', ')
  }

  /** Those metrics of Kafka's share consumer that we measure. */
  #metrics(): void {
    const group = 'consumer-share-fetch-manager-metrics'
    for (const { consumer, records } of this.#members) {
      const metrics = [{ group, name: 'records-consumed-total', value: records }]
      this.#talk(clientMetricsText(consumer.cluster.settings.clientId, metrics))
    }
  }
}
