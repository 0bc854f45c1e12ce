/** How a schema, as the reader, differs from the writer's schema. */
import { SchemaError } from '../../format.ts'
import type { JsonValue } from '../../json-value.ts'
import type { CombinedNode, Node } from '../model/nodes.ts'
import { valueKey } from '../value-text.ts'
import { compareArrays } from './arrays.ts'
import { compareCombined } from './combined.ts'
import { DistinctSchemas } from './distinct.ts'
import { conditionsAdded, typeChanged } from './faults.ts'
import { type Comparison, Findings } from './findings.ts'
import { compareEnums, compareNumbers, compareStrings } from './limits.ts'
import { listFindings, type PlacedFinding } from './list-findings.ts'
import { compareObjects } from './objects.ts'
import { type Pair, Pairs } from './pairs.ts'

export function findDifferences(
  writer: Node,
  reader: Node,
  { isLenient = false }: { isLenient?: boolean | undefined } = {},
): readonly PlacedFinding[] {
  return new SchemaComparison(isLenient).differences(writer, reader)
}

/** Two lists of schemas are compared each with each, which can take minutes. */
const stepsMax = 300_000

/**
 * Definitions can lead to each other in any way, so nothing is compared inside something else. Each
 * pair of nodes counts as compatible until it has been compared. If that was wrong, the pairs that
 * rely on it are compared again.
 */
class SchemaComparison implements Comparison {
  readonly isLenient: boolean
  readonly #distinct = new DistinctSchemas()
  readonly #pairs = new Pairs()
  /** What the current comparison relies on. */
  #asked: Pair[] = []
  #waiting = new Set<Pair>()
  #steps = 0

  constructor(isLenient: boolean) {
    this.isLenient = isLenient
  }

  differences(writer: Node, reader: Node): readonly PlacedFinding[] {
    const root = this.#pairs.of(writer, reader)
    const listed = new Set([root])
    // The set grows meanwhile.
    for (const pair of listed) {
      for (const each of this.#findingsOf(pair).list) {
        if ('step' in each) listed.add(this.#pairs.of(each.writer, each.reader))
      }
    }
    return listFindings(root, this.#pairs)
  }

  spend(steps: number): void {
    this.#steps += steps
    if (this.#steps > stepsMax) throw new SchemaError('there are too many types to compare')
  }

  fits(writer: Node, reader: Node): boolean {
    this.spend(1)
    const pair = this.#pairs.of(writer, reader)
    if (pair.isSimple) {
      pair.findings ??= this.#compare(pair.writer, pair.reader)
      pair.isCompatible = pair.findings.isCompatible
    } else if (pair.isCompatible) this.#asked.push(pair)
    return pair.isCompatible
  }

  /** All differences. They depend on what fits, so that must be known for certain. */
  #findingsOf(pair: Pair): Findings {
    for (;;) {
      this.#update(pair)
      const unknown = this.#asked.filter(({ findings }) => findings === undefined)
      if (unknown.length === 0) return pair.findings!
      for (const each of unknown) this.#waiting.add(each)
      // The set grows meanwhile.
      for (const each of this.#waiting) {
        this.#waiting.delete(each)
        this.#update(each)
        // Nothing can help a pair that is incompatible already.
        if (!each.isCompatible) continue
        for (const asked of this.#asked) if (asked.findings === undefined) this.#waiting.add(asked)
      }
    }
  }

  #update(pair: Pair): void {
    this.#asked = []
    pair.findings = this.#compare(pair.writer, pair.reader)
    for (const asked of this.#asked) asked.askers.add(pair)
    if (pair.findings.isCompatible || !pair.isCompatible) return
    pair.isCompatible = false
    for (const asker of pair.askers) this.#waiting.add(asker)
  }

  #compare(writer: Node, reader: Node): Findings {
    const findings = this.#compareChoices(writer, reader)
    if (findings !== undefined) return findings
    const own = new Findings(this)
    if (writer.kind === reader.kind) {
      compareNotes(writer, reader, own)
      this.#compareKinds(writer, reader, own)
    } else if (writer.kind !== 'never' && reader.kind !== 'any' && !areBytes(writer, reader)) {
      own.refuse('TYPE_CHANGED', typeChanged)
    }
    return own
  }

  /** One schema against several. It is enough if one of them fits. */
  #compareChoices(writer: Node, reader: Node): Findings | undefined {
    if ((writer.kind === 'combined') === (reader.kind === 'combined')) return undefined
    const several = (writer.kind === 'combined' ? writer : reader) as CombinedNode
    const { schemas, criterion } = several
    // The reader must fit all of its `allOf`. The writer's data fits all, so one is enough.
    const isEnough = several === writer ? criterion === 'allOf' : criterion !== 'allOf'
    if (schemas.length !== 1 && !isEnough) return undefined
    for (const schema of schemas) {
      const pair = several === writer ? ([schema, reader] as const) : ([writer, schema] as const)
      if (!this.fits(...pair)) continue
      const findings = new Findings(this)
      findings.include(...pair, { path: '' })
      if (schemas.length > 1) {
        findings.note(several === writer ? 'PRODUCT_TYPE_NARROWED' : 'SUM_TYPE_EXTENDED')
      }
      return findings
    }
    return undefined
  }

  #compareKinds(writer: Node, reader: Node, findings: Findings): void {
    if (writer.kind === 'string' && reader.kind === 'string') {
      compareStrings(writer, reader, findings)
    } else if (writer.kind === 'number' && reader.kind === 'number') {
      compareNumbers(writer, reader, findings)
    } else if (writer.kind === 'enum' && reader.kind === 'enum') {
      compareEnums(writer, reader, findings)
    } else if (writer.kind === 'const' && reader.kind === 'const') {
      const isSame = valueKey(writer.value) === valueKey(reader.value)
      if (!isSame) findings.refuse('ENUM_ARRAY_CHANGED', typeChanged, 'const')
    } else if (writer.kind === 'not' && reader.kind === 'not') {
      compareForbidden(writer.schema, reader.schema, findings)
    } else if (writer.kind === 'array' && reader.kind === 'array') {
      compareArrays(writer, reader, findings)
    } else if (writer.kind === 'object' && reader.kind === 'object') {
      compareObjects(writer, reader, findings)
    } else if (writer.kind === 'combined' && reader.kind === 'combined') {
      compareCombined(writer, reader, this.#distinct, findings)
    }
  }
}

/** Kafka Connect has changed how it writes decimals. Both ways are bytes. */
const areBytes = (writer: Node, reader: Node): boolean =>
  writer.connectType === 'bytes' && reader.connectType === 'bytes'

function compareNotes(writer: Node, reader: Node, findings: Findings): void {
  if (writer.id !== reader.id) findings.note('ID_CHANGED')
  if (writer.title !== reader.title) findings.note('TITLE_CHANGED')
  if (writer.description !== reader.description) findings.note('DESCRIPTION_CHANGED')
  if (keyOf(writer.default) !== keyOf(reader.default)) findings.note('DEFAULT_CHANGED')
}

const keyOf = (value: JsonValue | undefined): string => (value === undefined ? '' : valueKey(value))

/** What is forbidden may only shrink. */
function compareForbidden(writer: Node, reader: Node, findings: Findings): void {
  const isShrunk = findings.fits(reader, writer)
  if (isShrunk) findings.note('NOT_TYPE_NARROWED', 'not')
  else findings.refuse('NOT_TYPE_EXTENDED', conditionsAdded, 'not')
}
