/** One record of eight fields in each schema format, for the `typed orders` of `pipe-jobs.ts`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { protobuf } from '../../src/schemas/protobuf/protobuf.ts'

const statuses = ['PAID', 'OPEN', 'REFUNDED']

const avro = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'customer', type: 'string' },
    { name: 'placed', type: { type: 'long', logicalType: 'timestamp-millis' } },
    { name: 'city', type: ['null', 'string'], default: null },
    { name: 'amount', type: 'double' },
    { name: 'quantity', type: 'int' },
    { name: 'status', type: { type: 'enum', name: 'Status', symbols: statuses } },
    { name: 'note', type: ['null', 'string'], default: null },
  ],
}

const proto = `syntax = "proto3";
message Order {
  string id = 1;
  string customer = 2;
  int64 placed = 3;
  string city = 4;
  double amount = 5;
  int32 quantity = 6;
  Status status = 7;
  string note = 8;
}
enum Status { ${statuses.map((name, number) => `${name} = ${number};`).join(' ')} }
`

const jsonSchema = {
  title: 'Order',
  type: 'object',
  required: ['id', 'customer', 'placed', 'amount', 'quantity', 'status'],
  additionalProperties: false,
  properties: {
    id: { type: 'string' },
    customer: { type: 'string', minLength: 1 },
    placed: { type: 'integer' },
    city: { type: ['null', 'string'] },
    amount: { type: 'number', minimum: 0 },
    quantity: { type: 'integer', minimum: 1 },
    status: { enum: statuses },
    note: { type: ['null', 'string'] },
  },
}

/** Writes `order.avsc`, `order.json`, `order.proto` and its descriptor `order.desc`. */
export function writeOrderSchemas(folder: string): void {
  writeFileSync(join(folder, 'order.avsc'), JSON.stringify(avro))
  writeFileSync(join(folder, 'order.json'), JSON.stringify(jsonSchema))
  writeFileSync(join(folder, 'order.proto'), proto)
  writeFileSync(join(folder, 'order.desc'), protobuf.parse(proto).formatted('serialized'), 'base64')
}
