import type { Producer } from '../../../client/producer.ts'
import type { Input } from '../../../host/stdio.ts'
import type { SchemaType } from '../../../schemas/format.ts'
import { ensureNoTransactions, openProducer } from '../../connect/producer.ts'
import { recordsOptions } from '../../connect/records-options.ts'
import { typeOfClass } from '../../connect/schema-classes.ts'
import { clusterOptionsOf, findServer } from '../../connect/server.ts'
import { escapeHints, settingFaults } from '../../connect/settings/setting-faults.ts'
import { userOf } from '../../connect/write-refusal.ts'
import { exceptionOf, illegalArgument, noSuchClass } from '../../errors/exceptions.ts'
import { terse, withHelp } from '../../errors/reports.ts'
import { refused } from '../../errors/tool-error.ts'
import { ensureAddresses } from '../../options/checks.ts'
import type { ToolDeclaration } from '../../options/declare.ts'
import type { Options } from '../../options/options.ts'
import { parse } from '../../options/parse.ts'
import { recordForm } from '../../options/record-form.ts'
import { printsVersion } from '../../options/version.ts'
import { Progress } from '../../output/progress.ts'
import {
  exitCodeOf,
  hasTerminal,
  isForPerson,
  type Machine,
  type Signal,
} from '../../run/machine.ts'
import type { Tool } from '../../run/tool.ts'
import { consoleProducerDeclaration, lineReader } from './declaration.ts'
import { Failures } from './failures.ts'
import { Feed } from './feed.ts'
import { inputOf } from './input.ts'
import { JsonCutter } from './reader/json-cutter.ts'
import { JsonParts } from './reader/json-parts.ts'
import { LineParts } from './reader/line-parts.ts'
import type { Cutter, LateParts, Parts } from './reader/parts.ts'
import { readerSettingNames, readerSettings } from './reader/reader.ts'
import { RetentionWarning } from './retention.ts'
import { ensureSensible, producerProperties, readerProperties, sizedBy } from './settings.ts'
import { inputOfText, singleRecord } from './single-record.ts'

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
  const single = singleRecord(options, machine)
  const parts = single === null ? await partsOf(options, machine) : new JsonParts()
  const stdin = single === null ? machine.stdin : inputOfText(single)
  const { stderr } = machine
  const isKafkas = server.kind === 'given' && !isForPerson(machine)
  const isJson = parts instanceof JsonParts
  const topic = options.text('topic')!
  const given =
    single === null
      ? inputOf(options, machine, {
          ...{ isJson, isKafkas, tool },
          onUtf16: () => progress?.forgetTotal(),
        })
      : { input: stdin, cutter: new JsonCutter() }
  const { input, cutter } = await withSchema(given, options, {
    isJson,
    isSingle: single !== null,
    machine,
  })
  const { producer, configs } = await openProducer(
    { tool, server, options, machine },
    producerProperties(options, server),
    { onFailure: (failure) => failures.take(failure) },
    { sized: sizedBy(options) },
  )
  ensureNoTransactions(configs)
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
  const isWatched = stderr.isTerminal && !stdin.isTerminal && single === null
  const progress = isWatched ? progressOf(machine, input) : null
  const feed = new Feed({
    producer,
    topic,
    input,
    cutter,
    parts,
    failures,
    isSync: options.has('sync'),
    progress,
    tellsHowFar: isJson || !isKafkas,
    retention: isJson && hasTerminal(machine) ? retentionOf(producer, options, machine) : null,
    tool,
    machine: { ...machine, stdin },
  })
  if (machine.verb !== undefined && stdin.isTerminal && stderr.isTerminal && single === null) {
    stderr.write(`each line is a record${isJson ? ' as JSON' : ''}; press Ctrl-D to finish\n`)
  }
  const signal = await feed.run().finally(() => failures.tellRest())
  return signal === null ? failures.exitCode : exitCodeOf[signal satisfies Signal]
}

type Source = { readonly input: Input; readonly cutter: Cutter }

/**
 * Encodes keys and values with schemas. Nothing is sent before the whole input fits, except from a
 * terminal and with --sync, which send each record at once.
 */
async function withSchema(
  given: Source,
  options: Options,
  { isJson, isSingle, machine }: { isJson: boolean; isSingle: boolean; machine: Machine },
): Promise<Source> {
  const value = { schema: options.text('schema'), message: options.text('message') }
  const key = { schema: options.text('key-schema'), message: options.text('key-message') }
  if (value.message !== undefined && value.schema === undefined)
    throw refused('--message requires --schema')
  if (key.message !== undefined && key.schema === undefined)
    throw refused('--key-message requires --key-schema')
  const option = ['schema', 'key-schema'].find((name) => options.has(name))
  if (option === undefined) {
    const needsSchema = typeOfClass(options.text('line-reader')!, 'Reader') === undefined
    if (options.has('registry') && needsSchema) throw refused('--registry requires --schema')
    return given
  }
  if (!isJson) throw refused(`--${option} requires JSON records: use --input jsonl`)
  const [
    { findRegistryOfRecords },
    { findTargets },
    { RecordEncoder },
    { SchemaCutter },
    { checkedInput },
  ] = await Promise.all([
    import('../../connect/find-registry.ts'),
    import('../../../registry/client/targets.ts'),
    import('../../../registry/client/encode-record.ts'),
    import('./reader/schema-cutter.ts'),
    import('./checked-input.ts'),
  ])
  const registry = await findRegistryOfRecords(recordsOptions(options), machine)
  if (registry === null) throw refused(`--${option} requires a schema registry: add --registry URL`)
  const topic = options.text('topic')!
  const targets = await findTargets(registry, topic, { key, value }, { needsHistory: !isSingle })
  const cutter = new SchemaCutter(given.cutter, new RecordEncoder(targets))
  if (given.input.isTerminal || options.has('sync')) return { input: given.input, cutter }
  return { input: await checkedInput(given.input, cutter), cutter: new JsonCutter() }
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

const readerOptions = ['line-reader', 'reader-config', 'reader-property', 'property']

async function partsOf(options: Options, machine: Machine): Promise<Parts | LateParts> {
  if (recordForm(options, 'input', readerOptions) === 'jsonl') return new JsonParts()
  const name = options.text('line-reader')!
  const type = typeOfClass(name, 'Reader')
  if (type !== undefined) return schemaPartsOf(type, options, machine)
  if (name !== lineReader) {
    if (!/^java\.(lang|util)\./.test(name)) {
      throw noSuchClass(name, 'line reader')
    }
    throw illegalArgument(
      'The reader must implement org.apache.kafka.tools.api.RecordReader interface',
    )
  }
  const properties = readerProperties(options)
  if (isForPerson(machine)) ensureMeant(properties, machine)
  return new LineParts(readerSettings(properties))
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
