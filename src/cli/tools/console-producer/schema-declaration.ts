/** Confluent's console producers: the console producer with another reader. */
import type { SchemaType } from '../../../schemas/format.ts'
import { schemaClass } from '../../connect/schema-classes.ts'
import type { OptionDeclaration, ToolDeclaration } from '../../options/declare.ts'
import { consoleProducerDeclaration } from './declaration.ts'

/** `jackdaw produce` has these, for complete records. */
const omitted = [
  'input',
  'delimiter',
  'columns',
  'skip-lines',
  'value',
  'no-value',
  'key',
  'header',
  'schema',
  'key-schema',
  'message',
  'key-message',
  'file',
  'key-separator',
  'key-field',
  'key-format',
  'value-format',
  'empty-as-null',
]

const changed: { readonly [option: string]: Partial<OptionDeclaration> } = {
  'reader-property': {
    description:
      'Reader property (name=value): value.schema, value.schema.file or value.schema.id; schema.registry.url, basic.auth.user.info; parse.key, with key.schema or key.serializer; key.separator, parse.headers, null.marker, auto.register, use.latest.version, normalize.schemas and other settings of Confluent’s serializers. Repeatable.',
  },
  registry: { description: 'Schema registry URL. Same as the schema.registry.url property.' },
}

export function schemaProducerDeclaration(
  type: SchemaType,
  { name, title, file }: { readonly name: string; readonly title: string; readonly file: string },
): ToolDeclaration {
  const reader = { default: schemaClass(type, 'Reader') }
  const command = `${name} --topic orders --reader-property`
  return {
    name,
    kafkaName: `kafka-${name}`,
    isConfluents: true,
    summary: `This tool reads JSON from standard input and publishes it to Kafka as ${title} records.`,
    options: consoleProducerDeclaration.options
      .filter((option) => !omitted.includes(option.name))
      .map((option) => ({
        ...option,
        ...(option.name === 'line-reader' ? reader : changed[option.name]),
      })),
    examples: [
      {
        does: 'Register a schema and produce records with it',
        command: `cat orders.jsonl | ${command} value.schema.file=${file}`,
      },
      {
        does: 'Read a string key before a tab on each line',
        command: `${command} value.schema.file=${file} --reader-property parse.key=true --reader-property key.serializer=org.apache.kafka.common.serialization.StringSerializer`,
      },
      {
        does: 'Use a schema that is already registered',
        command: `${command} value.schema.id=1`,
      },
    ],
  }
}
