/** Turns `--key-format`, `--value-format` and the deserializer options into formats. */

import { formatNames, isFormatName } from '../../base/format-names.ts'
import { refused } from '../../compat/tool-error.ts'
import type { Formats } from '../../record-json/format-decoder.ts'
import type { PartFormat } from '../../record-json/part-formats.ts'
import type { Options } from '../options/options.ts'

export interface FormatOptions {
  readonly keyFormat?: string | undefined
  readonly valueFormat?: string | undefined
  readonly keyMessage?: string | undefined
  readonly message?: string | undefined
}

const sides = ['key', 'value'] as const
const synonyms = new Map([
  ['integer', 'int'],
  ['text', 'string'],
  ['bytearray', 'string'],
  ['bytes', 'hex'],
  ['bytebuffer', 'hex'],
])
const schemaFile = /\.(avsc|avdl|proto|json)$/i
const registryDeserializer = /\bKafka(Avro|Protobuf|JsonSchema)Deserializer$/

/** Also accepts the name of Kafka's deserializer, with or without its package. */
function findFormatName(text: string) {
  const short = text
    .replace(/^org\.apache\.kafka\.common\.serialization\./, '')
    .replace(/Deserializer$/, '')
    .toLowerCase()
  const name = synonyms.get(short) ?? short
  return isFormatName(name) ? name : undefined
}

/** Undefined leaves the part to the schema registry. `label` names the option in errors. */
export async function loadFormat(
  text: string | undefined,
  label: string,
  message?: { readonly name: string | undefined; readonly option: string },
): Promise<PartFormat | undefined> {
  if (text !== undefined && schemaFile.test(text)) {
    const { readFileFormat } = await import('../../registry/client/file-format.ts')
    return readFileFormat(text, message)
  }
  if (message?.name !== undefined)
    throw refused(`${message.option} requires a .proto file as the format`)
  if (text === undefined || registryDeserializer.test(text)) return undefined
  const name = findFormatName(text)
  if (name !== undefined)
    return (await import('../../record-json/part-formats.ts')).partFormats[name]
  throw refused(
    `${label} must be ${formatNames.join(', ')} or a schema file (.avsc, .proto, .json), not "${text}"`,
  )
}

/** Null if no option asks for a format. */
export async function loadFormats(
  { keyFormat, valueFormat, keyMessage, message }: FormatOptions,
  labels = { key: '--key-format', value: '--value-format' },
): Promise<Formats | null> {
  if ((keyFormat ?? valueFormat ?? keyMessage ?? message) === undefined) return null
  return {
    key: await loadFormat(keyFormat, labels.key, { name: keyMessage, option: '--key-message' }),
    value: await loadFormat(valueFormat, labels.value, { name: message, option: '--message' }),
  }
}

export const listFormatWarnings = (formats: Formats | null): string[] =>
  sides.flatMap((side) => formats?.[side]?.warnings ?? [])

/** Whether Jackdaw decodes what a console consumer prints, instead of Kafka's formatter. */
export function printsFormats(options: Options): boolean {
  const own = ['key-format', 'value-format', 'key-message', 'message'] as const
  if (own.some((name) => options.has(name))) return true
  const output = options.has('format') ? 'format' : options.text('output')
  const deserializers = sides.flatMap((side) => options.all(`${side}-deserializer`))
  const isOwnName = (name: string) => !name.includes('.') || schemaFile.test(name)
  return output !== undefined && deserializers.some((name) => output !== 'plain' || isOwnName(name))
}

/** The formats of a console consumer. Filters use them even if Kafka's formatter prints. */
export function loadToolFormats(options: Options): Promise<Formats | null> {
  const [key, value] = sides.map((side) => {
    const [own, kafkas] = [`${side}-format`, `${side}-deserializer`] as const
    if (options.has(own) && options.has(kafkas))
      throw refused(`--${own} can't be used with --${kafkas}`)
    const name = options.has(own) ? own : kafkas
    const text = options.text(name)
    const isUsed = printsFormats(options) || findFormatName(text ?? '') !== undefined
    return { label: `--${name}`, text: isUsed ? text : undefined }
  })
  return loadFormats(
    {
      keyFormat: key!.text,
      valueFormat: value!.text,
      keyMessage: options.text('key-message'),
      message: options.text('message'),
    },
    { key: key!.label, value: value!.label },
  )
}
