/** Learns what correct output looks like from two runs without faults. */
import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { listRows, readCount } from './check-output.ts'
import { type Habits, learnHabits } from './dead-letters.ts'
import { identify, keyField, listPaths } from './fields.ts'
import { findCumulativePaths, findStablePaths, listIdentities } from './identity.ts'
import {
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
  /** The sets of fields by which records can be matched, the complete one first. */
  readonly identities: readonly (readonly string[])[]
  /** Whether the records repeat an ID from the input. */
  readonly hasId: boolean
  /** The fields that look like counters or running totals. */
  readonly cumulativePaths: readonly string[]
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
  readonly habits: Habits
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
  const idPaths: string[] = []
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
    const cumulativePaths = findCumulativePaths(one, stable)
    const trace = traceOutput(first.sent, index, one, stable, cumulativePaths)
    const { sources } = trace
    if (trace.idPath !== null) idPaths.push(trace.idPath)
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
      identities: listIdentities(one, stable, trace.paths),
      hasId: trace.paths.length > 0,
      cumulativePaths,
      ignoredPaths: paths.filter((path) => !stable.includes(path)),
      lanes: isOrdered ? lanes : [],
    })
  }
  const committed = first.sent.filter((record) => isCommitted(first, record))
  const committedInputs = new Set(committed.map(({ index }) => index))
  return {
    baseline: { topics, count, committedInputs, habits: learnHabits(first, index, idPaths) },
  }
}

export const selectTopic = (recording: Recording, name: string): Placed[] =>
  name === checkTopic
    ? listRows(recording)
    : recording.written.filter(({ topic }) => topic === name)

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
    // If the key isn't matched, it may have changed, and taken the records to other partitions.
    const found = lane.flatMap((record) => positions.get(identify(record, paths))?.[0] ?? [])
    if (found.some(({ key }) => key !== lane[0]!.key)) return []
    let last: { record: Expected; offset: number } | null = null
    // Records can be identical, and each copy is passed only once.
    const cursors = new Map<Placed[], number>()
    for (const record of lane) {
      const copies = positions.get(identify(record, paths))
      if (copies === undefined) continue
      let at = cursors.get(copies) ?? 0
      while (at < copies.length && copies[at]!.offset < (last?.offset ?? -1)) at++
      if (at === copies.length) return [{ earlier: last!.record, later: record }]
      cursors.set(copies, at)
      last = { record, offset: copies[at]!.offset }
    }
    return []
  })
}
