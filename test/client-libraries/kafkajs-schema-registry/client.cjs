/** @kafkajs/confluent-schema-registry, as test/client-libraries/README.md says. */
const { SchemaRegistry, SchemaType } = require('@kafkajs/confluent-schema-registry')
const { check, failureOf, prefix, run, throughKafka, url } = require('../schema-steps.cjs')

const newClient = () => new SchemaRegistry({ host: url })
const client = newClient()

const customer = {
  type: 'record',
  name: 'Customer',
  namespace: 'shop',
  fields: [{ name: 'name', type: 'string' }],
}
const order = {
  type: 'record',
  name: 'Order',
  namespace: 'shop',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'customer', type: 'shop.Customer' },
  ],
}

/** Registers two schemas, one of which refers to the other, and sends a record. */
async function sent(type, name, part, whole, value) {
  const topic = `${prefix}-${type.toLowerCase()}`
  const subject = `${topic}-customer`
  await client.register({ type, schema: part }, { subject })
  const references = [{ name, subject, version: 1 }]
  const { id } = await client.register(
    { type, schema: whole, references },
    { subject: `${topic}-value` },
  )
  const read = await throughKafka(topic, await client.encode(id, value))
  check(JSON.parse(JSON.stringify(await newClient().decode(read))), value)
  return id
}

run({
  avro: () =>
    sent(SchemaType.AVRO, 'shop.Customer', JSON.stringify(customer), JSON.stringify(order), {
      id: 2 ** 40,
      customer: { name: 'äß€😀' },
    }),
  protobuf: () =>
    sent(
      SchemaType.PROTOBUF,
      'customer.proto',
      'syntax = "proto3"; package shop; message Customer { string name = 1; }',
      'syntax = "proto3"; package shop; import "customer.proto"; message Order { Customer customer = 1; }',
      { customer: { name: 'äß€😀' } },
    ),
  async json() {
    const id = await sent(
      SchemaType.JSON,
      'https://example.com/customer.json',
      '{"$id": "https://example.com/customer.json", "type": "object", "required": ["name"]}',
      '{"type": "object", "properties": {"customer": {"$ref": "https://example.com/customer.json"}}}',
      { customer: { name: 'äß€😀' } },
    )
    const { paths } = await failureOf(() => client.encode(id, { customer: {} }))
    check(paths, [['/customer']])
  },
  async refused() {
    const subject = `${prefix}-refused`
    const other = { ...customer, fields: [{ name: 'age', type: 'int' }] }
    await client.register(customer, { subject })
    check((await failureOf(() => client.register(other, { subject }))).status, 409)
  },
  async found() {
    const subject = `${prefix}-refused`
    const id = await newClient().getLatestSchemaId(subject)
    check(await newClient().getRegistryId(subject, 1), id)
    check(await newClient().getRegistryIdBySchema(subject, customer), id)
  },
})
