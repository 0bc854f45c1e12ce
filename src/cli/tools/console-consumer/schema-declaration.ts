/** Confluent's console consumers: the console consumer with another formatter. */
import type { SchemaType } from '../../../schemas/format.ts'
import { schemaClass } from '../../connect/schema-classes.ts'
import type { OptionDeclaration, ToolDeclaration } from '../../options/declare.ts'
import { consoleConsumerDeclaration } from './declaration.ts'

const changed: { readonly [option: string]: Partial<OptionDeclaration> } = {
  'formatter-property': {
    description:
      'Formatter property (name=value): schema.registry.url, basic.auth.user.info, print.key, key.deserializer (for keys without a schema), print.schema.ids, schema.id.separator, print.timestamp, print.partition, print.offset, print.headers, headers.deserializer, key.separator, line.separator, headers.separator or null.literal. Repeatable.',
  },
  registry: { description: 'Schema registry URL. Same as the schema.registry.url property.' },
}

export function schemaConsumerDeclaration(
  type: SchemaType,
  { name, title }: { readonly name: string; readonly title: string },
): ToolDeclaration {
  const formatter = { default: schemaClass(type, 'Formatter') }
  const command = `${name} --topic orders --from-beginning`
  return {
    name,
    kafkaName: `kafka-${name}`,
    isConfluents: true,
    summary: `This tool reads ${title} records from Kafka and prints them as JSON.`,
    // `jackdaw consume` has the other forms.
    options: consoleConsumerDeclaration.options
      .filter((option) => !/^(output|format|(key|value)-format|(key-)?message)$/.test(option.name))
      .map((option) => ({
        ...option,
        ...(option.name === 'formatter' ? formatter : changed[option.name]),
      })),
    examples: [
      { does: 'Print all records', command },
      {
        does: 'Also print string keys and schema IDs',
        command: `${command} --formatter-property print.key=true --formatter-property key.deserializer=org.apache.kafka.common.serialization.StringDeserializer --formatter-property print.schema.ids=true`,
      },
      {
        does: 'Filter the last 15 minutes by a field',
        command: `${name} --topic orders --from 15m --where '$.cents > 100'`,
      },
    ],
  }
}
