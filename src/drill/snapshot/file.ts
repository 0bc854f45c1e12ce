/** The snapshot file: a line that describes it, then a line for each output record. */
import { createHash } from 'node:crypto'
import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { UserError } from '../../base/user-error.ts'
import { membersOf } from '../../record-json/json-text.ts'
import { base64In } from '../../record-json/record-json.ts'
import { formatPath, type Pattern, readSnapshotPath } from '../field-path.ts'
import type { InputRecord } from '../input.ts'
import {
  formatJson,
  formatPart,
  makeArray,
  makeObject,
  type Node,
  parseBytes,
  parseParts,
  sortMembers,
} from '../record-tree.ts'
import type { Mask } from './mask.ts'
import type { Output } from './pair.ts'
import { isShape } from './shapes.ts'
import type { SchemaPart } from './structure.ts'

export interface Snapshot {
  readonly reads: ReadonlyMap<string, SavedInput>
  readonly writes: ReadonlyMap<string, SavedTopic>
  /** The `--ignore` paths with which it was saved. Their fields aren't in it. */
  readonly ignored: readonly Pattern[]
  /** Absent from the snapshots of 0.1.0, as are the traits of topics and records. */
  readonly otherTopics?: OtherTopics | undefined
}

/** Whether both runs wrote to the topic, or only one. */
export type OtherTopics = ReadonlyMap<string, 'always' | 'sometimes'>

export interface SavedInput {
  readonly records: number
  readonly partitions: number
  readonly sha256: string
}

export interface SavedTopic {
  readonly noise: readonly Mask[]
  readonly records: readonly SavedRecord[]
  readonly traits?: TopicTraits | undefined
}

export interface TopicTraits {
  /** The arrays whose order varies. They are saved sorted. */
  readonly shuffled: readonly Pattern[]
  /** By the path of a varying value. */
  readonly shapes: Readonly<Record<string, string>>
  readonly structures: { readonly [part in SchemaPart]?: readonly string[] }
}

/** A trait is absent if the runs don't agree on it. */
export interface SavedRecord extends Output {
  readonly partition?: number | undefined
  /** Its position, from 1, among its key's records from the same input partition. */
  readonly order?: number | undefined
  /** By path, the stable words of varying texts. */
  readonly words?: Readonly<Record<string, readonly string[]>> | undefined
}

interface TopicHeader extends Partial<Omit<TopicTraits, 'shuffled'>> {
  readonly records: number
  readonly varies: Record<string, Mask['type'][]>
  readonly shuffled?: readonly string[]
}

const formatName = 'jackdaw-drill-snapshot'
const formatVersion = 1
const parts = ['key', 'value', 'headers', 'keySchema', 'schema']

export const parseInput = ({ bytes }: InputRecord): Node =>
  sortMembers(
    parseParts({ ...bytes, headers: bytes.headers.map(({ key, value }) => [key, value]) }),
  )

/** The layout of the file, such as its line endings, doesn't count. */
export function hashInput(records: readonly InputRecord[]): string {
  const hash = createHash('sha256')
  for (const record of records) {
    const { timestamp, partition } = record.bytes
    hash.update(`${timestamp} ${partition} ${formatJson(parseInput(record))}\n`)
  }
  return hash.digest('hex')
}

/** The members of a record's line, without the braces. */
export function formatRecord({ children }: Node): string {
  return parts
    .flatMap((part) => {
      const node = children!.get(part)
      if (node === undefined || (part === 'headers' && node.children?.size === 0)) return []
      return `"${part}":${part === 'headers' ? formatJson(node) : formatPart(node)}`
    })
    .join(',')
}

/** It has no time and no varying value, so saving the same output again gives the same file. */
export function formatSnapshot({ reads, writes, ignored, otherTopics }: Snapshot): string {
  const sorted = <T>(map: ReadonlyMap<string, T>) => [...map].sort(([a], [b]) => (a < b ? -1 : 1))
  const describeTopic = ({ records, noise, traits }: SavedTopic): TopicHeader => {
    const byPath = sorted(groupBy(noise, ({ pattern }) => formatPath(pattern)))
    const types = byPath.map(([path, masks]) => [
      path,
      [...new Set(masks.map(({ type }) => type))].sort(),
    ])
    return {
      records: records.length,
      varies: Object.fromEntries(types),
      ...(traits && {
        shuffled: traits.shuffled.map(formatPath).sort(),
        shapes: traits.shapes,
        structures: traits.structures,
      }),
    }
  }
  const header = {
    format: formatName,
    version: formatVersion,
    reads: Object.fromEntries(sorted(reads)),
    writes: Object.fromEntries(sorted(writes).map(([name, topic]) => [name, describeTopic(topic)])),
    ignored: ignored.map(formatPath).sort(),
    otherTopics: otherTopics && Object.fromEntries(otherTopics),
  }
  const lines = sorted(writes).flatMap(([topic, { records }]) =>
    records
      .map(({ input, tree, partition, order, words }) => {
        const members = [
          JSON.stringify({ topic, input }).slice(1, -1),
          formatRecord(tree),
          JSON.stringify({ partition, order, words }).slice(1, -1),
        ]
        const line = `{${members.filter(Boolean).join(',')}}`
        return {
          line,
          order: `${input?.replace(/\d+(?=:|$)/g, (n) => n.padStart(9, '0')) ?? '~'} ${line}`,
        }
      })
      .sort((a, b) => (a.order < b.order ? -1 : Number(a.order > b.order)))
      .map(({ line }) => line),
  )
  return [JSON.stringify(header), ...lines].map((line) => `${line}\n`).join('')
}

export function parseSnapshot(text: string, file: string): Snapshot {
  const lines = text.split('\n').map((line) => line.trim())
  if (!lines[0]!.includes(`"${formatName}"`)) {
    const isConflict = /^<{7} /m.test(text)
    throw new UserError(
      `${file} ${isConflict ? 'has a merge conflict' : "isn't a snapshot"}; create one with --save`,
    )
  }
  let number = 1
  try {
    const header = JSON.parse(lines[0]!)
    if (header.version !== formatVersion) {
      throw new UserError(
        `${file} has format version ${header.version}, and this Jackdaw reads version ${formatVersion}; upgrade Jackdaw, or save the snapshot again`,
      )
    }
    const reads = new Map(Object.entries<SavedInput>(header.reads))
    ensure([...reads.values()].every(({ records, sha256 }) => records > 0 && sha256.length > 0))
    const declared = Object.entries<TopicHeader>(header.writes)
    const writes = new Map(
      declared.map(([topic, { varies, shuffled, shapes = {}, structures = {} }]) => {
        const noise = Object.entries(varies).flatMap(([path, types]) =>
          types.map((type) => ({ pattern: parsePath(path), type })),
        )
        ensure(Object.values(shapes).every(isShape))
        const traits = shuffled && { shuffled: shuffled.map(parsePath), shapes, structures }
        return [topic, { noise, traits, records: [] as SavedRecord[] }]
      }),
    )
    const ignored = (header.ignored as string[]).map(parsePath)
    for (number = 2; number <= lines.length; number++) {
      const line = lines[number - 1]!
      if (line === '') continue
      const { topic, input, partition, order, words } = JSON.parse(line)
      ensure(input === null || typeof input === 'string')
      writes.get(topic)!.records.push({ input, tree: parseRecord(line), partition, order, words })
    }
    for (const [topic, { records }] of declared) {
      const { length } = writes.get(topic)!.records
      if (length === records) continue
      throw new UserError(
        `${file} should have ${plural(records, 'record')} of ${topic}, but has ${length}; save the snapshot again`,
      )
    }
    const otherTopics = header.otherTopics && new Map(Object.entries(header.otherTopics))
    return { reads, writes, ignored, otherTopics }
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof TypeError)) throw error
    throw new UserError(`${file}, line ${number} is damaged; save the snapshot again`)
  }
}

function ensure(isValid: boolean): void {
  if (!isValid) throw new SyntaxError()
}

function parsePath(path: string): Pattern {
  const pattern = readSnapshotPath(path)
  ensure(pattern !== null)
  return pattern!
}

function parseRecord(line: string): Node {
  const members = new Map(membersOf(line).map(({ name, text }) => [name, text]))
  const parseHeader = (value: unknown): Node =>
    Array.isArray(value)
      ? makeArray(value.map(parseHeader))
      : parsePart(JSON.stringify(value), 'headers')
  const headers = Object.entries(JSON.parse(members.get('headers') ?? '{}'))
  return sortMembers(
    makeObject([
      ...parts.flatMap((part) =>
        part === 'headers' || !members.has(part)
          ? []
          : [[part, parsePart(members.get(part)!, part)] as const],
      ),
      ['headers', makeObject(headers.map(([name, value]) => [name, parseHeader(value)]))],
    ]),
  )
}

function parsePart(json: string, part: string): Node {
  if (json === 'null') return parseBytes(null, part)
  const base64 = base64In(json)
  if (base64 !== null) return parseBytes(Buffer.from(base64, 'base64'), part)
  return parseBytes(Buffer.from(json.startsWith('"') ? JSON.parse(json) : json), part)
}
