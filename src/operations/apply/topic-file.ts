/**
 * Reads a file of topics, in YAML or JSON:
 *
 *   topics:
 *     orders: { partitions: 3, config: { retention.ms: 86400000 }, records: [{ value: 7 }] }
 *     invoices: 3
 *     audit:
 */

import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
  parseDocument,
  type YAMLError,
} from 'yaml'
import { expandConfigDuration } from '../../base/duration.ts'
import { nearest } from '../../base/nearest.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { readTextFile } from '../../host/files.ts'
import { findMeantConfig } from '../../protocol/configs/meant-config.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import { topicNameFault } from '../../protocol/names.ts'
import { readRecordJson, type WrittenRecord } from '../../record-json/record-json.ts'
import type { SchemaType } from '../../schemas/format.ts'
import { findAliasFault } from './aliases.ts'
import { formatJson, isTypedNumber, keepAsTyped } from './as-typed.ts'
import { findBareKeys } from './bare-keys.ts'
import { findJsonComment } from './json-comments.ts'
import {
  type ClusterSettings,
  formatValue,
  isObject,
  isText,
  readSettings,
  settingKeys,
} from './settings-file.ts'

/** Keys and indexes from the top of the file to a value. */
export type Path = readonly (string | number)[]

export interface Given<T> {
  readonly value: T
  readonly path: Path
}

export interface WantedTopic {
  readonly name: string
  readonly path: Path
  /** Null if the file leaves it to the cluster. */
  readonly partitions: Given<number> | null
  readonly replicas: Given<number> | null
  /** Null as a value restores the cluster's default. */
  readonly configs: ReadonlyMap<string, Given<string | null>>
  /** Written only if the topic has never had a record. */
  readonly records: readonly WantedRecord[]
  readonly schemas: { readonly [part in RecordPart]?: WantedSchema }
}

export interface WantedRecord extends Given<WrittenRecord> {
  /** The record as one line of JSON. */
  readonly json: string
}

/** Each has a schema of its own, and a subject: `orders-key`, `orders-value`. */
export const recordParts = ['key', 'value'] as const
export type RecordPart = (typeof recordParts)[number]

export interface WantedSchema {
  readonly path: Path
  /**
   * A path that is relative to the file of topics, or the schema itself. Null: the schema that the
   * file has for the subject elsewhere.
   */
  readonly source: string | { readonly schemaType: SchemaType; readonly text: string } | null
  /** By default, that of the topic, or the name of the reference. */
  readonly subject: string | undefined
  /** The Protobuf message of the topic's records. By default it is the first one. */
  readonly message?: string | undefined
  /** The schemas that this one uses, by the names that it has for them. */
  readonly references: ReadonlyMap<string, WantedSchema>
}

export interface Fault {
  readonly path: Path
  readonly message: string
}

export interface TopicFile {
  readonly topics: readonly WantedTopic[]
  readonly settings: ClusterSettings
  /**
   * Creates an error with a line for each fault, which has the name of the file and the line
   * number.
   */
  errorOf(faults: readonly Fault[]): ClusterError
}

export function readTopicFile(path: string): TopicFile {
  return parseTopicFile(textOf(path), path)
}

function textOf(path: string): string {
  try {
    return readTextFile(path)
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    throw new ClusterError(
      isMissing ? `there is no file ${path}` : `${path}: ${(error as Error).message}`,
    )
  }
}

/** Throws a ClusterError that names all faults. */
export function parseTopicFile(text: string, name: string): TopicFile {
  const lines = new LineCounter()
  const options = {
    // With bigints, integers of 64 bits keep all their digits.
    intAsBigInt: true,
    merge: true,
    stringKeys: true,
    prettyErrors: false,
  }
  const documents = parseAllDocuments(text, { ...options, lineCounter: lines })
  const errorAt = (faults: readonly { offset: number; message: string }[]) => {
    const places = faults.map(
      ({ offset, message }) => `${name}:${Math.max(1, lines.linePos(offset).line)}: ${message}`,
    )
    return new ClusterError(places.join('\n'))
  }
  const isManifest = documents.some((document) => isMap(document.contents) && document.has('kind'))
  // Only Kubernetes manifests may have several documents. `parseDocument` reports a second one.
  const read = isManifest || documents.length === 1 ? documents : [parseDocument(text, options)]
  const comment = findJsonComment(text, documents)
  if (comment !== null) throw errorAt([comment])
  const errors = read.flatMap((document) => document.errors.map(describeSyntaxError))
  if (errors.length > 0) throw errorAt(errors)
  const bareKeys = read.flatMap((document) => findBareKeys(document, { isManifest }))
  if (bareKeys.length > 0) throw errorAt(bareKeys)
  const aliasFault = findAliasFault(read)
  if (aliasFault !== null) throw errorAt([aliasFault])
  const locate = (path: Path) =>
    isManifest ? offsetOf(read[Number(path[0])]!, path.slice(1)) : offsetOf(read[0]!, path)
  const errorOf = (faults: readonly Fault[]) =>
    errorAt(faults.map(({ path, message }) => ({ offset: locate(path), message })))
  const reader = new Reader()
  const contents = read.map((document) => {
    keepAsTyped(document)
    return contentOf(document, errorAt)
  })
  const topics = isManifest ? reader.manifests(contents) : reader.file(contents[0])
  const settings = reader.settings(isManifest ? {} : contents[0])
  if (reader.faults.length > 0)
    throw errorOf([...reader.faults, ...topics.flatMap(misspeltConfigs)])
  return { topics, settings, errorOf }
}

const describeSyntaxError = ({ code, pos, message }: YAMLError) => ({
  offset: pos[0],
  message:
    code === 'MULTIPLE_DOCS'
      ? 'a second document begins here, but the file takes one document, with one "topics" key'
      : message,
})

/** `findAliasFault` replaces the library's limit, which counts aliases instead of their size. */
function contentOf(
  document: Document,
  errorAt: (faults: readonly { offset: number; message: string }[]) => ClusterError,
): unknown {
  try {
    return document.toJS({ maxAliasCount: -1 })
  } catch (error) {
    throw errorAt([{ offset: 0, message: (error as Error).message }])
  }
}

/**
 * The position of the last key of a path in the text. For a merged key, which is in another place,
 * the position of the nearest parent.
 */
function offsetOf(document: Document, path: Path): number {
  let node: unknown = document.contents
  let offset = path.length === 0 ? 0 : (document.contents?.range?.[0] ?? 0)
  for (const step of path) {
    const at = isAlias(node) ? node.resolve(document) : node
    if (isMap(at)) {
      const pair = at.items.find(({ key }) => isScalar(key) && String(key.value) === step)
      if (pair === undefined) break
      offset = (isScalar(pair.key) && pair.key.range?.[0]) || offset
      node = pair.value
    } else if (isSeq(at)) {
      node = at.items[Number(step)]
      offset = (node as { range?: readonly number[] }).range?.[0] ?? offset
    } else break
  }
  return offset
}

type Key = 'partitions' | 'replicas' | 'config' | 'records' | 'schema' | 'keySchema'

/** Includes the names that other tools use for the same settings. */
const topicKeys: { readonly [name: string]: Key } = {
  partitions: 'partitions',
  replicas: 'replicas',
  replicationFactor: 'replicas',
  replication_factor: 'replicas',
  replication: 'replicas',
  config: 'config',
  configs: 'config',
  records: 'records',
  schema: 'schema',
  valueSchema: 'schema',
  keySchema: 'keySchema',
}

/** Whether a line with this key and a number, or with nothing, may belong to the topic above it. */
const isSettingName = (name: string): boolean =>
  ['partitions', 'replicas'].includes(topicKeys[name] ?? '') || Object.hasOwn(topicConfigs, name)

/** The keys under which a file has the text of a schema. */
export const schemaKeys: { readonly [key: string]: SchemaType } = {
  avro: 'AVRO',
  protobuf: 'PROTOBUF',
  json: 'JSON',
}

const fileKeys = ['topics', ...settingKeys]
const listKeys = ['apiVersion', 'kind', 'metadata', 'items']
const resourceKeys = ['apiVersion', 'kind', 'metadata', 'spec', 'status']
const specKeys = ['topicName', ...Object.keys(topicKeys)]
const recordKeys = ['key', 'value', 'headers', 'partition', 'timestamp']
/** The output of `jackdaw consume` has these fields, but the broker sets new values for them. */
const givenByBroker = ['topic', 'offset', 'leaderEpoch', 'timestampType']

class Reader {
  readonly faults: Fault[] = []

  #fault(path: Path, message: string): void {
    this.faults.push({ path, message })
  }

  file(content: unknown): WantedTopic[] {
    if (!isObject(content) || !('topics' in content)) {
      this.#fault([], 'the file has no "topics" key')
      return []
    }
    const { missing, ...declared } = content
    if (missing !== undefined) {
      this.#fault(
        ['missing'],
        'this export is incomplete; export again, or add the parts that "missing" lists and remove that key',
      )
    }
    this.#checkKeys(declared, [], fileKeys)
    const { topics } = content
    if (topics === null) return []
    if (Array.isArray(topics)) return this.#list(topics)
    if (isObject(topics)) {
      return Object.entries(topics).map(([name, given]) =>
        this.#topic(name, given, ['topics', name]),
      )
    }
    this.#fault(['topics'], '"topics" must be a list of names, or a mapping with one key per topic')
    return []
  }

  /** Reads Strimzi's `KafkaTopic` resources. Paths start with the index of the document. */
  manifests(documents: readonly unknown[]): WantedTopic[] {
    const topics = documents.flatMap((document, index) => this.#resource(document, [index]))
    const seen = new Set<string>()
    for (const { name, path } of topics) {
      if (seen.has(name)) this.#fault(path, `topic ${name} is listed twice`)
      seen.add(name)
    }
    return topics
  }

  #resource(resource: unknown, path: Path): WantedTopic[] {
    if (resource === null) return []
    const { kind, items, metadata, spec = null } = isObject(resource) ? resource : {}
    if ((kind === 'List' || kind === 'KafkaTopicList') && Array.isArray(items)) {
      this.#checkKeys(resource, path, listKeys)
      return items.flatMap((item, index) => this.#resource(item, [...path, 'items', index]))
    }
    const { topicName, ...settings } = isObject(spec) ? spec : {}
    const name = topicName ?? (isObject(metadata) ? metadata.name : undefined)
    if (kind === 'KafkaTopic') this.#checkPlaces(resource, path)
    if (kind !== 'KafkaTopic') {
      const found = kind === undefined ? 'has no kind' : `is a ${formatValue(kind)}`
      this.#fault(
        [...path, 'kind'],
        `only KafkaTopic resources can be applied, but this one ${found}`,
      )
    } else if (name === undefined || !isText(name)) {
      this.#fault([...path, 'kind'], 'a KafkaTopic needs metadata.name or spec.topicName')
    } else return [this.#topic(String(name), isObject(spec) ? settings : spec, [...path, 'spec'])]
    return []
  }

  /** Other keys of `metadata` are Kubernetes' own business. */
  #checkPlaces(resource: unknown, path: Path): void {
    const { metadata, ...own } = isObject(resource) ? resource : {}
    const refuse = (...keys: string[]) => {
      const place = keys.at(-1) === 'spec' ? 'beside "metadata"' : 'under "spec"'
      this.#fault([...path, ...keys], `"${keys.at(-1)}" belongs ${place}; check its indentation`)
    }
    for (const [key, value] of Object.entries(isObject(metadata) ? metadata : {})) {
      if (key === 'spec' || specKeys.includes(key)) refuse('metadata', key)
      // The value of a label or an annotation is never a mapping.
      else if (isObject(value) && isObject(value.spec) && !isTypedNumber(value.spec))
        refuse('metadata', key, 'spec')
    }
    for (const key of Object.keys(own)) {
      if (specKeys.includes(key)) refuse(key)
      else if (!resourceKeys.includes(key)) this.#unknownKey([...path, key], resourceKeys)
    }
  }

  settings(content: unknown): ClusterSettings {
    return readSettings(isObject(content) ? content : {}, {
      fault: (path, message) => this.#fault(path, message),
      unknownKey: (path, known) => this.#unknownKey(path, known),
    })
  }

  #list(entries: readonly unknown[]): WantedTopic[] {
    const seen = new Set<string>()
    return entries.flatMap((entry, index) => {
      const path = ['topics', index]
      const { name: given, ...settings } = isObject(entry) ? entry : { name: entry }
      if (!isText(given) || given === undefined) {
        this.#fault(
          path,
          'a topic in a list must be a name, or a mapping such as {name: orders, partitions: 3}',
        )
        return []
      }
      const name = String(given)
      if (seen.has(name)) this.#fault(path, `topic ${name} is listed twice`)
      seen.add(name)
      return [this.#topic(name, settings, path)]
    })
  }

  #topic(name: string, given: unknown, path: Path): WantedTopic {
    const invalid = topicNameFault(name)
    if (invalid !== null) this.#fault(path, invalid)
    if (given === null || isNumber(given)) {
      if (path[0] === 'topics' && isSettingName(name)) {
        const advice = `indent it under its topic, or write "${name}: {}" for a topic of that name`
        this.#fault(path, `"${name}" is a setting of a topic; ${advice}`)
      }
      const partitions = given === null ? null : this.#count(given, path, 'partitions')
      const nothing = { replicas: null, configs: new Map(), records: [], schemas: {} }
      return { name, path, partitions, ...nothing }
    }
    if (!isObject(given)) {
      this.#fault(
        path,
        `topic ${name} must be a partition count, or a mapping with keys such as "partitions"`,
      )
    }
    const found = new Map<Key, Given<unknown>>()
    for (const [key, value] of Object.entries(isObject(given) ? given : {})) {
      const place = [...path, key]
      const meant = Object.hasOwn(topicKeys, key) ? topicKeys[key] : undefined
      if (meant === undefined) this.#unknownKey(place, Object.keys(topicKeys))
      else if (found.has(meant)) this.#fault(place, `"${key}" sets "${meant}" a second time`)
      else if (value !== null) found.set(meant, { value, path: place })
    }
    const countOf = (key: Key) => {
      const count = found.get(key)
      return count === undefined ? null : this.#count(count.value, count.path, key)
    }
    return {
      name,
      path,
      partitions: countOf('partitions'),
      replicas: countOf('replicas'),
      configs: this.#configs(found.get('config')),
      records: this.#records(found.get('records')),
      schemas: {
        ...this.#schemaOf('key', found.get('keySchema')),
        ...this.#schemaOf('value', found.get('schema')),
      },
    }
  }

  #schemaOf(part: RecordPart, given: Given<unknown> | undefined): WantedTopic['schemas'] {
    const schema = given && this.#schema(given.value, given.path)
    return schema ? { [part]: schema } : {}
  }

  #schema(given: unknown, path: Path): WantedSchema | null {
    if (typeof given === 'string') {
      return { path, source: given, subject: undefined, references: new Map() }
    }
    const texts = Object.keys(schemaKeys)
    const content = isObject(given) ? given : {}
    this.#checkKeys(content, path, ['file', ...texts, 'subject', 'references', 'message'])
    const { subject, references, message } = content
    if (message !== undefined && typeof message !== 'string') {
      this.#fault([...path, 'message'], '"message" must be the name of a Protobuf message')
      return null
    }
    if (subject !== undefined && typeof subject !== 'string') {
      this.#fault([...path, 'subject'], '"subject" must be a string')
      return null
    }
    const sources = ['file', ...texts].filter((key) => key in content)
    const [source] = sources
    const text = source === undefined ? null : content[source]
    const isElsewhere = source === undefined && subject !== undefined
    if (!isElsewhere && (sources.length !== 1 || typeof text !== 'string')) {
      const rule = `a schema must be a file name, or a mapping with one of the keys file, ${texts.join(', ')}`
      this.#fault(path, rule)
      return null
    }
    if (references !== undefined && !isObject(references)) {
      this.#fault([...path, 'references'], '"references" must be a mapping with one key per schema')
      return null
    }
    if (references !== undefined && isElsewhere)
      this.#fault([...path, 'references'], `"references" belongs where ${subject} has its schema`)
    const used = Object.entries(references ?? {}).flatMap(([name, each]) => {
      const schema = this.#schema(each, [...path, 'references', name])
      if (schema?.message !== undefined)
        this.#fault([...schema.path, 'message'], `"message" belongs to a topic's own schema`)
      return schema === null ? [] : [[name, schema] as const]
    })
    const schemaType = schemaKeys[source ?? '']
    return {
      path,
      source: schemaType === undefined ? (text as string | null) : { schemaType, text: `${text}` },
      subject,
      message,
      references: new Map(used),
    }
  }

  #count(value: unknown, path: Path, key: string): Given<number> | null {
    const count = isNumber(value) ? Number(value) : Number.NaN
    if (Number.isInteger(count) && count >= 1) return { value: count, path }
    this.#fault(path, `"${key}" must be a positive integer`)
    return null
  }

  #configs(given: Given<unknown> | undefined): Map<string, Given<string | null>> {
    if (given === undefined) return new Map()
    if (!isObject(given.value)) {
      this.#fault(given.path, '"config" must be a mapping of config names to values')
      return new Map()
    }
    return new Map(
      Object.entries(given.value).map(([name, value]) => {
        const path = [...given.path, name]
        if (value !== null && ![value].flat().every(isText)) {
          this.#fault(path, `${name} must be a string, a number or a list of them`)
        }
        return [
          name,
          { value: value === null ? null : expandConfigDuration(name, formatValue(value)), path },
        ]
      }),
    )
  }

  #records(given: Given<unknown> | undefined): WantedRecord[] {
    if (given === undefined) return []
    if (!Array.isArray(given.value)) {
      this.#fault(given.path, '"records" must be a list')
      return []
    }
    return given.value.flatMap((each: unknown, index) => {
      const path = [...given.path, index]
      const record = isObject(each) && !isTypedNumber(each) ? each : { value: each }
      const ignored = 'key' in record || 'value' in record ? givenByBroker : []
      const unknown = Object.keys(record).filter(
        (key) => ![...recordKeys, ...ignored].includes(key),
      )
      for (const key of unknown) this.#unknownKey([...path, key], recordKeys)
      if (unknown.length > 0) return []
      try {
        const json = formatJson(record)
        return [{ value: readRecordJson(json), path, json }]
      } catch (error) {
        this.#fault(path, (error as Error).message)
        return []
      }
    })
  }

  #checkKeys(content: unknown, path: Path, known: readonly string[]): void {
    for (const key of Object.keys(isObject(content) ? content : {})) {
      if (!known.includes(key)) this.#unknownKey([...path, key], known)
    }
  }

  #unknownKey(path: Path, known: readonly string[]): void {
    const key = String(path.at(-1))
    const meant = nearest(key, known)
    const advice =
      meant === null ? `valid keys are ${known.join(', ')}` : `did you mean "${meant}"?`
    this.#fault(path, `unknown key "${key}"; ${advice}`)
  }
}

/** Templates often quote numbers. */
const isNumber = (value: unknown): boolean =>
  typeof value === 'number' ||
  typeof value === 'bigint' ||
  (typeof value === 'string' && /^[\d+][\w.]*$/.test(value))

/** For a file with other faults, about which the cluster is not asked. */
export function misspeltConfigs({ name, configs }: WantedTopic): Fault[] {
  return [...configs].flatMap(([config, { path, value }]) => {
    const meant = findMeantEntry(config, value)
    const message = `topic ${name}: Unknown topic config name: ${config}; did you mean "${meant}"?`
    return meant === null ? [] : [{ path, message }]
  })
}

/** The config that an unknown name stands for, as a file spells it: `retention.ms: 30d`. */
export function findMeantEntry(config: string, value: string | null | undefined): string | null {
  const meant = findMeantConfig('topic', config, value ?? undefined, { takesDurations: true })
  return meant?.replace('=', ': ') ?? null
}
