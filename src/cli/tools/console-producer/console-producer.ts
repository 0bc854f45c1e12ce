import type { Producer } from '../../../client/producer.ts'
import {
  exceptionOf,
  illegalArgument,
  isException,
  noSuchClass,
} from '../../../compat/exceptions.ts'
import { escapeHints, settingFaults } from '../../../compat/setting-faults.ts'
import { refused } from '../../../compat/tool-error.ts'
import type { Input } from '../../../host/stdio.ts'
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
import { Progress } from '../../output/progress.ts'
import {
  commandName,
  exitCodeOf,
  hasTerminal,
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
import { LookAhead } from './look-ahead.ts'
import {
  checkHead,
  type Demands,
  ensureNewTopicFits,
  noDemands,
  planPartitions,
} from './preflight.ts'
import {
  listGivenRecords,
  parsePartition,
  readerOptions,
  wrappingOptions,
} from './record-options.ts'
import { RetentionWarning } from './retention.ts'
import { ensureSensible, producerProperties, readerProperties, sizedBy } from './settings.ts'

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
  const warn = (text: string) => stderr.write(`${commandName(tool, machine)}: ${text}\n`)
  const given = listGivenRecords(options, machine)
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
    producerProperties(options, server),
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
  const opened = (await reader?.open()) ?? sourceFromRecords(given!)
  const hasSchema = options.has('schema') || options.has('key-schema')
  const encoding = hasSchema
    ? await (await import('./schema-source.ts')).encodeSource(opened, options, {
        isSingle: given !== null,
        machine,
      })
    : null
  let source = encoding?.draft ?? opened
  const { isJson } = source
  const makeParts = isJson ? () => new JsonParts() : makeLineParts
  let demands = noDemands
  // Kafka's tool sends the lines before a faulty one, and typed lines can't wait.
  if (isForPerson(machine) && (isJson || machine.verb !== undefined) && !stdin.isTerminal) {
    ;({ source, demands } = await checkSource(source, makeParts(), {
      options,
      machine,
      producer,
    }))
  }
  // The topic's limit applies after compression.
  if (configs.get('compression.type') === 'none')
    await ensureNewTopicFits(cluster, topic, demands.largestBytes)
  const createTopic = await planPartitions({
    ...{ cluster, topic, warn },
    partition: partition ?? demands.highestPartition,
    isOption: partition !== undefined,
    mayCreate: server.kind === 'local',
  })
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
    cutter: source.makeCutter(),
    parts: makeParts(),
    partition,
    failures,
    isSync: options.has('sync'),
    progress,
    tellsHowFar: isJson || !isKafkas,
    retention: isJson && hasTerminal(machine) ? retentionOf(producer, options, machine) : null,
    tool,
    machine: { ...machine, stdin },
  })
  const signal = await feed.run().finally(() => failures.tellRest())
  return signal === null ? failures.exitCode : exitCodeOf[signal satisfies Signal]
}

/** Parses as much of the input as can be held back. The returned source starts over. */
async function checkSource(
  source: Source,
  parts: Parts | LateParts,
  { options, machine, producer }: { options: Options; machine: Machine; producer: Producer },
): Promise<{ source: Source; demands: Demands }> {
  if ('isLate' in parts) return { source, demands: noDemands }
  let { input, head } = source
  if (head === undefined) {
    const ahead = new LookAhead(input, machine.clock)
    head = await ahead.hold({ isHasty: options.has('sync') })
    input = ahead
  }
  try {
    const demands = checkHead(head, source.makeCutter(), parts, producer.settings)
    return {
      source: { input, makeCutter: source.makeCutter, isJson: source.isJson },
      demands,
    }
  } catch (error) {
    const isDetected = options.text('input') === 'auto'
    throw isException(error) ? rejectInput(error.message, { isDetected }) : error
  }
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

function retentionOf({ cluster }: Producer, options: Options, machine: Machine): RetentionWarning {
  const topic = options.text('topic')!
  const { name: tool } = consoleProducerDeclaration
  const clusterOptions = clusterOptionsOf(options)
  return new RetentionWarning({ tool, cluster, clusterOptions, topic, machine })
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
