/** Kafka's `--line-reader`, and the readers of Confluent's tools. */
import { illegalArgument, noSuchClass } from '../../../compat/exceptions.ts'
import { escapeHints, settingFaults } from '../../../compat/setting-faults.ts'
import { refused } from '../../../compat/tool-error.ts'
import { LineParts } from '../../../record-input/line-parts.ts'
import type { LateParts, Parts } from '../../../record-input/parts.ts'
import { readerSettingNames, readerSettings } from '../../../record-input/reader.ts'
import type { SchemaType } from '../../../schemas/format.ts'
import { typeOfClass } from '../../connect/schema-classes.ts'
import { isForPerson } from '../../run/audience.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { Machine } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import { lineReader } from './declaration.ts'
import type { FirstWait } from './first-wait.ts'
import { readerOptions, wrappingOptions } from './plan.ts'
import { readerProperties } from './settings.ts'

export interface LineReader {
  /** Absent if the options leave each line as a bare value. */
  readonly lineParts?: Parts | LateParts
  /** Throws if the reader's schema registry belongs to another cluster. */
  ensurePaired?(wait: FirstWait): Promise<void>
}

/** Checks the options of Kafka's line reader. */
export async function prepareLineReader(
  invocation: Invocation<ConsoleProducerOption>,
): Promise<LineReader> {
  const { options, machine } = invocation
  const name = options.text('line-reader')!
  const type = typeOfClass(name, 'Reader')
  const isSingle = (['value', 'no-value', 'file'] as const).some((option) => options.has(option))
  const own = wrappingOptions.find((option) => options.has(option))
  const kafkas = readerOptions.find((option) => options.has(option))
  if (own !== undefined && kafkas !== undefined)
    throw refused(`--${own} can't be used with --${kafkas}`)
  if (type !== undefined && !isSingle && (options.text('input') ?? 'plain') === 'plain') {
    if (own !== undefined)
      throw refused(
        `--${own} can't be used with this tool's reader; set parse.key or parse.headers`,
      )
    return prepareSchemaReader(type, invocation)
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
  if (applies('refuseEarly', machine)) ensureMeant(properties, machine)
  const settings = readerSettings(properties)
  return kafkas === undefined ? {} : { lineParts: new LineParts(settings) }
}

async function prepareSchemaReader(
  type: SchemaType,
  { options, machine, target, presentation }: Invocation<ConsoleProducerOption>,
): Promise<LineReader> {
  const [{ schemaParts }, { registryOf }, { ensurePaired }] = await Promise.all([
    import('./reader/schema-parts.ts'),
    import('../../connect/confluent-tools.ts'),
    import('../../connect/registry-owner.ts'),
  ])
  const properties = readerProperties(options)
  if (isForPerson(machine)) reportEscapes(properties, machine)
  const chosen = { ...target.options, properties }
  const registry = await registryOf(chosen, machine)
  const parts = await schemaParts({
    type,
    topic: options.text('topic')!,
    properties,
    registry,
    machine,
    warn: presentation.warn,
  })
  return {
    lineParts: parts,
    ensurePaired: (wait) =>
      ensurePaired(wait.cluster, chosen, machine, { readBrokers: () => wait.readMetadata([]) }),
  }
}

/**
 * Throws for a misspelt setting, so that the user can correct it before records are written
 * wrongly.
 */
function ensureMeant(properties: ReadonlyMap<string, string>, machine: Machine): void {
  const [fault] = settingFaults(properties, readerSettingNames)
  if (fault !== undefined) throw refused(fault)
  reportEscapes(properties, machine)
}

function reportEscapes(properties: ReadonlyMap<string, string>, { stderr }: Machine): void {
  // headers.separator is missing here, because it is a regular expression, in which \t is a tab.
  const literal = ['key.separator', 'headers.delimiter', 'headers.key.separator']
  for (const hint of escapeHints(properties, literal)) stderr.write(`${hint}\n`)
}
