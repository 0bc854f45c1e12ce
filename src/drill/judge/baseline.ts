/** Learns what correct output looks like from two runs without faults. */
import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { countValues, identify, keyField, listPaths, listTokens, splitFields } from './fields.ts'
import {
  type Content,
  checkTopic,
  isCommitted,
  type Placed,
  partitionName,
  type Recording,
  type Sent,
} from './recording.ts'
import { indexInput, traceOutput } from './trace.ts'

export interface Expected extends Placed {
  /** The index of the input record that caused it. Null if it can't be traced. */
  readonly source: number | null
}

export interface ExpectedTopic {
  readonly topic: string
  readonly records: readonly Expected[]
  /**
   * Sets of fields that each tell the records apart, the complete one first. A field can agree in
   * both runs and still change after a restart, as a counter does, so the judge tries them all.
   */
  readonly identities: readonly (readonly string[])[]
  /** The fields that differed between the runs. */
  readonly ignoredPaths: readonly string[]
  /** Records that must keep their order: they share an input key and an output key. */
  readonly lanes: readonly (readonly Expected[])[]
}

export interface Baseline {
  readonly topics: readonly ExpectedTopic[]
  /** The number that `--check` prints, if it prints nothing else. */
  readonly count: number | null
  /** The input records that the service commits. It may leave out those that it skips. */
  readonly committedInputs: ReadonlySet<number>
  /** Input indexes by a value or an ID that a dead letter would repeat. */
  readonly inputsByText: ReadonlyMap<string, readonly number[]>
  /** By topic, the input records that it mentions even without faults, as an audit log does. */
  readonly usualMentions: ReadonlyMap<string, ReadonlySet<number>>
}

export type Learned = { readonly baseline: Baseline } | { readonly difference: string }

/** `judged` are the topics whose records must arrive. */
export function learnBaseline(
  first: Recording,
  second: Recording,
  judged: readonly string[],
): Learned {
  const count = readCount(first)
  if (count !== readCount(second)) {
    return {
      difference: `--check printed ${count} in one run and ${readCount(second)} in the other`,
    }
  }
  const index = indexInput(first.sent)
  const texts = first.sent.map(({ value, index }): [string | null, number] => [value, index])
  const topics: ExpectedTopic[] = []
  for (const topic of judged) {
    if (topic === checkTopic && count !== null) continue
    const [one, other] = [selectTopic(first, topic), selectTopic(second, topic)]
    if (one.length !== other.length) {
      const counts = `${plural(one.length, 'record')} in one run and ${other.length} in the other`
      return { difference: `${topic} had ${counts}` }
    }
    const paths = listPaths([...one, ...other])
    const stable = findStablePaths(paths, one, other, first.sent)
    const { sources, idPath } = traceOutput(first.sent, index, one, stable)
    for (const [id, record] of index.get(idPath ?? '') ?? []) texts.push([id, record.index])
    const records = one.map((record, i) => ({ ...record, source: sources[i]?.index ?? null }))
    const isKeyed = stable.includes(keyField)
    const lanes = isKeyed ? findLanes(records, sources) : []
    const isOrdered =
      lanes.every((lane) =>
        lane.every(({ source }, i) => i === 0 || lane[i - 1]!.source! < source!),
      ) && findOvertaken(lanes, other, stable).length === 0
    topics.push({
      topic,
      records,
      identities: listIdentities(one, stable),
      ignoredPaths: paths.filter((path) => !stable.includes(path)),
      lanes: isOrdered ? lanes : [],
    })
  }
  const groups = groupBy(texts, ([text]) => text)
  groups.delete(null)
  const inputsByText = new Map([...groups].map(([text, pairs]) => [text!, pairs.map(([, i]) => i)]))
  const byTopic = groupBy([...first.written, ...second.written], ({ topic }) => topic)
  const usualMentions = new Map(
    [...byTopic].map(([topic, records]) => [
      topic,
      new Set(records.flatMap((record) => listMentions(inputsByText, record))),
    ]),
  )
  const committed = first.sent.filter((record) => isCommitted(first, record))
  const committedInputs = new Set(committed.map(({ index }) => index))
  return { baseline: { topics, count, committedInputs, inputsByText, usualMentions } }
}

export const selectTopic = ({ written }: Recording, name: string): Placed[] =>
  written.filter(({ topic }) => topic === name)

export function readCount(recording: Recording): number | null {
  const lines = selectTopic(recording, checkTopic)
  return lines.length === 1 && /^\s*\d+\s*$/.test(lines[0]!.value!) ? Number(lines[0]!.value) : null
}

/** The input records whose value or ID this record contains. */
export const listMentions = (inputsByText: Baseline['inputsByText'], record: Content): number[] =>
  [record.key, record.value].flatMap((text) =>
    [...listTokens(text ?? '')].flatMap((token) => inputsByText.get(token) ?? []),
  )

const seedsMax = 8

/**
 * The largest set of fields in which both runs agree. A counter has the same values in both runs
 * but on different records, so fields are tested together, starting with those from the input.
 */
function findStablePaths(
  paths: readonly string[],
  one: readonly Content[],
  other: readonly Content[],
  sent: readonly Sent[],
): string[] {
  const agree = (chosen: readonly string[]) => {
    const counts = countValues(one.map((record) => identify(record, chosen)))
    const others = countValues(other.map((record) => identify(record, chosen)))
    return [...counts].every(([identity, count]) => others.get(identity) === count)
  }
  const inputValues = new Set(sent.flatMap((record) => [...splitFields(record).values()]))
  const countCopied = (path: string) =>
    one.filter((record) => inputValues.has(splitFields(record).get(path)!)).length
  const candidates = paths
    .filter((path) => agree([path]))
    .map((path) => ({ path, copied: countCopied(path) }))
    .sort((a, b) => b.copied - a.copied)
    .map(({ path }) => path)
  if (agree(candidates)) return candidates
  let best: string[] = []
  for (const seed of candidates.slice(0, seedsMax)) {
    const chosen = [seed]
    for (const path of candidates) if (path !== seed && agree([...chosen, path])) chosen.push(path)
    if (chosen.length > best.length) best = chosen
  }
  return best
}

const identitiesMax = 24

function listIdentities(records: readonly Content[], stable: readonly string[]): string[][] {
  const countDistinct = (paths: readonly string[]) =>
    new Set(records.map((record) => identify(record, paths))).size
  const all = countDistinct(stable)
  const key = stable.filter((path) => path === keyField)
  const singles = stable
    .map((path) => [...new Set([...key, path])])
    .filter((paths) => countDistinct(paths) === all)
  const allButOne = stable
    .slice(0, identitiesMax)
    .filter((path) => path !== keyField)
    .map((left) => stable.filter((path) => path !== left))
    .filter((paths) => countDistinct(paths) === all)
  return [[...stable], ...singles, ...allButOne].slice(0, identitiesMax)
}

/** An input record's outputs may be written concurrently, so only its first one is in a lane. */
function findLanes(records: readonly Expected[], sources: readonly (Sent | null)[]): Expected[][] {
  const lanes = new Map<string, Map<number, Expected>>()
  for (const [i, record] of records.entries()) {
    const source = sources[i]
    if (source == null || source.key === null || record.key === null) continue
    const name = JSON.stringify([partitionName(source), source.key, record.key])
    const lane = lanes.get(name) ?? new Map<number, Expected>()
    if (!lane.has(source.index)) lane.set(source.index, record)
    lanes.set(name, lane)
  }
  return [...lanes.values()].map((lane) => [...lane.values()]).filter((lane) => lane.length > 1)
}

export interface Overtaken {
  readonly earlier: Expected
  readonly later: Expected
}

/**
 * The first violation in each lane that isn't a subsequence of its key's output. At-least-once
 * delivery may write 2, 1, 2, so comparing first occurrences would accuse a correct service.
 */
export function findOvertaken(
  lanes: readonly (readonly Expected[])[],
  output: readonly Placed[],
  paths: readonly string[],
): Overtaken[] {
  const positions = groupBy(output, (record) => identify(record, paths))
  const byKey = groupBy(output, ({ key }) => key)
  const spread = new Set(
    [...byKey].flatMap(([key, [first, ...rest]]) =>
      rest.some(({ partition }) => partition !== first!.partition) ? [key] : [],
    ),
  )
  return lanes.flatMap((lane) => {
    // Kafka has no order across partitions.
    if (spread.has(lane[0]?.key ?? null)) return []
    let last: { record: Expected; offset: number } | null = null
    for (const record of lane) {
      const copies = positions.get(identify(record, paths))
      if (copies === undefined) continue
      const after: number = last?.offset ?? -1
      const next: Placed | undefined = copies.find(({ offset }) => offset >= after)
      if (next === undefined) return [{ earlier: last!.record, later: record }]
      last = { record, offset: next.offset }
    }
    return []
  })
}
