/** Reads the JSON of a schema into a graph of types. */
import { javaDouble, parseJavaDouble } from '../../base/java-double.ts'
import { SchemaError } from '../format.ts'
import { javaNumber, jsonText } from '../java-json.ts'
import {
  isJsonArray,
  isJsonObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
  parseJson,
} from '../json-value.ts'
import { refusing } from '../refusing.ts'
import { checkDefault } from './defaults.ts'
import {
  type AvroName,
  avroName,
  checkName,
  checkNamespace,
  primitives,
  type Strictness,
} from './names.ts'
import { typeText } from './print.ts'
import {
  type ArrayType,
  type AvroType,
  type FixedType,
  isNamed,
  type MapType,
  type NamedType,
  type RecordField,
  type RecordType,
  typeName,
  type UnionType,
} from './types.ts'

/** The named types of a schema and of those that it refers to. */
export type KnownTypes = Map<string, NamedType>

/** Adds the schema's named types to `known`. */
export function parseType(json: JsonValue, known: KnownTypes, strictness: Strictness): AvroType {
  const parser = new TypeParser(known, strictness)
  let root: AvroType | undefined
  parser.place(json, undefined, (type) => {
    root = type
  })
  parser.finish()
  return root!
}

export interface TypeNames {
  /** The outermost type comes first. */
  readonly defined: readonly string[]
  /** The types that it only uses. Each has the full names that it may stand for, best first. */
  readonly lacking: readonly (readonly string[])[]
}

/** Null if the text is no schema, whatever the types that it lacks may be. */
export function listTypeNames(text: string): TypeNames | null {
  const known: KnownTypes = new Map()
  const parser = new TypeParser(known, 'referenced')
  const outermost: string[] = []
  try {
    refusing(SchemaError, () =>
      parser.place(parseJson(text, { allowsComments: true }), undefined, (type) => {
        if (isNamed(type)) outermost.push(type.name.full)
      }),
    )
  } catch (error) {
    if (error instanceof SchemaError) return null
    throw error
  }
  return { defined: [...new Set([...outermost, ...known.keys()])], lacking: parser.listLacking() }
}

/** Puts a type where it belongs: into a field, a union, an array. */
type Put = (type: AvroType) => void

const schemaWords = new Set(
  'doc fields items name namespace size symbols values type aliases'.split(' '),
)
const enumWords = new Set([...schemaWords, 'default'])
const fieldWords = new Set('default doc name order type aliases'.split(' '))

class TypeParser {
  readonly #known: KnownTypes
  readonly #strictness: Strictness
  /** A schema may use a type before it defines it. */
  readonly #later: { readonly name: string; readonly written: string; readonly put: Put }[] = []
  readonly #repeated: (readonly [NamedType, NamedType])[] = []
  readonly #unions: UnionType[] = []

  constructor(known: KnownTypes, strictness: Strictness) {
    this.#known = known
    this.#strictness = strictness
  }

  place(json: JsonValue, namespace: string | undefined, put: Put): void {
    if (typeof json === 'string') this.#placeNamed(json, namespace, put)
    else if (isJsonArray(json)) put(this.#union(json, namespace))
    else if (isJsonObject(json)) this.#placeObject(json, namespace, put)
    else throw new SchemaError(`Schema not yet supported: ${excerpt(json)}`)
  }

  listLacking(): TypeNames['lacking'] {
    const lacking = this.#later.filter(({ name }) => !this.#known.has(name))
    return [...new Map(lacking.map(({ name, written }) => [name, [name, written]])).values()]
  }

  /** What can be checked only when all types are known. */
  finish(): void {
    for (const { name, put } of this.#later) {
      const type = this.#known.get(name)
      if (type === undefined) throw new SchemaError(`Undefined schema: ${name}`)
      put(type)
    }
    for (const [first, second] of this.#repeated) {
      if (typeText(first, { isForEquality: true }) === typeText(second, { isForEquality: true })) {
        continue
      }
      throw new SchemaError(`Can't redefine: ${first.name.full}`)
    }
    for (const union of this.#unions) checkUnion(union)
  }

  #placeNamed(name: string, namespace: string | undefined, put: Put): void {
    const primitive = primitives.find((each) => each === name)
    if (primitive !== undefined) {
      put({ kind: primitive, properties: noProperties })
      return
    }
    const full = name.includes('.') || namespace === undefined ? name : `${namespace}.${name}`
    const type = this.#known.get(full) ?? this.#known.get(name)
    if (type === undefined) this.#later.push({ name: full, written: name, put })
    else put(type)
  }

  #placeObject(json: JsonObject, namespace: string | undefined, put: Put): void {
    const kind = json.get('type')
    if (typeof kind !== 'string') throw new SchemaError(`No type: ${excerpt(json)}`)
    const primitive = primitives.find((each) => each === kind)
    if (primitive !== undefined) {
      put({ kind: primitive, properties: propertiesOf(json, schemaWords) })
    } else if (kind === 'record' || kind === 'error') put(this.#record(json, namespace))
    else if (kind === 'enum') put(this.#enum(json, namespace))
    else if (kind === 'fixed') put(this.#fixed(json, namespace))
    else if (kind === 'array') {
      const items = json.get('items')
      if (items === undefined) throw new SchemaError(`Array has no items type: ${excerpt(json)}`)
      const array: ArrayType = {
        kind,
        items: undefined!,
        properties: propertiesOf(json, schemaWords),
      }
      this.place(items, namespace, (type) => {
        array.items = type
      })
      put(array)
    } else if (kind === 'map') {
      const values = json.get('values')
      if (values === undefined) throw new SchemaError(`Map has no values type: ${excerpt(json)}`)
      const map: MapType = {
        kind,
        values: undefined!,
        properties: propertiesOf(json, schemaWords),
      }
      this.place(values, namespace, (type) => {
        map.values = type
      })
      put(map)
    } else this.#placeNamed(kind, namespace, put)
  }

  #union(json: readonly JsonValue[], namespace: string | undefined): UnionType {
    const branches: AvroType[] = []
    const union: UnionType = { kind: 'union', branches }
    json.forEach((branch, at) => {
      this.place(branch, namespace, (type) => {
        branches[at] = type
      })
    })
    this.#unions.push(union)
    return union
  }

  #record(json: JsonObject, namespace: string | undefined): AvroType {
    const named = this.#named(json, namespace, schemaWords)
    const list = json.get('fields')
    if (!isJsonArray(list)) throw new SchemaError(`Record has no fields: ${excerpt(json)}`)
    const fields = list.map((field) => this.#field(field, named.name.namespace))
    checkFieldNames(named.name, fields)
    return this.#define({ kind: 'record', isError: json.get('type') === 'error', fields, ...named })
  }

  #field(json: JsonValue, namespace: string | undefined): RecordField {
    const name = isJsonObject(json) ? json.get('name') : undefined
    if (!isJsonObject(json) || typeof name !== 'string') {
      throw new SchemaError(`No field name: ${excerpt(json)}`)
    }
    checkName(name, this.#strictness)
    const typeJson = json.get('type')
    if (typeJson === undefined) throw new SchemaError(`No field type: ${excerpt(json)}`)
    const field: RecordField = {
      name,
      type: undefined!,
      doc: textOf(json, 'doc'),
      default: json.get('default'),
      order: orderOf(json.get('order')),
      aliases: aliasesOf(json),
      properties: propertiesOf(json, fieldWords),
    }
    this.place(typeJson, namespace, (type) => {
      field.type = type
    })
    if (field.type?.kind === 'float' || field.type?.kind === 'double') {
      field.default = numberOf(field.default)
    }
    if (this.#strictness === 'new') checkDefault(field, excerpt(typeJson))
    return field
  }

  #enum(json: JsonObject, namespace: string | undefined): AvroType {
    const named = this.#named(json, namespace, enumWords)
    const list = json.get('symbols')
    if (!isJsonArray(list)) throw new SchemaError(`Enum has no symbols: ${excerpt(json)}`)
    const symbols = list.map((symbol) => {
      if (typeof symbol !== 'string') throw new SchemaError(`Null name`)
      checkName(symbol, this.#strictness)
      return symbol
    })
    const known = new Set<string>()
    for (const symbol of symbols) {
      if (known.has(symbol)) throw new SchemaError(`Duplicate enum symbol: ${symbol}`)
      known.add(symbol)
    }
    const byDefault = textOf(json, 'default')
    if (byDefault !== undefined && !known.has(byDefault)) {
      throw new SchemaError(
        `The Enum Default: ${byDefault} is not in the enum symbol set: [${symbols.join(', ')}]`,
      )
    }
    return this.#define({ kind: 'enum', symbols, default: byDefault, ...named })
  }

  #fixed(json: JsonObject, namespace: string | undefined): AvroType {
    const named = this.#named(json, namespace, schemaWords)
    const size = json.get('size')
    const bytes = size instanceof JsonNumber && size.isInteger ? Number(size.text) : -1
    if (bytes < 0 || bytes >= 2 ** 31) {
      throw new SchemaError(`Invalid or no size: ${excerpt(json)}`)
    }
    return this.#define<FixedType>({ kind: 'fixed', size: bytes, ...named })
  }

  #named(json: JsonObject, namespace: string | undefined, words: ReadonlySet<string>) {
    const written = textOf(json, 'name')
    if (written === undefined) throw new SchemaError(`No name in schema: ${excerpt(json)}`)
    const name = avroName(written, textOf(json, 'namespace') ?? namespace)
    checkName(name.short, this.#strictness)
    if (this.#strictness === 'new') checkNamespace(name.namespace)
    if (primitives.some((primitive) => primitive === name.full)) {
      throw new SchemaError(`Schemas may not be named after primitives: ${name.full}`)
    }
    const allAliases = aliasesOf(json).map((alias) => avroName(alias, name.namespace))
    const aliases = [...new Map(allAliases.map((alias) => [alias.full, alias])).values()]
    if (this.#strictness === 'new') for (const { short } of aliases) checkName(short, 'new')
    return {
      name,
      aliases,
      doc: textOf(json, 'doc'),
      properties: propertiesOf(json, words),
    }
  }

  /** A type that is defined twice in the same way is one type. */
  #define<Type extends NamedType>(type: Type): NamedType {
    const first = this.#known.get(type.name.full)
    if (first === undefined) {
      this.#known.set(type.name.full, type)
      return type
    }
    this.#repeated.push([first, type])
    return first
  }
}

function checkFieldNames(record: AvroName, fields: RecordType['fields']): void {
  const places = new Map<string, number>()
  fields.forEach((field, at) => {
    const first = places.get(field.name)
    if (first !== undefined) {
      throw new SchemaError(
        `Duplicate field ${field.name} in record ${record.full}: ` +
          `${fieldText(field, at)} and ${fieldText(fields[first]!, first)}.`,
      )
    }
    places.set(field.name, at)
  })
}

/** A type that is used before its definition can only be a record, or an error later. */
export const fieldText = (field: RecordField, at: number): string =>
  `${field.name} type:${(field.type?.kind ?? 'record').toUpperCase()} pos:${at}`

function checkUnion(union: UnionType): void {
  const names = new Set<string>()
  for (const branch of union.branches) {
    if (branch.kind === 'union') throw new SchemaError(`Nested union: ${typeText(union)}`)
    const name = isNamed(branch) ? branch.name.full : branch.kind
    if (names.has(name)) throw new SchemaError(`Duplicate in union:${typeName(branch)}`)
    names.add(name)
  }
}

/** The default of a number may be in quotes: `"NaN"`. */
function numberOf(value: JsonValue | undefined): JsonValue | undefined {
  if (typeof value !== 'string') return value
  const number = parseJavaDouble(value)
  if (number === undefined) throw new SchemaError(`For input string: "${value}"`)
  return new JsonNumber(javaDouble(number))
}

function orderOf(value: JsonValue | undefined): RecordField['order'] {
  if (value === undefined) return 'ascending'
  const order = typeof value === 'string' ? value.toLowerCase() : undefined
  if (order === 'ascending' || order === 'descending' || order === 'ignore') return order
  throw new SchemaError(
    `The order of a field is ascending, descending or ignore: ${excerpt(value)}`,
  )
}

function aliasesOf(json: JsonObject): string[] {
  const list = json.get('aliases')
  if (list === undefined) return []
  if (!isJsonArray(list)) throw new SchemaError(`aliases not an array: ${excerpt(json)}`)
  const aliases = list.map((alias) => {
    if (typeof alias === 'string') return alias
    throw new SchemaError(`alias not a string: ${excerpt(alias)}`)
  })
  return [...new Set(aliases)]
}

function textOf(json: JsonObject, member: string): string | undefined {
  const value = json.get(member)
  return typeof value === 'string' ? value : undefined
}

// Most types have none, and a large schema has many types.
const noProperties: ReadonlyMap<string, JsonValue> = new Map()

function propertiesOf(json: JsonObject, words: ReadonlySet<string>) {
  const properties = [...json].filter(([name]) => !words.has(name))
  return properties.length === 0 ? noProperties : new Map(properties)
}

const excerptMax = 200

function excerpt(json: JsonValue): string {
  const text = jsonText(json, javaNumber)
  return text.length > excerptMax ? `${text.slice(0, excerptMax)}…` : text
}
