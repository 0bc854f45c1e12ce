/** The snapshot file: a line that describes it, then a line for each output record. */
import { createHash } from 'node:crypto'
import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { UserError } from '../../base/user-error.ts'
import { membersOf } from '../../record-json/json-text.ts'
import { base64In } from '../../record-json/record-json.ts'
import { formatPath, type Pattern, readPath } from '../field-path.ts'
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

export interface Snapshot {
  readonly reads: ReadonlyMap<string, SavedInput>
  readonly writes: ReadonlyMap<string, SavedTopic>
  /** The `--ignore` paths with which it was saved. Their fields aren't in it. */
  readonly ignored: readonly Pattern[]
}

export interface SavedInput {
  readonly records: number
  readonly partitions: number
  readonly sha256: string
}

export interface SavedTopic {
  readonly noise: readonly Mask[]
  readonly records: readonly Output[]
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
export function formatSnapshot({ reads, writes, ignored }: Snapshot): string {
  const sorted = <T>(map: ReadonlyMap<string, T>) => [...map].sort(([a], [b]) => (a < b ? -1 : 1))
  const describeTopic = ({ records, noise }: SavedTopic) => {
    const byPath = sorted(groupBy(noise, ({ pattern }) => formatPath(pattern)))
    const types = byPath.map(([path, masks]) => [
      path,
      [...new Set(masks.map(({ type }) => type))].sort(),
    ])
    return { records: records.length, varies: Object.fromEntries(types) }
  }
  const header = {
    format: formatName,
    version: formatVersion,
    reads: Object.fromEntries(sorted(reads)),
    writes: Object.fromEntries(sorted(writes).map(([name, topic]) => [name, describeTopic(topic)])),
    ignored: ignored.map(formatPath).sort(),
  }
  const lines = sorted(writes).flatMap(([topic, { records }]) =>
    records
      .map(({ input, tree }) => {
        const members = [JSON.stringify({ topic, input }).slice(1, -1), formatRecord(tree)]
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
    const declared = Object.entries<{ records: number; varies: Record<string, Mask['type'][]> }>(
      header.writes,
    )
    const writes = new Map(
      declared.map(([topic, { varies }]) => {
        const noise = Object.entries(varies).flatMap(([path, types]) =>
          types.map((type) => ({ pattern: parsePath(path), type })),
        )
        return [topic, { noise, records: [] as Output[] }]
      }),
    )
    const ignored = (header.ignored as string[]).map(parsePath)
    for (number = 2; number <= lines.length; number++) {
      const line = lines[number - 1]!
      if (line === '') continue
      const { topic, input } = JSON.parse(line)
      ensure(input === null || typeof input === 'string')
      writes.get(topic)!.records.push({ input, tree: parseRecord(line) })
    }
    for (const [topic, { records }] of declared) {
      const { length } = writes.get(topic)!.records
      if (length === records) continue
      throw new UserError(
        `${file} should have ${plural(records, 'record')} of ${topic}, but has ${length}; save the snapshot again`,
      )
    }
    return { reads, writes, ignored }
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof TypeError)) throw error
    throw new UserError(`${file}, line ${number} is damaged; save the snapshot again`)
  }
}

function ensure(isValid: boolean): void {
  if (!isValid) throw new SyntaxError()
}

function parsePath(path: string): Pattern {
  const pattern = readPath(path)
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
