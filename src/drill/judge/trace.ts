/** Traces output records to the input records that caused them. */
import { groupBy } from '../../base/group-by.ts'
import { isSmallNumber, keyField, listPaths, listTokens, splitFields } from './fields.ts'
import { type Content, partitionName, type Sent } from './recording.ts'

/** For each input field, the values that only one input record has. */
export type InputIndex = ReadonlyMap<string, ReadonlyMap<string, Sent>>

export function indexInput(sent: readonly Sent[]): InputIndex {
  const index = new Map<string, Map<string, Sent>>()
  for (const path of listPaths(sent)) {
    const groups = groupBy(sent, (record) => splitFields(record).get(path))
    const unique = [...groups].filter(([value, records]) => value && records.length === 1)
    // A field that is unique only by chance, such as an amount, makes a poor ID.
    if (unique.length < sent.length / 4) continue
    index.set(path, new Map(unique.map(([value, [record]]) => [value!, record!])))
  }
  return index
}

export interface Trace {
  /** For each output record. Null if it can't be traced. */
  readonly sources: readonly (Sent | null)[]
  /** The input field that the output repeats. Null if there is none. */
  readonly idPath: string | null
  /** The output fields that repeat it. Empty if they may just as well be counters. */
  readonly paths: readonly string[]
}

/** The share of the output that a field must explain. */
const coverageMin = 0.9
const sampleMax = 200
/** A small number that recurs more often than this on average is a quantity, not an ID. */
const repeatsMax = 5

/** An output record, and the input record that it may come from. */
type Pair = readonly [output: Content, source: Sent]

interface Candidate {
  readonly path: string
  readonly idPath: string
  readonly sources: readonly (Sent | null)[]
  readonly isId: boolean
  readonly rank: number
}

/** Looks for an ID that the output repeats. Failing that, pairs each key's records by position. */
export function traceOutput(
  sent: readonly Sent[],
  index: InputIndex,
  output: readonly Content[],
  stablePaths: readonly string[],
  cumulativePaths: readonly string[],
): Trace {
  const sample = output.slice(0, sampleMax)
  const copies = listCopies(sent, sample, stablePaths)
  const candidates: Candidate[] = []
  for (const path of stablePaths) {
    const tokens = sample.map((record) => listFieldTokens(record, path))
    for (const [idPath, ids] of index) {
      const sources = tokens.map((choices) => findSource(choices, ids))
      const pairs = sources.flatMap((source, i): Pair[] => (source ? [[sample[i]!, source]] : []))
      const distinct = new Set(pairs.map(([, source]) => source)).size
      if (pairs.length < sample.length * coverageMin || distinct < Math.min(2, sample.length))
        continue
      // A small number is an ID if the record's other fields come from the same input.
      const others = copies.filter(
        ({ from, to }) => from !== idPath && (to !== path || to === keyField),
      )
      const isProven =
        pairs.some(([, source]) => !isSmallNumber(splitFields(source).get(idPath)!)) ||
        others.some((copy) => isCopied(copy, pairs))
      const isRefuted = others.length > 0 || distinct * repeatsMax < sample.length
      if (pairs.length === 0 || (!isProven && isRefuted)) continue
      const isId = isProven || !cumulativePaths.includes(path)
      const rank = (Number(isProven) + Number(isId)) * 2 * sampleMax + distinct
      candidates.push({ path, idPath, sources, isId, rank: rank + (path === idPath ? 0.5 : 0) })
    }
  }
  const [best] = candidates.sort((a, b) => b.rank - a.rank)
  if (best === undefined) {
    const hasKeys = stablePaths.includes(keyField)
    const sources = hasKeys ? pairByPosition(sent, output) : output.map(() => null)
    return { sources, idPath: null, paths: [] }
  }
  const { path, idPath } = best
  const ids = index.get(idPath)!
  const equals = candidates.filter(
    ({ isId, sources }) => isId && sources.every((source, i) => source === best.sources[i]),
  )
  return {
    sources: output.map((record) => findSource(listFieldTokens(record, path), ids)),
    idPath,
    paths: [...new Set(equals.map((candidate) => candidate.path))],
  }
}

/** An output field whose values all occur in an input field. */
interface Copy {
  readonly from: string
  readonly to: string
}

function listCopies(
  sent: readonly Sent[],
  sample: readonly Content[],
  paths: readonly string[],
): Copy[] {
  const columns = paths.map((to) => ({ to, values: readColumn(sample, to) }))
  // A field that hardly varies agrees with any record.
  const varied = columns.filter(({ values }) =>
    [...groupBy(values, (value) => value).values()].every(
      ({ length }) => length < values.length * 0.7,
    ),
  )
  return listPaths(sent).flatMap((from) => {
    const known = new Set(readColumn(sent, from))
    return varied
      .filter(({ values }) => values.every((value) => known.has(value)))
      .map(({ to }) => ({ from, to }))
  })
}

const readColumn = (records: readonly Content[], path: string): (string | undefined)[] =>
  records.map((record) => splitFields(record).get(path))

const isCopied = ({ from, to }: Copy, pairs: readonly Pair[]): boolean =>
  pairs.every(([record, source]) => splitFields(record).get(to) === splitFields(source).get(from))

const listFieldTokens = (record: Content, path: string): Set<string> =>
  listTokens(splitFields(record).get(path) ?? '')

/** The tokens come longest first, so that a whole ID wins over one of its parts. */
function findSource(tokens: ReadonlySet<string>, ids: ReadonlyMap<string, Sent>): Sent | null {
  for (const token of tokens) {
    const source = ids.get(token)
    if (source !== undefined) return source
  }
  return null
}

function pairByPosition(sent: readonly Sent[], output: readonly Content[]): (Sent | null)[] {
  const inputs = groupBy(sent, ({ key }) => key)
  const outputs = groupBy(output, ({ key }) => key)
  const isOneToOne = [...outputs].every(([key, records]) => {
    const sources = inputs.get(key) ?? []
    // A key that is in several topics may be read in any order.
    const isOrdered = new Set(sources.map(partitionName)).size === 1
    return key !== null && sources.length === records.length && isOrdered
  })
  if (!isOneToOne) return output.map(() => null)
  const positions = new Map<string | null, number>()
  return output.map(({ key }) => {
    const position = positions.get(key) ?? 0
    positions.set(key, position + 1)
    return inputs.get(key)![position]!
  })
}
