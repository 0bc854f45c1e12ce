/** Traces output records to the input records that caused them. */
import { groupBy } from '../../base/group-by.ts'
import { keyField, listPaths, listTokens, splitFields } from './fields.ts'
import type { Content, Sent } from './recording.ts'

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
  /** The input field that the output repeats. Null if records were paired by position. */
  readonly idPath: string | null
}

/** The share of the output that a field must explain. */
const coverageMin = 0.9
const sampleMax = 200

/** Looks for an ID that the output repeats. Failing that, pairs each key's records by position. */
export function traceOutput(
  sent: readonly Sent[],
  index: InputIndex,
  output: readonly Content[],
  stablePaths: readonly string[],
): Trace {
  const sample = output.slice(0, sampleMax)
  let best: { score: number; path: string; idPath: string } | null = null
  for (const path of stablePaths) {
    const tokens = sample.map((record) => listFieldTokens(record, path))
    for (const [idPath, ids] of index) {
      const sources = tokens.map((candidates) => findSource(candidates, ids))
      const found = sources.filter((source) => source !== null)
      const distinct = new Set(found).size
      if (found.length < sample.length * coverageMin || distinct < Math.min(2, sample.length))
        continue
      // A counter in the output can coincide with the input's IDs, but not with its keys too.
      const sameKeys = sources.filter((source, i) => source?.key === sample[i]!.key).length
      const score = distinct + sameKeys + (path === idPath ? 0.5 : 0)
      if (score > (best?.score ?? 0)) best = { score, path, idPath }
    }
  }
  if (best === null) {
    const hasKeys = stablePaths.includes(keyField)
    return {
      idPath: null,
      sources: hasKeys ? pairByPosition(sent, output) : output.map(() => null),
    }
  }
  const { path, idPath } = best
  const ids = index.get(idPath)!
  return { idPath, sources: output.map((record) => findSource(listFieldTokens(record, path), ids)) }
}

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
  const isOneToOne = [...outputs].every(
    ([key, records]) => key !== null && inputs.get(key)?.length === records.length,
  )
  if (!isOneToOne) return output.map(() => null)
  const positions = new Map<string | null, number>()
  return output.map(({ key }) => {
    const position = positions.get(key) ?? 0
    positions.set(key, position + 1)
    return inputs.get(key)![position]!
  })
}
