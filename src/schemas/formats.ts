/** The formats that the registry knows. */
import { avro } from './avro/avro.ts'
import type { SchemaFormat, SchemaType } from './format.ts'
import { jsonSchema } from './json/json-schema.ts'
import { protobuf } from './protobuf/protobuf.ts'

/** In the order of `GET /schemas/types`. */
export const formats: ReadonlyMap<string, SchemaFormat> = new Map(
  [jsonSchema, protobuf, avro].map((format) => [format.type, format]),
)

export const formatOf = (type: SchemaType): SchemaFormat => formats.get(type)!
