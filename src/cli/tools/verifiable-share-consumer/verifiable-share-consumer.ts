import { incrementalAlterConfigs } from '../../../client/admin/configs.ts'
import { orThrow } from '../../../client/result.ts'
import type { AcknowledgeType, ShareRun } from '../../../client/share/share-run.ts'
import type { Acknowledged } from '../../../client/share/share-session.ts'
import type { ShareConsumer } from '../../../client/share-consumer.ts'
import { illegalArgument, isException, textOf } from '../../../compat/exceptions.ts'
import { isClosedPipe } from '../../../compat/tool-error.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { ensureTopic } from '../../connect/missing-topics.ts'
import { readArgumentFile } from '../../connect/settings/argument-file.ts'
import { openShareConsumer } from '../../connect/share-consumer.ts'
import { serverMissing } from '../../options/argparse.ts'
import type { Options } from '../../options/options.ts'
import { logEvent } from '../../output/log.ts'
import { argparse4j } from '../../run/argparse4j.ts'
import { isKafkaScript } from '../../run/audience.ts'
import { defineTool } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { failureCode } from '../../run/invocation.ts'
import { exitCodeOf, type Machine } from '../../run/machine.ts'
import { uncaught } from '../../run/reports.ts'
import { printEvent, recordData } from '../verifiable-consumer/events.ts'
import { countAckTypes, parseAckPattern } from './ack-pattern.ts'
import type { VerifiableShareConsumerOption } from './declaration.ts'
import { verifiableShareConsumerDeclaration as declaration } from './declaration.ts'

export const tool = defineTool(declaration, {
  parser: argparse4j({ helpCode: 1, helpsIfEmpty: true }),
  run,
  failure: uncaught,
  endsWithReader: true,
})

const logger = 'org.apache.kafka.tools.VerifiableShareConsumer'

const modes = ['auto', 'sync', 'async'] as const
type Mode = (typeof modes)[number]

// A signal interrupts the poll, so it can be long.
const pollMs = 60_000

async function run(invocation: LazyInvocation<VerifiableShareConsumerOption>): Promise<number> {
  const { options, machine } = invocation
  const { server } = (await invocation.resolve()).target
  if (server.kind === 'none') throw serverMissing(declaration, null)
  const mode = modeOf(options.text('acknowledgement-mode') ?? 'auto')
  const pattern = parseAckPattern(options.text('ack-pattern') ?? '', { isAuto: mode === 'auto' })
  const file = options.text('command-config')
  const properties = new Map(file === undefined ? [] : readArgumentFile(file, declaration))
  const group = options.text('group-id')!
  properties.set('group.id', group)
  if (pattern.length > 0) properties.set('share.acknowledgement.mode', 'explicit')
  if (!properties.has('client.id')) properties.set('client.id', `consumer-${group}-1`)
  const at = { tool: declaration.name, server, options, machine }
  const consumer = await openShareConsumer(at, properties, options.text('topic')!)
  return new Run(consumer, { options, machine, mode, pattern }).play()
}

function modeOf(text: string): Mode {
  const mode = modes.find((each) => each === text.toLowerCase())
  if (mode !== undefined) return mode
  throw illegalArgument(
    `No enum constant ${logger}.AcknowledgementMode.${text.toUpperCase()}`,
    `--acknowledgement-mode takes auto, sync or async, not "${text}"`,
  )
}

type Parts = {
  options: Options<VerifiableShareConsumerOption>
  machine: Machine
  mode: Mode
  pattern: readonly AcknowledgeType[]
}

/** A delivered record, and its position in the pattern. */
type Delivery = { readonly offset: bigint; readonly index: number; readonly event: object | null }

/** Reads and acknowledges records, and prints each event as JSON. */
class Run {
  readonly #consumer: ShareConsumer
  readonly #parts: Parts
  /** The records that come again with the next poll. */
  readonly #renewed = new WeakMap<ShareRun, Delivery[]>()
  #acknowledged = 0
  /** Set when the tool is to end. */
  #code: number | null = null

  constructor(consumer: ShareConsumer, parts: Parts) {
    this.#consumer = consumer
    this.#parts = parts
  }

  async play(): Promise<number> {
    const consumer = this.#consumer
    const { machine } = this.#parts
    machine.onSignal((signal) => this.#end(exitCodeOf[signal]))
    machine.stdout.onReaderGone(() => this.#end(0))
    consumer.onAcknowledged = (results) => {
      for (const result of results) this.#reportAcknowledged(result)
    }
    this.#print({ name: 'startup_complete' })
    try {
      await this.#setResetStrategy()
      await this.#consume()
    } catch (error) {
      if (!(error instanceof KafkaError || isException(error))) throw error
      this.#logEnd(error)
    }
    await consumer.close()
    consumer.cluster.close()
    this.#print({ name: 'shutdown_complete' })
    return this.#code ?? 0
  }

  #end(code: number): void {
    this.#code ??= code
    this.#consumer.wakeup()
  }

  async #setResetStrategy(): Promise<void> {
    const value = this.#parts.options.text('offset-reset-strategy')?.toLowerCase() ?? ''
    if (value === '') return
    if (value !== 'earliest' && value !== 'latest') {
      throw illegalArgument(
        `Unknown auto offset reset strategy: ${value}`,
        `--offset-reset-strategy takes earliest or latest, not "${value}"`,
      )
    }
    const { cluster, settings } = this.#consumer
    const group = { type: 'group', name: settings.groupId } as const
    const change = { operation: 'set', name: 'share.auto.offset.reset', value } as const
    orThrow((await incrementalAlterConfigs(cluster, new Map([[group, [change]]]))).get(group)!)
    this.#print({ name: 'offset_reset_strategy_set', offsetResetStrategy: value })
  }

  async #consume(): Promise<void> {
    const consumer = this.#consumer
    const { options, machine, mode } = this.#parts
    const user = { tool: declaration.name, cluster: consumer.cluster, machine }
    const create = consumer.settings.allowAutoCreateTopics
    await ensureTopic(options.text('topic')!, user, { create })
    if (options.integer('max-messages') === 0) return
    while (this.#code === null) {
      const runs = await consumer.poll(pollMs)
      if (this.#code !== null) return
      const taken = runs.map((run) => ({ run, deliveries: this.#take(run) }))
      const partitions = taken.flatMap(({ run: { topic, partition }, deliveries }) => {
        const offsets = deliveries.map(({ offset }) => Number(offset))
        return offsets.length === 0 ? [] : { topic, partition, count: offsets.length, offsets }
      })
      if (partitions.length === 0) continue
      const count = partitions.reduce((sum, each) => sum + each.count, 0)
      this.#print({ name: 'records_consumed', count, partitions })
      // Records that nobody has read about are released.
      if (this.#code !== null) return
      for (const { run, deliveries } of taken) this.#acknowledge(run, deliveries)
      if (mode === 'sync') await consumer.commit()
      else if (mode === 'async') void consumer.commit()
    }
  }

  #take(run: ShareRun): Delivery[] {
    const { options, pattern } = this.#parts
    const deliveries = this.#renewed.get(run) ?? []
    while (run.next()) {
      const offset = run.offset()
      const index = Number(offset % BigInt(pattern.length || 1))
      deliveries.push({ offset, index, event: options.has('verbose') ? recordData(run) : null })
    }
    for (const { event } of deliveries) if (event !== null) this.#print(event)
    return deliveries
  }

  #acknowledge(run: ShareRun, deliveries: readonly Delivery[]): void {
    const { pattern } = this.#parts
    if (pattern.length === 0) return run.acknowledgeAll('accept')
    for (const { offset, index } of deliveries) run.acknowledge(pattern[index]!, offset)
    const renewed = deliveries.filter(({ index }) => pattern[index] === 'renew')
    this.#renewed.set(
      run,
      renewed.map((delivery) => ({ ...delivery, index: (delivery.index + 1) % pattern.length })),
    )
  }

  #reportAcknowledged({ topic, partition, batches, error }: Acknowledged): void {
    const offsets = batches.flatMap(({ firstOffset, lastOffset }) =>
      Array.from(
        { length: Number(lastOffset - firstOffset) + 1 },
        (_, i) => Number(firstOffset) + i,
      ),
    )
    const count = offsets.length
    this.#print({
      name: 'offsets_acknowledged',
      count,
      partitions: [{ topic, partition, count, offsets }],
      success: error === null,
      ...(error !== null && { error: textOf(error) }),
      ...(error === null &&
        this.#parts.pattern.length > 0 && { ackTypeCounts: countAckTypes({ batches }) }),
    })
    if (error === null) this.#acknowledged += count
    const max = this.#parts.options.integer('max-messages') ?? -1
    if (max >= 0 && this.#acknowledged >= max) this.#end(0)
  }

  #logEnd(error: unknown): void {
    const { machine } = this.#parts
    const text = 'Error during processing, terminating share consumer process: '
    machine.stderr.write(
      !isKafkaScript(machine)
        ? `${declaration.name}: ${describeError(error)}\n`
        : logEvent(machine.clock, 'ERROR', text, { logger, error }),
    )
    this.#code ??= failureCode(this.#parts)
  }

  #print(event: object): void {
    try {
      printEvent(event, this.#parts.machine)
    } catch (error) {
      if (!isClosedPipe(error)) throw error
      this.#end(0)
    }
  }
}
