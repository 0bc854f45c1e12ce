/**
 * Checks the schema IDs in the records of one topic, and translates those that `judgeId` allows.
 * IDs have a fixed size, so they are changed in place:
 *
 *   | 0 | id (int32) | data |        __value_schema_id: | 1 | guid (16 bytes) | …
 */
import { UserError } from '../../base/user-error.ts'
import type { CurrentRecord } from '../../protocol/batch/cursor.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { recordHeaders } from '../../protocol/batch/reader.ts'
import type { Registration, SchemaVersion } from '../../registry/client/schema-registry.ts'
import { uuidText } from '../../schemas/guid.ts'
import { type Evidence, explainRefusal, judgeId, type Part, type Verdict } from './id-rules.ts'
import type { SchemaCatalog } from './schema-catalog.ts'
import type { Schemas } from './schemas.ts'

const frameSize = 5
const numberSize = 8
const guidEnd = 17
const headerMark = '_schema_id'

export type IdContext = {
  /** Null if the source's registry is unknown. */
  readonly source: SchemaCatalog | null
  /** The target's schemas before the copy. */
  readonly target: SchemaCatalog
  /** Predicts whether the version's ID won't mean the same in the target. */
  willConflict(version: SchemaVersion, subject: string): boolean
  /** Returns a test of whether data is valid for the schema. */
  loadValidator(version: SchemaVersion): Promise<(data: Uint8Array) => boolean>
}

export type PartFacts = Pick<Evidence, 'part' | 'choice' | 'hasSubject'> & {
  /** `TOPIC-key` or `TOPIC-value`, in the source and in the target. */
  readonly name: string
  readonly nameInTarget: string
}

/** One ID in the keys or in the values. */
type Usage = { -readonly [Name in keyof Evidence]: Evidence[Name] } & {
  readonly id: number
  readonly facts: PartFacts
  readonly versions: readonly SchemaVersion[]
  readonly fits: (data: Uint8Array) => boolean
  /** A record with the ID, and if possible one that doesn't fit. */
  place: string
  /** The scan has validated all of its records. */
  isScanned: boolean
  /** Null until the schema is in the target. */
  targetId: number | null
}

export class RecordIds {
  /** The number of keys and values whose ID was rewritten. */
  changed = 0
  /** The number of keys and values that start like ones with a schema, but have no known schema. */
  unknown = 0
  readonly #context: IdContext
  readonly #topic: string
  readonly #parts: Record<Part, PartFacts>
  /** Only IDs that one of the registries has, so arbitrary bytes can't make these grow. */
  readonly #usages = { key: new Map<number, Usage>(), value: new Map<number, Usage>() }
  readonly #guids = new Map<string, Registration | null>()
  #schemas: Schemas | null = null
  #isScanning = true

  constructor(context: IdContext, topic: string, parts: Record<Part, PartFacts>) {
    this.#context = context
    this.#topic = topic
    this.#parts = parts
  }

  get hasRegistry(): boolean {
    return this.#context.source !== null
  }

  /** The parts whose IDs will be rewritten, according to the scan. Throws if an ID is refused. */
  judgeScan(): Part[] {
    const translated = this.#listUsages().filter((usage) => this.#judge(usage) === 'translate')
    return [...new Set(translated.map(({ part }) => part))]
  }

  /** Brings the schemas that the scan has found, and judges their IDs again by the real outcome. */
  async bringScanned(schemas: Schemas | null): Promise<void> {
    this.#schemas = schemas
    for (const usage of this.#listUsages()) {
      usage.isScanned = usage.conflicts
      if (this.#judge(usage) !== 'plain') await this.#bring(usage)
    }
    this.judgeScan()
    this.#isScanning = false
  }

  /**
   * Before `bringScanned`, this only collects evidence. Afterwards it translates the record, or
   * throws if that isn't possible. Returns a promise only if it has to ask a registry.
   */
  prepare(record: CurrentRecord, partition: number): Promise<void> | null {
    const { bytes, keyStart, valueStart } = record
    const isMarked = hasMark(record)
    if (bytes[keyStart] !== 0 && bytes[valueStart] !== 0 && !isMarked) return null
    const headers = isMarked ? recordHeaders(record) : []
    const key = this.#prepare(record, partition, headers, 'key')
    if (key === null) return this.#prepare(record, partition, headers, 'value')
    return key.then(() => this.#prepare(record, partition, headers, 'value') ?? undefined)
  }

  #prepare(
    record: CurrentRecord,
    partition: number,
    headers: readonly Header[],
    part: Part,
  ): Promise<void> | null {
    const { bytes } = record
    const start = part === 'key' ? record.keyStart : record.valueStart
    const end = part === 'key' ? record.keyEnd : record.valueEnd
    const facts = this.#parts[part]
    if (start < 0 || facts.choice === 'keep') return null
    const header = headers.findLast(({ key }) => key === `__${part}${headerMark}`)?.value
    if (header && header.length >= guidEnd && header[0] === 1) {
      return this.#isScanning ? null : this.#translateGuid(header.subarray(1, guidEnd))
    }
    if (bytes[start] !== 0 || end - start < frameSize) return null
    const id =
      (bytes[start + 1]! << 24) |
      (bytes[start + 2]! << 16) |
      (bytes[start + 3]! << 8) |
      bytes[start + 4]!
    if (id <= 0) return null
    const usage = this.#usages[part].get(id)
    const { source, target } = this.#context
    if (usage === undefined && !source?.hasId(id) && !target.hasId(id) && !isDeclared(facts)) {
      if (!this.#isScanning) this.unknown++
      return null
    }
    if (usage === undefined) {
      return this.#addUsage(facts, id, this.#locate(record, partition, part)).then(
        () => this.#prepare(record, partition, headers, part) ?? undefined,
      )
    }
    if (!usage.conflicts && usage.candidates > 0) return null
    if (end - start !== numberSize) usage.areNumbers = false
    const needsCheck = !usage.isScanned && !usage.hasMisfit && usage.candidates > 0
    if (needsCheck && !usage.fits(bytes.subarray(start + frameSize, end))) {
      usage.hasMisfit = true
      usage.place = this.#locate(record, partition, part)
    }
    // Later records can still show that an undeclared ID is a coincidence, but nothing else.
    if (this.#isScanning && usage.areNumbers && !isDeclared(facts)) return null
    const verdict = this.#judge(usage)
    if (this.#isScanning) return null
    if (verdict === 'plain') this.unknown++
    if (verdict !== 'translate') return null
    Buffer.from(bytes.buffer, bytes.byteOffset + start, frameSize).writeInt32BE(usage.targetId!, 1)
    this.changed++
    return null
  }

  #locate(record: CurrentRecord, partition: number, part: Part): string {
    return `the ${part} at offset ${record.offset()} of ${this.#topic}-${partition}`
  }

  async #addUsage(facts: PartFacts, id: number, place: string): Promise<void> {
    const { source, target, willConflict, loadValidator } = this.#context
    const versions = source?.resolve(id, facts.name) ?? []
    const validators = await Promise.all(versions.map(loadValidator))
    const usage: Usage = {
      ...{ ...facts, id, facts, versions, place },
      candidates: versions.length,
      conflicts:
        versions.length === 0
          ? target.hasId(id)
          : versions.some((version) => willConflict(version, facts.nameInTarget)),
      fits: (data) => validators.some((isValid) => isValid(data)),
      ...{ hasMisfit: false, areNumbers: true, isScanned: false, targetId: null },
    }
    if (!this.#isScanning) await this.#bring(usage)
    this.#usages[facts.part].set(id, usage)
  }

  async #bring(usage: Usage): Promise<void> {
    if (this.#schemas === null || usage.versions.length === 0) return
    const ids: number[] = []
    for (const version of usage.versions) ids.push((await this.#schemas.bring(version)).id)
    usage.targetId = ids[0]!
    usage.conflicts = ids.some((id) => id !== usage.id)
    if (usage.versions.length > 1) return
    const { facts, versions, targetId } = usage
    if (await this.#schemas.resolvesAlike(versions[0]!, targetId, facts)) return
    throw new UserError(
      `${usage.place} has schema ID ${usage.id}, but consumers of the copy would find a schema ` +
        `of another context under ID ${targetId}\nUse --keep-ids ${facts.name} to copy the bytes unchanged.`,
    )
  }

  #judge(usage: Usage): Verdict {
    const verdict = judgeId(usage)
    if (verdict === 'keep' || verdict === 'translate' || verdict === 'plain') return verdict
    throw new UserError(explainRefusal(verdict, { ...usage, name: usage.facts.name }))
  }

  #listUsages(): Usage[] {
    return [...this.#usages.key.values(), ...this.#usages.value.values()]
  }

  /** The header itself says that there is a schema, and a GUID can't refer to a different one. */
  #translateGuid(guid: Uint8Array): Promise<void> | null {
    const text = uuidText(guid)
    const found = this.#guids.get(text)
    if (found === undefined && this.#schemas !== null) {
      return this.#schemas.bringGuid(text).then((brought) => {
        this.#guids.set(text, brought)
        this.#translateGuid(guid)
      })
    }
    if (!found) this.unknown++
    else if (found.guid !== undefined && found.guid !== text) {
      guid.set(Buffer.from(found.guid.replaceAll('-', ''), 'hex'))
      this.changed++
    }
    return null
  }
}

const isDeclared = ({ choice, hasSubject }: PartFacts): boolean =>
  choice === 'translate' || hasSubject

function hasMark({ bytes, headersStart, headersEnd }: CurrentRecord): boolean {
  if (headersEnd - headersStart <= guidEnd + headerMark.length) return false
  const { buffer, byteOffset } = bytes
  return Buffer.from(buffer, byteOffset + headersStart, headersEnd - headersStart).includes(
    headerMark,
  )
}
