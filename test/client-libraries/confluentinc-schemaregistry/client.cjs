/** @confluentinc/schemaregistry, as test/client-libraries/README.md says. */
const { create, createFileRegistry, createMutableRegistry } = require('@bufbuild/protobuf')
const {
  FieldDescriptorProto_Label: Label,
  FieldDescriptorProto_Type: Type,
  FileDescriptorProtoSchema,
  file_google_protobuf_timestamp: timestamp,
} = require('@bufbuild/protobuf/wkt')
const registry = require('@confluentinc/schemaregistry')
const { check, failureOf, prefix, run, throughKafka, url } = require('../schema-steps.cjs')

const newClient = () => new registry.SchemaRegistryClient({ baseURLs: [url] })
const client = newClient()
const { SerdeType } = registry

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
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'customer', type: 'shop.Customer' },
  ],
}
const avroSchema = (schema) => ({ schemaType: 'AVRO', schema: JSON.stringify(schema) })

/** Descriptors of two .proto files, one of which imports the other, as protoc makes them. */
function descriptors() {
  const file = (name, dependency, fields) =>
    create(FileDescriptorProtoSchema, {
      name: `${prefix}-${name}.proto`,
      package: 'shop',
      syntax: 'proto3',
      dependency,
      messageType: [
        {
          name,
          field: fields.map((field, index) => ({ number: index + 1, label: Label.OPTIONAL, ...field })),
        },
      ],
    })
  const files = {
    [`${prefix}-Customer.proto`]: file('Customer', [], [{ name: 'name', type: Type.STRING }]),
    [timestamp.proto.name]: timestamp.proto,
  }
  const top = file('Order', Object.keys(files), [
    { name: 'customer', type: Type.MESSAGE, typeName: '.shop.Customer' },
    { name: 'at', type: Type.MESSAGE, typeName: '.google.protobuf.Timestamp' },
  ])
  return createFileRegistry(top, (name) => files[name])
}

run({
  async avro() {
    await client.register(`${prefix}-customer`, avroSchema(customer), false)
    const references = [{ name: 'shop.Customer', subject: `${prefix}-customer`, version: 1 }]
    await client.register(`${prefix}-avro-value`, { ...avroSchema(order), references }, false)
    const value = { id: 2 ** 40, note: 'äß€😀', customer: { name: 'Ann' } }
    const topic = `${prefix}-avro`
    const serializer = new registry.AvroSerializer(client, SerdeType.VALUE, { useLatestVersion: true })
    const deserializer = new registry.AvroDeserializer(newClient(), SerdeType.VALUE, {})
    const read = await throughKafka(topic, await serializer.serialize(topic, value))
    check(JSON.parse(JSON.stringify(await deserializer.deserialize(topic, read))), value)
  },
  async protobuf() {
    const described = descriptors()
    const Order = described.getMessage('shop.Order')
    const value = create(Order, { customer: { name: 'äß€😀' }, at: { seconds: 1n } })
    const topic = `${prefix}-protobuf`
    const serializer = new registry.ProtobufSerializer(client, SerdeType.VALUE, {
      autoRegisterSchemas: true,
      registry: createMutableRegistry(...described),
    })
    const deserializer = new registry.ProtobufDeserializer(newClient(), SerdeType.VALUE, {})
    const read = await throughKafka(topic, await serializer.serialize(topic, value))
    const { customer, at } = await deserializer.deserialize(topic, read)
    check([customer.name, at.seconds], ['äß€😀', 1n])
  },
  async json() {
    const topic = `${prefix}-json`
    const subject = `${prefix}-json-customer`
    const part = { type: 'object', required: ['name'] }
    await client.register(subject, { schemaType: 'JSON', schema: JSON.stringify(part) }, false)
    const whole = { type: 'object', properties: { customer: { $ref: 'customer.json' } } }
    await client.register(
      `${topic}-value`,
      {
        schemaType: 'JSON',
        schema: JSON.stringify(whole),
        references: [{ name: 'customer.json', subject, version: 1 }],
      },
      false,
    )
    const options = { useLatestVersion: true, validate: true }
    const serializer = new registry.JsonSerializer(client, SerdeType.VALUE, options)
    const deserializer = new registry.JsonDeserializer(newClient(), SerdeType.VALUE, {})
    const value = { customer: { name: 'äß€😀' } }
    const read = await throughKafka(topic, await serializer.serialize(topic, value))
    check(await deserializer.deserialize(topic, read), value)
    const { message } = await failureOf(() => serializer.serialize(topic, { customer: {} }))
    check(message.includes('name'), true)
  },
  async refused() {
    const subject = `${prefix}-refused`
    const other = avroSchema({ ...customer, fields: [{ name: 'age', type: 'int' }] })
    await client.register(subject, avroSchema(customer), false)
    check(await client.testSubjectCompatibility(subject, other), false)
    const { status, errorCode } = await failureOf(() => client.register(subject, other, false))
    check([status, errorCode], [409, 40901])
    await client.updateCompatibility(subject, 'NONE')
    check(await newClient().getCompatibility(subject), 'NONE')
    await client.register(subject, other, false)
    check(await client.getAllVersions(subject), [1, 2])
  },
  async found() {
    const subject = `${prefix}-refused`
    const { id, version } = await newClient().getIdFullResponse(subject, avroSchema(customer), false)
    check(version, 1)
    check(JSON.parse((await newClient().getBySubjectAndId(subject, id)).schema), customer)
    check((await client.getLatestSchemaMetadata(subject)).version, 2)
    check((await client.getAllSubjects()).includes(subject), true)
    check(await client.deleteSubject(subject, false), [1, 2])
    check(await client.deleteSubject(subject, true), [1, 2])
    check((await failureOf(() => newClient().getAllVersions(subject))).errorCode, 40401)
  },
})
