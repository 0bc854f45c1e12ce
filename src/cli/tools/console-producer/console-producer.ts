import {
  exceptionOf,
  illegalArgument,
  isException,
  noSuchClass,
} from '../../../compat/exceptions.ts'
import { escapeHints, settingFaults } from '../../../compat/setting-faults.ts'
import { refused } from '../../../compat/tool-error.ts'
import type { Input } from '../../../host/stdio.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { JsonParts } from '../../../record-input/json-parts.ts'
import { LineParts } from '../../../record-input/line-parts.ts'
import type { LateParts, Parts } from '../../../record-input/parts.ts'
import { readerSettingNames, readerSettings } from '../../../record-input/reader.ts'
import type { SchemaType } from '../../../schemas/format.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import { ensureNoTransactions, openProducer } from '../../connect/producer.ts'
import { recordsOptions } from '../../connect/records-options.ts'
import { typeOfClass } from '../../connect/schema-classes.ts'
import { clusterOptionsOf, findServer } from '../../connect/server.ts'
import { userOf } from '../../connect/write-refusal.ts'
import { ensureAddresses } from '../../options/checks.ts'
import type { ToolDeclaration } from '../../options/declare.ts'
import type { Options } from '../../options/options.ts'
import { parse } from '../../options/parse.ts'
import { recordForm } from '../../options/record-form.ts'
import { printsVersion } from '../../options/version.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { Progress } from '../../output/progress.ts'
import {
  commandName,
  exitCodeOf,
  isForPerson,
  type Machine,
  type Signal,
} from '../../run/machine.ts'
import { terse, withHelp } from '../../run/reports.ts'
import type { Tool } from '../../run/tool.ts'
import { consoleProducerDeclaration, lineReader } from './declaration.ts'
import { Failures } from './failures.ts'
import { Feed } from './feed.ts'
import { InputReader, rejectInput, type Source, sourceFromRecords } from './input.ts'
import { isEmptyTopic, KeyLayoutWarning } from './key-layout.ts'
import { LookAhead } from './look-ahead.ts'
import { OwnJsonWarning } from './own-json.ts'
import { checkHead, planPartitions, type Rules } from './preflight.ts'
import {
  listGivenRecords,
  parsePartition,
  readerOptions,
  wrappingOptions,
} from './record-options.ts'
import { RetentionWarning } from './retention.ts'
import {
  ensureSensible,
  limitRecordInput,
  producerProperties,
  readerProperties,
  sizedBy,
} from './settings.ts'
import { readTopicRules, type TopicRules } from './topic-rules.ts'

export const tool = producerWith(consoleProducerDeclaration)

/** The console producer with another name and other defaults. */
export function producerWith(declaration: ToolDeclaration): Tool {
  return { declaration, run: (machine) => run(declaration, machine), failure }
}

async function run(declaration: ToolDeclaration, machine: Machine): Promise<number> {
  const options = parse(machine.argv, declaration.options, withHelp)
  if (printsVersion(options, declaration, machine)) return 0
  return produce(declaration.name, options, machine)
}

/**
 * Errors of the option parser are reported without the exception's class. Other errors are printed
 * as Java prints an exception.
 */
function failure(error: unknown): unknown {
  return exceptionOf(error).startsWith('joptsimple.') ? terse(error) : error
}

async function produce(tool: string, options: Options, machine: Machine): Promise<number> {
  ensureSensible(options, (text) => machine.stdout.write(text))
  const server = await findServer(options, machine)
  if (server.kind === 'none') ensureAddresses('')
  if (server.kind === 'given') ensureAddresses(server.text)
  const { stderr } = machine
  const isKafkas = server.kind === 'given' && !isForPerson(machine)
  const topic = options.text('topic')!
  const warn = (message: string, ...hints: string[]) =>
    warnAboutData(machine, commandName(tool, machine), message, ...hints)
  const hasSchema = options.has('schema') || options.has('key-schema')
  // Read on first use, because Kafka's tool reports errors in the reader's options first.
  let properties: Map<string, string> | undefined
  const readProducerProperties = () => (properties ??= producerProperties(options, server))
  const findBytesMax = () => limitRecordInput(readProducerProperties(), { hasSchema })
  const given = listGivenRecords(options, machine, findBytesMax)
  const format = recordForm(options, 'input', readerOptions)
  const partition = parsePartition(options)
  const makeLineParts = await prepareLineReader(options, machine)
  const onUtf16 = () => progress?.forgetTotal()
  const reader = given
    ? null
    : new InputReader(options, { format, machine, warn, isKafkas, onUtf16 })
  checkSchemaOptions(options, { isPlain: given === null && format === 'plain' })
  let progress: Progress | null = null
  const { producer, configs } = await openProducer(
    { tool, server, options, machine },
    readProducerProperties(),
    { onFailure: (failure) => failures.take(failure) },
    { sized: sizedBy(options) },
  )
  ensureNoTransactions(configs)
  const { cluster } = producer
  await confirmNewNames('topic', [topic], { cluster, machine })
  const stdin = given === null ? machine.stdin : { ...machine.stdin, isTerminal: false }
  if (machine.verb !== undefined && stdin.isTerminal && stderr.isTerminal) {
    const unit = format === 'file' ? 'the whole input is one record' : 'each line is a record'
    stderr.write(`${unit}${format === 'jsonl' ? ' as JSON' : ''}; press Ctrl-D to finish\n`)
  }
  const opened = (await reader?.open(findBytesMax())) ?? sourceFromRecords(given!)
  const encoding = hasSchema
    ? await (await import('./schema-source.ts')).encodeSource(opened, options, {
        isSingle: given !== null,
        recordBytesMax: findBytesMax(),
        machine,
      })
    : null
  let source = encoding?.draft ?? opened
  const { isJson } = source
  const ownJson = source.mayBeOwnJson ? new OwnJsonWarning(topic, warn) : null
  const makeJsonParts = () => ownJson?.watch(new JsonParts()) ?? new JsonParts()
  const makeParts = isJson ? makeJsonParts : makeLineParts
  let topicRules: Promise<TopicRules> | undefined
  const readRules = () => (topicRules ??= readTopicRules(cluster, topic))
  let highestPartition = -1
  // Kafka's tool sends the lines before a faulty one, and typed lines can't wait.
  const isStrict = isForPerson(machine) && (isJson || machine.verb !== undefined)
  if (isStrict && !stdin.isTerminal) {
    const prepareRules = async (): Promise<Rules> => ({
      limits: producer.settings,
      topic: await readRules(),
      now: machine.clock.now(),
      clusterOptions: clusterOptionsOf(options),
    })
    ;({ source, highestPartition } = await checkSource(source, makeParts(), {
      options,
      machine,
      prepareRules,
    }))
  }
  const createTopic = await planPartitions({
    cluster,
    topic,
    warn,
    partition: partition ?? highestPartition,
    isOption: partition !== undefined,
    mayCreate: server.kind === 'local',
  })
  const isEmpty =
    partition === undefined && highestPartition >= 0 && (await isEmptyTopic(cluster, topic))
  reader?.review()
  // Nothing has been changed so far.
  if (encoding?.register !== undefined) source = await encoding.register()
  await createTopic?.()
  const { input } = source
  const failures = new Failures(
    machine,
    {
      isKafkas,
      clientId: configs.get('client.id'),
      user: userOf(configs),
      unit: isJson ? 'record' : 'line',
    },
    { isQuiet: options.has('sync') },
  )
  const isWatched = stderr.isTerminal && !stdin.isTerminal && given === null
  progress = isWatched ? progressOf(machine, input) : null
  const feed = new Feed({
    producer,
    topic,
    input,
    cutter: source.makeCutter(isStrict ? findBytesMax() : undefined),
    parts: makeParts(),
    partition,
    failures,
    isSync: options.has('sync'),
    progress,
    tellsHowFar: isJson || !isKafkas,
    retention: isJson
      ? new RetentionWarning({
          tool: consoleProducerDeclaration.name,
          readRetentionMs: () =>
            readRules().then(({ retentionMs }) => retentionMs, ignoreKafkaError),
          ownJson,
          clusterOptions: clusterOptionsOf(options),
          topic,
          machine,
        })
      : null,
    // A script that runs Kafka's tool against a named cluster gets the partitions that it asks for.
    keyLayout:
      partition === undefined && !isKafkas ? new KeyLayoutWarning({ topic, isEmpty, warn }) : null,
    tool,
    machine: { ...machine, stdin },
  })
  const signal = await feed.run().finally(() => failures.tellRest())
  reader?.review()
  return signal === null ? failures.exitCode : exitCodeOf[signal satisfies Signal]
}

/** Parses as much of the input as can be held back. The returned source starts over. */
async function checkSource(
  source: Source,
  parts: Parts | LateParts,
  {
    options,
    machine,
    prepareRules,
  }: { options: Options; machine: Machine; prepareRules: () => Promise<Rules> },
): Promise<{ source: Source; highestPartition: number }> {
  if ('isLate' in parts) return { source, highestPartition: -1 }
  let { input, head } = source
  if (head === undefined) {
    const ahead = new LookAhead(input, machine.clock)
    head = await ahead.hold({ isHasty: options.has('sync') })
    input = ahead
  }
  const restarted = { input, makeCutter: source.makeCutter, isJson: source.isJson }
  // An empty input needs no broker.
  if (head.chunks.length === 0) return { source: restarted, highestPartition: -1 }
  const rules = await prepareRules()
  // If the whole input is known, a record that is too large is reported with its size.
  const cutter = source.makeCutter(head.isComplete ? undefined : rules.limits.maxRequestSize)
  try {
    return { source: restarted, highestPartition: checkHead(head, cutter, parts, rules) }
  } catch (error) {
    const isDetected = options.text('input') === 'auto'
    throw isException(error) ? rejectInput(error.message, { isDetected }) : error
  }
}

/** The producer reports a lost broker itself, so a warning does without the topic's limit. */
function ignoreKafkaError(error: unknown): number {
  if (error instanceof KafkaError) return Number.POSITIVE_INFINITY
  throw error
}

function checkSchemaOptions(options: Options, { isPlain }: { isPlain: boolean }): void {
  if (options.has('message') && !options.has('schema')) throw refused('--message requires --schema')
  if (options.has('key-message') && !options.has('key-schema')) {
    throw refused('--key-message requires --key-schema')
  }
  const option = ['schema', 'key-schema'].find((name) => options.has(name))
  if (option === undefined) {
    const needsSchema = typeOfClass(options.text('line-reader')!, 'Reader') === undefined
    if (options.has('registry') && needsSchema) throw refused('--registry requires --schema')
  } else if (isPlain && !wrappingOptions.some((name) => options.has(name))) {
    throw refused(`--${option} requires JSON records: use --input jsonl`)
  }
}

function progressOf(machine: Machine, input: Input): Progress {
  const bytes = input.sizeBytes ?? 0
  return new Progress(machine, bytes > 0 ? { bytes } : null)
}

/** Checks the options of Kafka's line reader, and returns a function that creates it. */
async function prepareLineReader(
  options: Options,
  machine: Machine,
): Promise<() => Parts | LateParts> {
  const name = options.text('line-reader')!
  const type = typeOfClass(name, 'Reader')
  const isSingle = ['value', 'no-value', 'file'].some((option) => options.has(option))
  const own = wrappingOptions.find((option) => options.has(option))
  const kafkas = readerOptions.find((option) => options.has(option))
  if (own !== undefined && kafkas !== undefined)
    throw refused(`--${own} can't be used with --${kafkas}`)
  if (type !== undefined && !isSingle && (options.text('input') ?? 'plain') === 'plain') {
    if (own !== undefined)
      throw refused(
        `--${own} can't be used with this tool's reader; set parse.key or parse.headers`,
      )
    const parts = await schemaPartsOf(type, options, machine)
    return () => parts
  }
  if (name !== lineReader && type === undefined) {
    if (!/^java\.(lang|util)\./.test(name)) {
      throw noSuchClass(name, 'line reader')
    }
    throw illegalArgument(
      'The reader must implement org.apache.kafka.tools.api.RecordReader interface',
    )
  }
  const properties = readerProperties(options)
  if (isForPerson(machine)) ensureMeant(properties, machine)
  const settings = readerSettings(properties)
  return () => new LineParts(settings)
}

async function schemaPartsOf(
  type: SchemaType,
  options: Options,
  machine: Machine,
): Promise<LateParts> {
  const [{ schemaParts }, { registryOf }] = await Promise.all([
    import('./reader/schema-parts.ts'),
    import('../../connect/confluent-tools.ts'),
  ])
  const properties = readerProperties(options)
  if (isForPerson(machine)) tellEscapes(properties, machine)
  const registry = await registryOf({ ...recordsOptions(options), properties }, machine)
  return schemaParts({ type, topic: options.text('topic')!, properties, registry, machine })
}

/**
 * Throws for a misspelt setting, so that the user can correct it before records are written
 * wrongly.
 */
function ensureMeant(properties: ReadonlyMap<string, string>, machine: Machine): void {
  const [fault] = settingFaults(properties, readerSettingNames)
  if (fault !== undefined) throw refused(fault)
  tellEscapes(properties, machine)
}

function tellEscapes(properties: ReadonlyMap<string, string>, { stderr }: Machine): void {
  // headers.separator is missing here, because it is a regular expression, in which \t is a tab.
  const literal = ['key.separator', 'headers.delimiter', 'headers.key.separator']
  for (const hint of escapeHints(properties, literal)) stderr.write(`${hint}\n`)
}
