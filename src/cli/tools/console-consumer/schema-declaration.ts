/** Confluent's console consumers: the console consumer with another formatter. */
import type { SchemaType } from '../../../schemas/format.ts'
import { schemaClass } from '../../connect/schema-classes.ts'
import type { OptionDeclaration, ToolDeclaration } from '../../options/declare.ts'
import { consoleConsumerDeclaration } from './declaration.ts'

const changed: { readonly [option: string]: Partial<OptionDeclaration> } = {
  'formatter-property': {
    description:
      'A property of the formatter; may be repeated: schema.registry.url, basic.auth.user.info, print.key, key.deserializer (for keys without a schema), print.schema.ids, schema.id.separator, print.timestamp, print.partition, print.offset, print.headers, headers.deserializer, key.separator, line.separator, headers.separator, null.literal.',
  },
  registry: { description: 'The schema registry, the same as schema.registry.url.' },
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
    summary: `This tool reads records with ${title} from Kafka and prints them as JSON.`,
    // `jackdaw consume` has the other forms.
    options: consoleConsumerDeclaration.options
      .filter((option) => !/^(output|(key|value)-format|(key-)?message)$/.test(option.name))
      .map((option) => ({
        ...option,
        ...(option.name === 'formatter' ? formatter : changed[option.name]),
      })),
    examples: [
      { does: 'all records', command },
      {
        does: 'with keys that are text, and the ids of schemas',
        command: `${command} --formatter-property print.key=true --formatter-property key.deserializer=org.apache.kafka.common.serialization.StringDeserializer --formatter-property print.schema.ids=true`,
      },
      {
        does: 'records of the last 15 minutes with a field above 100',
        command: `${name} --topic orders --from 15m --where '$.cents > 100'`,
      },
    ],
  }
}
