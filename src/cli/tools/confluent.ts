/** Confluent's console tools are Kafka's console tools with a schema-aware reader or formatter. */
import type { SchemaType } from '../../schemas/format.ts'

const formats = {
  avro: { type: 'AVRO', title: 'an Avro schema', file: 'order.avsc' },
  protobuf: { type: 'PROTOBUF', title: 'a Protobuf schema', file: 'order.proto' },
  'json-schema': { type: 'JSON', title: 'a JSON schema', file: 'order.json' },
} as const satisfies Record<string, { type: SchemaType; title: string; file: string }>

type Format = keyof typeof formats

function declareProducer(format: Format) {
  const { type, title, file } = formats[format]
  const loadDeclaration = async () => {
    const { schemaProducerDeclaration } = await import('./console-producer/schema-declaration.ts')
    return schemaProducerDeclaration(type, { name: `${format}-console-producer`, title, file })
  }
  const loadTool = async () => {
    const { producerWith } = await import('./console-producer/console-producer.ts')
    return producerWith(await loadDeclaration())
  }
  return { loadDeclaration, loadTool }
}

function declareConsumer(format: Format) {
  const { type, title } = formats[format]
  const loadDeclaration = async () => {
    const { schemaConsumerDeclaration } = await import('./console-consumer/schema-declaration.ts')
    return schemaConsumerDeclaration(type, { name: `${format}-console-consumer`, title })
  }
  const loadTool = async () => {
    const { consumerWith } = await import('./console-consumer/console-consumer.ts')
    return consumerWith(await loadDeclaration())
  }
  return { loadDeclaration, loadTool }
}

export const confluentTools = {
  'avro-console-producer': declareProducer('avro'),
  'avro-console-consumer': declareConsumer('avro'),
  'protobuf-console-producer': declareProducer('protobuf'),
  'protobuf-console-consumer': declareConsumer('protobuf'),
  'json-schema-console-producer': declareProducer('json-schema'),
  'json-schema-console-consumer': declareConsumer('json-schema'),
}

export type ConfluentName = keyof typeof confluentTools
