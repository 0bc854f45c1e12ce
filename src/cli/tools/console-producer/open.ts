/** The first step of a producer: opens the client and the input, and changes nothing. */

import type { Producer } from '../../../client/producer.ts'
import { KeySeparator } from '../../../record-input/key-separator.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import { ensureNoTransactions, openProducer } from '../../connect/producer.ts'
import { userOf } from '../../connect/write-refusal.ts'
import { shows } from '../../output/display.ts'
import { type Invocation, suggest } from '../../run/invocation.ts'
import { Doubts } from './doubts.ts'
import { Failures } from './failures.ts'
import { listGivenValues } from './given-values.ts'
import { warnOfIdleOptions } from './idle-options.ts'
import { InputReader, type OpenInput } from './input.ts'
import { prepareLineReader } from './line-reader.ts'
import { OwnJsonWarning } from './own-json.ts'
import { type ProducePlan, wrappingOptions } from './plan.ts'
import { limitRecordInput, producerProperties, setsRetries, sizedBy } from './settings.ts'
import { createSource, type Source, type SourceOptions } from './source.ts'
import { Summary } from './summary.ts'
import { readTopicRules, type TopicRules } from './topic-rules.ts'

export interface Job extends SourceOptions {
  readonly producer: Producer
  readonly failures: Failures
  readonly doubts: Doubts
  readonly reader: InputReader
  readonly opened: OpenInput
  readonly source: Source
  /** Registers new schemas, and returns the source with their IDs. */
  readonly register?: (() => Promise<Source>) | undefined
  readonly recordBytesMax: number
  readonly readRules: () => Promise<TopicRules>
}

/** Reports errors in the order of Kafka's tool: those of the reader, then those of the client. */
export async function open(plan: ProducePlan, invocation: Invocation): Promise<Job> {
  const { tool, options, machine, presentation } = invocation
  const { server } = invocation.target
  const { topic, input: request } = plan
  const readProperties = once(() => producerProperties(options, server))
  const findBytesMax = () => limitRecordInput(readProperties(), request)
  const given = request.origin === 'stream' ? null : listGivenValues(invocation, findBytesMax)
  const lineReader = await prepareLineReader(invocation)
  const separator = request.key.kind === 'separator' ? new KeySeparator(request.key.text) : null
  const reader = await InputReader.create(plan, invocation)
  const { producer, configs } = await openProducer(
    { tool, server, options, machine },
    readProperties(),
    {
      onFailure: (failure) => failures.take(failure),
      onDelivered: (delivery) => failures.noteDelivery(delivery),
    },
    { sized: sizedBy(options), hasDefaultRetries: !setsRetries(options, server) },
  )
  ensureNoTransactions(configs)
  const { cluster } = producer
  await lineReader.ensurePaired?.(cluster)
  await confirmNewNames('topic', [topic], { cluster, machine })
  if (lineReader.ensurePaired === undefined) warnOfIdleOptions(plan, readProperties(), presentation)
  explainTyping(plan, invocation)

  const recordBytesMax = findBytesMax()
  const opened = await reader.open(given, recordBytesMax)
  const { reading } = opened
  const doubts = new Doubts(invocation)
  await raiseDoubts(opened, { plan, separator, doubts })
  const mayBeOwnJson = reading.format === 'records' && reading.reason === 'content'
  const ownJson = mayBeOwnJson ? new OwnJsonWarning(topic, presentation.warn) : null
  const summary = new Summary(plan, reading, doubts)
  const steps = { plan, invocation, lineReader, separator, ownJson, summary, onDoubt: doubts.raise }
  const { source, register } = request.hasSchema
    ? await (await import('./schema-source.ts')).encodeSource(
        opened,
        steps,
        cluster,
        recordBytesMax,
      )
    : { source: await createSource(opened, steps), register: undefined }

  const countsLines =
    ['lines', 'text', 'json lines'].includes(reading.format) &&
    !wrappingOptions.some((name) => options.has(name))
  const failures = new Failures(
    machine,
    {
      isKafkaScript: presentation.isKafkaScript,
      clientId: configs.get('client.id'),
      user: userOf(configs),
      unit: countsLines ? 'line' : 'record',
      suggest: (words) => suggest(words, invocation),
    },
    { isQuiet: plan.isSync },
  )
  const readRules = once(() => readTopicRules(cluster, topic))
  const client = { producer, failures, readRules, recordBytesMax }
  return { ...steps, ...client, doubts, reader, opened, source, register }
}

function explainTyping({ isTyped, input }: ProducePlan, invocation: Invocation): void {
  const { behaviour, machine } = invocation
  if (!behaviour.isOwnCommand || !isTyped || !shows('remarks', machine)) return
  const unit = input.format === 'file' ? 'the whole input is one record' : 'each line is a record'
  const notation = input.format === 'jsonl' ? ' as JSON' : ''
  machine.stderr.write(`${unit}${notation}; press Ctrl-D to finish\n`)
}

/** The doubts that are known before the input is cut. */
async function raiseDoubts(
  { reading, values = [] }: OpenInput,
  { plan, separator, doubts }: Pick<Job, 'plan' | 'separator' | 'doubts'>,
): Promise<void> {
  if (reading.doubt !== undefined) doubts.raise(reading.doubt)
  if (reading.format !== 'whole' || plan.input.format === 'file') return
  const { doubtWholeFile } = await import('../../../record-input/whole-file.ts')
  const isImplied = plan.input.origin === 'stream'
  const hasKey = reading.key.kind === 'fixed'
  for (const { bytes, path } of values) {
    const doubt = doubtWholeFile(bytes!, { path, isImplied, hasKey, separator })
    if (doubt !== null) doubts.raise(doubt)
  }
}

function once<T>(compute: () => T): () => T {
  let value: T | undefined
  return () => (value ??= compute())
}
