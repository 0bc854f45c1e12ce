/**
 * Declares Kafka's messages (KIP-482 and the protocol guide): types, fields with their versions,
 * APIs and records. The declarations are data. The codecs, the ApiVersions response, the
 * documentation and the TypeScript types are derived from them.
 */

/**
 * A type of the protocol. A reader returns `Out`. A writer accepts `In`, where fields with a
 * default may be absent.
 */
export interface Type<Out, In = Out> {
  readonly kind: Kind
  /** The default value. */
  readonly zero: Out
  readonly of?: Type<unknown>
  readonly fields?: Shape
  /** The first version that allows null. */
  readonly nullableFrom?: number
  /** Keeps the old length prefix in flexible versions. */
  readonly inflexible?: boolean
  /** The value is often the same as in the message before. */
  readonly repeats?: boolean
  readonly inType?: In
}

export type Kind =
  | 'boolean'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'float64'
  | 'string'
  | 'uuid'
  | 'bytes'
  | 'records'
  | 'array'
  | 'struct'

/** A type with the versions that have the field, and its value in other versions. */
export interface Field<Out, In = Out> extends Type<Out, In> {
  readonly optional: true
  readonly from?: number
  readonly to?: number
  readonly default?: Out
  readonly tag?: number
  /** In a version without this field, a value is dropped instead of refused. */
  readonly ignorable?: boolean
}

// biome-ignore lint/suspicious/noExplicitAny: a shape has fields of any type
export type Shape = { readonly [name: string]: Type<any, any> }
export type Value<S extends Shape> = { -readonly [K in keyof S]: OutOf<S[K]> }
type OutOf<T> = T extends Type<infer Out, infer _In> ? Out : never
type InOf<T> = T extends Type<infer _Out, infer In> ? In : never
type OptionalKeys<S extends Shape> = {
  [K in keyof S]: S[K] extends { readonly optional: true } ? K : never
}[keyof S]
/** What a writer accepts. Every field without a declared default is required. */
export type Sent<S extends Shape> = { [K in Exclude<keyof S, OptionalKeys<S>>]: InOf<S[K]> } & {
  [K in OptionalKeys<S>]?: InOf<S[K]> | undefined
}

const zeroUuid = 'AAAAAAAAAAAAAAAAAAAAAA'
const plain = <T>(kind: Kind, zero: T): Type<T> => ({ kind, zero })

export const boolean = plain('boolean', false as boolean)
export const int8 = plain('int8', 0 as number)
export const int16 = plain('int16', 0 as number)
export const uint16 = plain('uint16', 0 as number)
export const int32 = plain('int32', 0 as number)
export const uint32 = plain('uint32', 0 as number)
export const int64 = plain('int64', 0n as bigint)
export const float64 = plain('float64', 0 as number)
export const string = plain('string', '' as string)
/** 22 characters of URL-safe base64. */
export const uuid = plain('uuid', zeroUuid as string)
/** A view of the received bytes, not a copy. */
export const bytes = plain('bytes', new Uint8Array(0) as Uint8Array)
/** Record batches, as a view of the received bytes. */
export const records = plain('records', new Uint8Array(0) as Uint8Array)
export const nullableString = nullable(string)

export function array<Out, In>(of: Type<Out, In>): Type<Out[], readonly In[]> {
  return { kind: 'array', zero: [], of: of as Type<unknown> }
}

/**
 * For an array that is often the same in consecutive messages. The reader may return the previous
 * value again, and the writer encodes an identical value only once.
 */
export function repeating<Out, In>(type: Type<Out[], In>): Type<readonly Readonly<Out>[], In> {
  return { ...type, repeats: true } as Type<readonly Readonly<Out>[], In>
}

export function struct<S extends Shape>(fields: S): Type<Value<S>, Sent<S>> {
  return { kind: 'struct', zero: undefined as unknown as Value<S>, fields }
}

export const structs = <S extends Shape>(fields: S): Type<Value<S>[], readonly Sent<S>[]> =>
  array(struct(fields))

/** Allows null from version `since` on. */
export function nullable<Out, In>(type: Type<Out, In>, since = 0): Type<Out | null, In | null> {
  return { ...(type as Type<Out | null, In | null>), nullableFrom: since }
}

/** A field of every version, with a default. */
export function defaulted<Out, In>(type: Type<Out, In>, value: Out): Field<Out, In> {
  return { ...type, optional: true, default: value }
}

/** A field of every version that is null by default. */
export const optional = <Out, In>(type: Type<Out, In>): Field<Out | null, In | null> =>
  defaulted(nullable(type), null)

/** A field that exists from version `from` on. */
export function since<Out, In>(from: number, type: Type<Out, In>, value?: Out): Field<Out, In> {
  return between(from, Number.POSITIVE_INFINITY, type, value)
}

/** A field that exists up to version `to`. */
export function until<Out, In>(to: number, type: Type<Out, In>, value?: Out): Field<Out, In> {
  return between(0, to, type, value)
}

export function between<Out, In>(
  from: number,
  to: number,
  type: Type<Out, In>,
  value?: Out,
): Field<Out, In> {
  const field: Field<Out, In> = { ...type, optional: true, from, to }
  return value === undefined ? field : { ...field, default: value }
}

/** A tagged field (KIP-482). It is sent only if it differs from its default. */
export function tagged<Out, In>(
  tag: number,
  from: number,
  type: Type<Out, In>,
  value?: Out,
): Field<Out, In> {
  return { ...since(from, type, value), tag }
}

/** In a version without this field, a value is dropped instead of refused. */
export function ignorable<Out, In>(field: Type<Out, In>): Field<Out, In> {
  return { ...field, optional: true, ignorable: true } as Field<Out, In>
}

/** Tags from here on are Jackdaw's own. Apache Kafka skips tags that it doesn't know (KIP-482). */
export const firstOwnTag = 10_000

/** Keeps its int16 length in flexible versions. Only the client id of a request header does so. */
export function inflexible<Out, In>(type: Type<Out, In>): Type<Out, In> {
  return { ...type, inflexible: true }
}

/** A message: its versions, the first flexible version, and its fields. */
export interface Message<S extends Shape = Shape> {
  readonly name: string
  readonly versions: readonly [lowest: number, highest: number]
  /** The first version with compact lengths and tagged fields, or `never`. */
  readonly flexible: number
  readonly fields: S
  /**
   * Drops every value that the version has no field for. A broker must be able to answer old
   * clients.
   */
  readonly lenient?: true
}

export const never = Number.POSITIVE_INFINITY

export type Listener = 'broker' | 'controller'

export interface Api<Req extends Shape = Shape, Res extends Shape = Shape> {
  readonly key: number
  readonly name: string
  readonly versions: readonly [lowest: number, highest: number]
  /** The highest version that Kafka advertises by default. Higher ones are unstable. */
  readonly stable: number
  readonly flexible: number
  readonly listeners: readonly Listener[]
  /** Only members of the cluster may send it. */
  readonly clusterAction: boolean
  /** A broker forwards it to the active controller. */
  readonly forwardable: boolean
  readonly request: Message<Req>
  readonly response: Message<Res>
}

// biome-ignore lint/suspicious/noExplicitAny: stands for every API
export type AnyApi = Api<any, any>
export type RequestOf<A> = A extends Api<infer Req, infer _> ? Value<Req> : never
export type ResponseOf<A> = A extends Api<infer _, infer Res> ? Value<Res> : never
/** A request for a writer, where fields with a default may be absent. */
export type SentRequestOf<A> = A extends Api<infer Req, infer _> ? Sent<Req> : never
export type SentResponseOf<A> = A extends Api<infer _, infer Res> ? Sent<Res> : never

const firstOwnApiKey = 30_000

/** Whether Kafka lacks this API. Only the cluster's owner may use it, over the unix socket. */
export const isOwnApi = ({ key }: AnyApi): boolean => key >= firstOwnApiKey

export interface ApiDeclaration<Req extends Shape, Res extends Shape> {
  key: number
  name: string
  versions: readonly [number, number]
  stable?: number
  flexible: number
  listeners?: readonly Listener[]
  clusterAction?: boolean
  forwardable?: boolean
  request: Req
  response: Res
}

export function api<Req extends Shape, Res extends Shape>(
  declaration: ApiDeclaration<Req, Res>,
): Api<Req, Res> {
  const { name, versions, flexible } = declaration
  // APIs share shapes, but a generated codec is cached under the `fields` of its one message.
  const [request, response] = [{ ...declaration.request }, { ...declaration.response }]
  return {
    stable: versions[1],
    listeners: ['broker'],
    clusterAction: false,
    forwardable: false,
    ...declaration,
    request: { name: `${name}Request`, versions, flexible, fields: request },
    response: { name: `${name}Response`, versions, flexible, fields: response, lenient: true },
  }
}

export function message<S extends Shape>(declaration: Message<S>): Message<S> {
  return declaration
}

/** A message inside a record. `type` is its number in the record's framing. */
export interface RecordSchema<S extends Shape = Shape> extends Message<S> {
  readonly type: number
}

export function record<S extends Shape>(declaration: RecordSchema<S>): RecordSchema<S> {
  return declaration
}

/** The messages of a coordinator's record. Keys have one version. */
export function keyedRecord<K extends Shape, V extends Shape>({
  name,
  type,
  versions = [0, 0],
  flexible = 0,
  key,
  value,
}: {
  readonly name: string
  readonly type: number
  /** The versions of the value. */
  readonly versions?: readonly [lowest: number, highest: number]
  readonly flexible?: number
  readonly key: K
  readonly value: V
}): { readonly key: RecordSchema<K>; readonly value: RecordSchema<V> } {
  return {
    key: { name: `${name}Key`, type, versions: [0, 0], flexible: never, fields: key },
    value: { name: `${name}Value`, type, versions, flexible, fields: value },
  }
}

export type ValueOf<M> = M extends Message<infer S> ? Value<S> : never
export type SentOf<M> = M extends Message<infer S> ? Sent<S> : never
