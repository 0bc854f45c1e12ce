import { isException, javaError, noSuchClass } from '../../compat/exceptions.ts'
import { escapeHints, settingFaults } from '../../compat/setting-faults.ts'
import { refused } from '../../compat/tool-error.ts'
import type { SchemaType } from '../../schemas/format.ts'
import { typeOfClass } from '../connect/schema-classes.ts'
import { parsePairs, readProperties } from '../connect/settings/file.ts'
import { readTargetOptions } from '../connect/target.ts'
import { refuseBoth } from '../options/checks.ts'
import type { Options } from '../options/options.ts'
import { recordForm } from '../options/record-form.ts'
import { shows } from '../output/display.ts'
import type { Machine } from '../run/machine.ts'
import { withHelp } from '../run/reports.ts'
import { DefaultFormatter, type Deserialize, formatterSettingNames } from './default.ts'
import { reportDeprecated } from './deprecated.ts'
import { deserializerOf } from './deserializers.ts'
import { parseFormatString } from './format-string.ts'
import { printsFormats } from './formats.ts'
import type { Formatter } from './formatter.ts'

/** The formatter that the options choose. `make` logs errors that are not fatal. */
export type FormatterChoice = {
  /** The properties of a formatter that finds schemas in a registry. */
  readonly schemaProperties?: ReadonlyMap<string, string>
  readonly make: (machine: Machine, log: Log) => Promise<Formatter>
  /** Notes for a person about wrong properties. */
  readonly notes: readonly string[]
}
type Log = (message: string, error: unknown) => void
type Make = (properties: ReadonlyMap<string, string>, log: Log) => Formatter | Promise<Formatter>

const tools = 'org.apache.kafka.tools.consumer.'

// The formatters for internal topics are loaded when they are used, because they need the schemas
// of those topics.
const formatters: { readonly [name: string]: Make } = {
  [`${tools}DefaultMessageFormatter`]: makeDefault,
  [`${tools}LoggingMessageFormatter`]: makeDefault,
  [`${tools}NoOpMessageFormatter`]: () => ({ write() {} }),
  [`${tools}OffsetsMessageFormatter`]: async () =>
    (await import('./internal-topics.ts')).offsetsFormatter,
  [`${tools}GroupMetadataMessageFormatter`]: async () =>
    (await import('./internal-topics.ts')).groupMetadataFormatter,
  [`${tools}TransactionLogMessageFormatter`]: async () =>
    (await import('./internal-topics.ts')).transactionLogFormatter,
  [`${tools}ShareGroupMessageFormatter`]: async () =>
    (await import('./internal-topics.ts')).shareGroupFormatter,
  [`${tools}group.share.ShareGroupStateMessageFormatter`]: async () =>
    (await import('./internal-topics.ts')).shareGroupStateFormatter,
}

const formatterByTopic: { readonly [topic: string]: string } = {
  __consumer_offsets: `${tools}OffsetsMessageFormatter`,
  __transaction_state: `${tools}TransactionLogMessageFormatter`,
  __share_group_state: `${tools}group.share.ShareGroupStateMessageFormatter`,
}

/** The class that decodes the records of an internal topic, or undefined for any other topic. */
export const findInternalFormatter = (topic: string): string | undefined =>
  Object.hasOwn(formatterByTopic, topic) ? formatterByTopic[topic] : undefined

/** Errors become usage errors, without the class of the exception. */
export function formatterChoice(
  options: Options,
  out: (text: string) => void,
  { isOfSeveral = false } = {},
): FormatterChoice {
  if (options.has('format')) {
    const other = (['output', ...formatterOptions] as const).find((name) => options.has(name))
    if (other !== undefined) throw refused(`--format can't be used with --${other}`)
    const formatter = parseFormatString(options.text('format')!)
    return { make: async () => formatter, notes: [] }
  }
  const form = recordForm(options, 'output', formatterOptions)
  if (form === 'pretty') {
    return { make: (machine) => makePretty(machine, { isOfSeveral }), notes: [] }
  }
  if (form === 'jsonl' || form === 'objects')
    return { make: (machine) => makeJson(form, machine), notes: [] }
  try {
    const name = options.text('formatter')!
    const type = typeOfClass(name, 'Formatter')
    if (type !== undefined) return schemaFormatter(type, options, formatterProperties(options, out))
    const make = formatterNamed(name)
    const properties = formatterProperties(options, out)
    return {
      make: async (_machine, log) => make(properties, log),
      notes: notesOn(properties, make),
    }
  } catch (error) {
    if (isException(error)) throw withHelp(error)
    throw error
  }
}

/** For the `--output` of Jackdaw's own commands. */
export async function makeOutputFormatter(output: string, machine: Machine): Promise<Formatter> {
  if (output === 'pretty') return makePretty(machine, { isOfSeveral: false })
  if (['jsonl', 'json', 'objects'].includes(output)) return makeJson(output, machine)
  throw refused(`--output must be pretty, jsonl or objects, not "${output}"`)
}

function schemaFormatter(
  type: SchemaType,
  options: Options,
  properties: ReadonlyMap<string, string>,
): FormatterChoice {
  return {
    schemaProperties: properties,
    async make(machine) {
      const [{ SchemaFormatter }, { registryOf }] = await Promise.all([
        import('./schema.ts'),
        import('../connect/confluent-tools.ts'),
      ])
      const target = { ...readTargetOptions(options), properties }
      const first = await registryOf(target, machine, { isRead: true, isTentative: true })
      // The cluster's own registry may get its first schema while the tool waits for records.
      const findRegistry = async () =>
        first.isBorrowed ? registryOf(target, machine, { isRead: true }) : first
      return new SchemaFormatter({ type, properties, findRegistry, machine })
    },
    notes: escapeHints(properties, [...separators, 'schema.id.separator']),
  }
}

async function makeJson(form: string, machine: Machine): Promise<Formatter> {
  const { jsonFormatter } = await import('./json.ts')
  return jsonFormatter({ embedsJson: form === 'objects', isForTerminal: shows('escapes', machine) })
}

async function makePretty(
  machine: Machine,
  { isOfSeveral }: { isOfSeveral: boolean },
): Promise<Formatter> {
  const [{ PrettyFormatter }, { colours }] = await Promise.all([
    import('./pretty.ts'),
    import('../output/colours.ts'),
  ])
  const { stdout, clock } = machine
  const width = stdout.columns()
  return new PrettyFormatter({
    colour: colours(machine),
    isSpelledOut: shows('layout', machine),
    // Only a terminal can change its width.
    columns: shows('layout', machine) ? () => stdout.columns() : () => width,
    now: clock.now(),
    isOfSeveral,
  })
}

/** Finds errors in the properties. Only the default formatter has any. */
function notesOn(properties: ReadonlyMap<string, string>, make: Make): string[] {
  // Ignore the properties of deserializers, whose names are not known.
  const own = [...properties].filter(([name]) => !/^(key|value|headers)\.deserializer\./.test(name))
  const known = make === makeDefault ? formatterSettingNames : {}
  return [...settingFaults(new Map(own), known), ...escapeHints(properties, separators)]
}

const separators = ['key.separator', 'line.separator', 'headers.separator']

const formatterOptions = [
  'formatter',
  'formatter-config',
  'formatter-property',
  'property',
] as const

function formatterNamed(name: string): Make {
  const make = Object.hasOwn(formatters, name) ? formatters[name] : undefined
  if (make !== undefined) return make
  if (!/^java\.(lang|util)\./.test(name)) {
    throw noSuchClass(name, 'formatter')
  }
  throw javaError(
    'java.lang.ClassCastException',
    `class ${name} cannot be cast to class org.apache.kafka.common.MessageFormatter (${name} is in module java.base of loader 'bootstrap'; org.apache.kafka.common.MessageFormatter is in unnamed module of loader 'app')`,
  )
}

/**
 * Merges the properties of the file, the deserializer options and the command line. The later ones
 * win.
 */
function formatterProperties(options: Options, out: (text: string) => void): Map<string, string> {
  refuseBoth(options, 'property', 'formatter-property')
  reportDeprecated(options, 'property', 'formatter-property', out)
  const file = options.text('formatter-config')
  const fromFile = file === undefined ? new Map<string, string>() : readProperties(file)
  const properties = new Map(fromFile)
  for (const side of printsFormats(options) ? [] : (['key', 'value'] as const)) {
    const name = options.text(`${side}-deserializer`)
    if (name !== undefined && name !== '') properties.set(`${side}.deserializer`, name)
  }
  const given = parsePairs([...options.all('formatter-property'), ...options.all('property')])
  return new Map([...properties, ...given])
}

function makeDefault(properties: ReadonlyMap<string, string>, log: Log): Formatter {
  const deserializer = (side: string): Deserialize | undefined => {
    const name = properties.get(`${side}.deserializer`)
    if (name === undefined) return undefined
    try {
      return deserializerOf(name, properties, `${side}.deserializer`)
    } catch (error) {
      log(`Unable to instantiate a deserializer from ${name}`, error)
      return undefined
    }
  }
  return new DefaultFormatter(properties, {
    key: deserializer('key'),
    value: deserializer('value'),
    headers: deserializer('headers'),
  })
}
