import type { Producer } from '../../../client/producer.ts'
import { isException } from '../../../compat/exceptions.ts'
import type { Input } from '../../../host/stdio.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { JsonParts } from '../../../record-input/json-parts.ts'
import type { LateParts, Parts } from '../../../record-input/parts.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import { ensureNoTransactions, openProducer } from '../../connect/producer.ts'
import { userOf } from '../../connect/write-refusal.ts'
import { Progress } from '../../output/progress.ts'
import { type Invocation, suggest } from '../../run/invocation.ts'
import { applies } from '../../run/terminal-rules.ts'
import { Failures } from './failures.ts'
import type { FeedOptions } from './feed.ts'
import { InputReader, rejectCutOff, rejectInput, type Source, sourceFromRecords } from './input.ts'
import { Interrupted } from './interruptible-input.ts'
import { isEmptyTopic, KeyLayoutWarning } from './key-layout.ts'
import { prepareLineReader } from './line-reader.ts'
import { LookAhead } from './look-ahead.ts'
import { OwnJsonWarning } from './own-json.ts'
import type { ProducePlan } from './plan.ts'
import { checkHead, planPartitions, type Rules } from './preflight.ts'
import { listGivenRecords } from './record-options.ts'
import { RetentionWarning } from './retention.ts'
import { limitRecordInput, producerProperties, sizedBy } from './settings.ts'
import { readTopicRules, type TopicRules } from './topic-rules.ts'

export interface Prepared {
  /** Registers new schemas and creates the topic if necessary, and returns what to send. */
  begin(): Promise<FeedOptions>
  /** Warns if the options don't fit the lines that have been read. */
  review(): void
}

export async function prepare(plan: ProducePlan, invocation: Invocation): Promise<Prepared> {
  const opened = await open(plan, invocation)
  const checked = await check(plan, invocation, opened)
  const review = () => opened.reader?.review()
  review()
  return {
    review,
    async begin() {
      const source = (await opened.register?.()) ?? checked.source
      await checked.createTopic?.()
      return describeFeed(plan, invocation, { ...opened, ...checked, source })
    },
  }
}

interface Opened {
  readonly producer: Producer
  readonly failures: Failures
  /** Null if the records are on the command line. */
  readonly reader: InputReader | null
  readonly source: Source
  /** Registers new schemas, and returns the source with their IDs. */
  readonly register: (() => Promise<Source>) | undefined
  readonly makeParts: () => Parts | LateParts
  readonly ownJson: OwnJsonWarning | null
  readonly recordBytesMax: number
  readonly isTyped: boolean
  readonly readRules: () => Promise<TopicRules>
}

/** Reports errors in the order of Kafka's tool: those of the reader, then those of the client. */
async function open(plan: ProducePlan, invocation: Invocation): Promise<Opened> {
  const { tool, options, machine, behaviour, presentation, target } = invocation
  const { server } = target
  const { topic, format, hasSchema, isSync } = plan
  const { stdin, clock } = machine
  const { warn, isKafkaScript } = presentation
  const readProperties = once(() => producerProperties(options, server))
  const findBytesMax = () => limitRecordInput(readProperties(), { hasSchema })
  const given = listGivenRecords(invocation, findBytesMax)
  const isTyped = given === null && applies('readTypedLines', machine)
  const isHasty = isTyped || isSync
  const lineReader = await prepareLineReader(invocation)
  const reading = { format, stdin, clock, isHasty, warn, isKafkaScript }
  const reader = given === null ? await InputReader.create(options, reading) : null
  const { producer, configs } = await openProducer(
    { tool, server, options, machine },
    readProperties(),
    {
      onFailure: (failure) => failures.take(failure),
      onDelivered: (delivery) => failures.noteDelivery(delivery),
    },
    { sized: sizedBy(options) },
  )
  ensureNoTransactions(configs)
  const { cluster } = producer
  await lineReader.ensurePaired?.(cluster)
  await confirmNewNames('topic', [topic], { cluster, machine })
  if (behaviour.isOwnCommand && isTyped && presentation.isWatched) {
    const unit = format === 'file' ? 'the whole input is one record' : 'each line is a record'
    machine.stderr.write(`${unit}${format === 'jsonl' ? ' as JSON' : ''}; press Ctrl-D to finish\n`)
  }
  const recordBytesMax = findBytesMax()
  const plain = (await reader?.open(recordBytesMax)) ?? sourceFromRecords(given!)
  const sending = { cluster, isSingle: given !== null, isHasty, recordBytesMax }
  const { draft: source, register } = hasSchema
    ? await (await import('./schema-source.ts')).encodeSource(plain, invocation, sending)
    : { draft: plain, register: undefined }
  const ownJson = source.mayBeOwnJson ? new OwnJsonWarning(topic, warn) : null
  const makeJsonParts = () => ownJson?.watch(new JsonParts()) ?? new JsonParts()
  const failures = new Failures(
    machine,
    {
      isKafkaScript,
      clientId: configs.get('client.id'),
      user: userOf(configs),
      unit: source.isJson ? 'record' : 'line',
      suggest: (words) => suggest(words, invocation),
    },
    { isQuiet: isSync },
  )
  return {
    producer,
    failures,
    reader,
    source,
    register,
    makeParts: source.isJson ? makeJsonParts : lineReader.makeParts,
    ownJson,
    recordBytesMax,
    isTyped,
    readRules: once(() => readTopicRules(cluster, topic)),
  }
}

function once<T>(compute: () => T): () => T {
  let value: T | undefined
  return () => (value ??= compute())
}

interface Checked {
  /** It starts over, whatever the checks have read. */
  readonly source: Source
  readonly isStrict: boolean
  readonly isEmpty: boolean
  readonly createTopic: (() => Promise<void>) | undefined
}

async function check(plan: ProducePlan, invocation: Invocation, opened: Opened): Promise<Checked> {
  const { topic, partition } = plan
  const { cluster } = opened.producer
  const isStrict = plan.checksLines || opened.source.isJson
  const { source, highestPartition } =
    isStrict && !opened.isTyped
      ? await checkSource(plan, invocation, opened)
      : { source: opened.source, highestPartition: -1 }
  const createTopic = await planPartitions({
    cluster,
    topic,
    warn: invocation.presentation.warn,
    suggest: (words) => suggest(words, invocation),
    partition: partition ?? highestPartition,
    isOption: partition !== undefined,
    mayCreate: plan.mayCreatePartitions,
  })
  const isEmpty =
    partition === undefined && highestPartition >= 0 && (await isEmptyTopic(cluster, topic))
  return { source, isStrict, isEmpty, createTopic }
}

/** Parses as much of the input as can be held back. */
async function checkSource(
  { format, isSync }: ProducePlan,
  invocation: Invocation,
  { source, makeParts, producer, readRules }: Opened,
): Promise<{ source: Source; highestPartition: number }> {
  const { clock } = invocation.machine
  const parts = makeParts()
  if ('isLate' in parts) return { source, highestPartition: -1 }
  let { input, head } = source
  if (head === undefined) {
    const ahead = new LookAhead(input, clock)
    head = await ahead.hold({ isHasty: isSync })
    input = ahead
  }
  const { cause } = head
  if (cause !== undefined && !(cause instanceof Interrupted)) throw rejectCutOff(cause)
  const restarted = { input, makeCutter: source.makeCutter, isJson: source.isJson }
  // An empty input needs no broker.
  if (head.chunks.length === 0) return { source: restarted, highestPartition: -1 }
  const rules: Rules = {
    limits: producer.settings,
    topic: await readRules(),
    now: clock.now(),
    suggest: (words) => suggest(words, invocation),
  }
  // If the whole input is known, a record that is too large is reported with its size.
  const cutter = source.makeCutter(head.isComplete ? undefined : rules.limits.maxRequestSize)
  try {
    return { source: restarted, highestPartition: checkHead(head, cutter, parts, rules) }
  } catch (error) {
    throw isException(error) ? rejectInput(error, { isDetected: format === 'auto' }) : error
  }
}

function describeFeed(
  plan: ProducePlan,
  invocation: Invocation,
  ready: Opened & Checked,
): FeedOptions {
  const { topic, partition, isSync } = plan
  const { producer, failures, source, reader, ownJson, isTyped, isEmpty } = ready
  const { warn, isKafkaScript, isWatched } = invocation.presentation
  const readRetentionMs = () =>
    ready.readRules().then(({ retentionMs }) => retentionMs, ignoreKafkaError)
  const showsProgress = isWatched && !isTyped && reader !== null
  const progress = showsProgress ? createProgress(invocation, source.input) : null
  if (reader !== null) reader.onUtf16 = () => progress?.forgetTotal()
  return {
    producer,
    topic,
    partition,
    isSync,
    isTyped,
    input: source.input,
    cutter: source.makeCutter(ready.isStrict ? ready.recordBytesMax : undefined),
    parts: ready.makeParts(),
    failures,
    progress,
    retention: source.isJson
      ? new RetentionWarning({ topic, readRetentionMs, ownJson, invocation })
      : null,
    keyLayout:
      partition === undefined && !isKafkaScript
        ? new KeyLayoutWarning({ topic, isEmpty, warn })
        : null,
    invocation,
  }
}

/** The producer reports a lost broker itself, so a warning does without the topic's limit. */
function ignoreKafkaError(error: unknown): number {
  if (error instanceof KafkaError) return Number.POSITIVE_INFINITY
  throw error
}

function createProgress({ machine }: Invocation, { sizeBytes: bytes = 0 }: Input): Progress {
  return new Progress(machine, bytes > 0 ? { bytes } : null)
}
