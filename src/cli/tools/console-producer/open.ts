/** The first step of a producer: opens the client and the input, and changes nothing. */

import type { Producer } from '../../../client/producer.ts'
import type { Doubt } from '../../../record-input/doubt.ts'
import { createParser } from '../../../record-input/parser.ts'
import { isValuePerLine, type Reading } from '../../../record-input/reading.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import { ensureNoTransactions, openProducer } from '../../connect/producer.ts'
import { userOf } from '../../connect/write-refusal.ts'
import { shows } from '../../output/display.ts'
import type { Progress } from '../../output/progress.ts'
import { isKafkaScript, isOwnCommand } from '../../run/audience.ts'
import { type Invocation, suggest } from '../../run/invocation.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import { Doubts } from './doubts.ts'
import { Failures } from './failures.ts'
import { FirstWait } from './first-wait.ts'
import { checkArgumentText, listGivenValues } from './given-values.ts'
import { warnOfBursts, warnOfIdleOptions } from './idle-options.ts'
import { InputReader, type OpenInput } from './input.ts'
import { WriteLedger } from './ledger.ts'
import { prepareLineReader } from './line-reader.ts'
import { type ProducePlan, wrappingOptions } from './plan.ts'
import type { Draft } from './schema-source.ts'
import { limitRecordInput, producerProperties, setsRetries, sizedBy } from './settings.ts'
import type { Source } from './source.ts'
import { readTopicRules, type TopicRules } from './topic-rules.ts'

export interface Job {
  readonly plan: ProducePlan
  readonly invocation: Invocation<ConsoleProducerOption>
  readonly producer: Producer
  readonly wait: FirstWait
  readonly ledger: WriteLedger
  readonly failures: Failures
  /** A message erases the progress line first, once there is one. */
  readonly display: { progress: Progress | null }
  readonly doubts: Doubts
  readonly reading: Reading
  readonly source: Source
  readonly readAt: OpenInput['readAt']
  readonly draft: Draft | undefined
  /** Whether the records have schema IDs. */
  readonly hasSchema: boolean
  readonly recordBytesMax: number
  readonly readRules: () => Promise<TopicRules>
}

/** Reports errors in the order of Kafka's tool: those of the reader, then those of the client. */
export async function open(
  plan: ProducePlan,
  invocation: Invocation<ConsoleProducerOption>,
): Promise<Job> {
  const { tool, options, machine } = invocation
  const { server } = invocation.target
  const { topic, input: request } = plan
  const readProperties = once(() => producerProperties(options, server, machine))
  const findBytesMax = () => limitRecordInput(readProperties(), request)
  const given = request.origin === 'stream' ? null : listGivenValues(invocation, findBytesMax)
  checkArgumentText(invocation)
  const lineReader = await prepareLineReader(invocation)
  const doubts = new Doubts(invocation, plan)
  const reader = await InputReader.create({ plan, invocation, doubts })
  const ledger: WriteLedger = new WriteLedger(topic, () => producer.listUnconfirmed())
  const display: Job['display'] = { progress: null }
  const clearProgress = () => display.progress?.clear()
  const isFeed = plan.isFeed && !isKafkaScript(machine)
  const { producer, configs } = await openProducer(
    { tool, server, options, machine },
    readProperties(),
    {
      onFailure: (failure) => failures.take(failure),
      onDelivered: (delivery) => ledger.noteDelivery(delivery),
      onWarning() {
        ledger.hasWarned = true
        clearProgress()
      },
    },
    { sized: sizedBy(options), hasDefaultRetries: !setsRetries(options, server), isFeed },
  )
  ensureNoTransactions(configs)
  const wait = new FirstWait(producer, topic, invocation)
  await lineReader.ensurePaired?.(wait)
  await confirmNewNames('topic', [topic], { cluster: producer.cluster, machine }, async () =>
    (await wait.findTopic())?.partitions.length ? [] : wait.listTopicNames(),
  )
  if (lineReader.ensurePaired === undefined) warnOfIdleOptions(plan, readProperties(), invocation)
  warnOfBursts(plan, producer.settings, invocation)
  explainTyping(plan, invocation)
  if (plan.readsDash) doubts.raise(doubtDash(plan))

  const recordBytesMax = findBytesMax()
  const { reading, input, readAt } = await reader.open(given, recordBytesMax)
  const { lineParts } = lineReader
  const { raise: onDoubt, isFlowing } = doubts
  const setup = { reading, options: request, topic, onDoubt, isFlowing, lineParts }
  const hasSchema = request.hasSchema === true || lineReader.ensurePaired !== undefined
  const job = { plan, invocation, wait, recordBytesMax, hasSchema }
  const { parser, draft } = request.hasSchema
    ? await (await import('./schema-source.ts')).createSchemaParser(setup, job)
    : { parser: await createParser(setup), draft: undefined }
  const source = { ...parser, input }

  const countsLines = isValuePerLine(reading) && !wrappingOptions.some((name) => options.has(name))
  const failures = new Failures(
    machine,
    {
      clientId: configs.get('client.id'),
      user: userOf(configs),
      unit: countsLines ? 'line' : 'record',
      suggest: (words) => suggest(words, invocation),
    },
    { isQuiet: plan.isSync, isTyped: plan.isTyped, ledger, clearProgress },
  )
  const readRules = once(() => readTopicRules(wait))
  const accounts = { ledger, failures, display }
  return { ...job, ...accounts, producer, readRules, doubts, reading, source, readAt, draft }
}

function explainTyping(
  { isTyped, input }: ProducePlan,
  invocation: Invocation<ConsoleProducerOption>,
): void {
  const { machine } = invocation
  if (!isOwnCommand(machine) || !isTyped || !shows('remarks', machine)) return
  const unit = input.format === 'file' ? 'the whole input is one record' : 'each line is a record'
  const notation = input.format === 'jsonl' ? ' as JSON' : ''
  machine.stderr.write(`${unit}${notation}; press Ctrl-D to finish\n`)
}

/** A script that passes each of its values as an argument may not know that one is a dash. */
const doubtDash = ({ input }: ProducePlan): Doubt => ({
  ...(input.fixedKey === undefined ? { kind: 'no records', level: 'hint' } : { kind: 'dash' }),
  problem: `"-" reads standard input${input.fixedKey === undefined ? ', which is empty' : ''}`,
  advice:
    'To write a dash, end the command with "-- -". To read standard input, leave the dash out.',
})

function once<T>(compute: () => T): () => T {
  let value: T | undefined
  return () => (value ??= compute())
}
