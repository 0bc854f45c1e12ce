/** Compares the output of a run with the baseline, record by record. */
import { groupBy } from '../../base/group-by.ts'
import { type Baseline, type Expected, type ExpectedTopic, selectTopic } from './baseline.ts'
import { type DeadLetters, findDeadLetters, isAbout } from './dead-letters.ts'
import { identify, keyField } from './fields.ts'
import { checkTopic, type Placed, type Recording, type Sent } from './recording.ts'

export interface TopicComparison {
  readonly expected: ExpectedTopic
  readonly output: readonly Placed[]
  /** The fields by which the records were matched. */
  readonly paths: readonly string[]
  readonly missing: readonly Expected[]
  /** The missing records that look like others that have arrived. */
  readonly ambiguous: readonly Expected[]
  /** One entry for each surplus copy. */
  readonly duplicates: readonly Expected[]
  /** Output that the baseline doesn't have. */
  readonly unknown: readonly Placed[]
}

export interface Comparison {
  readonly topics: readonly TopicComparison[]
  /** Expected records for which nothing accounts. */
  readonly missing: readonly Expected[]
  /** The missing records that stand for any one of several, so that their source is a guess. */
  readonly ambiguous: ReadonlySet<Expected>
  /** Expected records in whose place their key has other output. */
  readonly changed: readonly Expected[]
  /** Expected records whose input went to a dead-letter topic instead. */
  readonly deadLettered: readonly Expected[]
  readonly letters: DeadLetters
}

export function compareOutput(baseline: Baseline, recording: Recording): Comparison {
  const topics = baseline.topics.map((expected) => compareTopic(expected, recording))
  const judged = new Set([checkTopic, ...topics.map(({ expected }) => expected.topic)])
  const letters = findDeadLetters(baseline.habits, recording, [
    ...recording.written.filter(({ topic }) => !judged.has(topic)),
    ...topics.flatMap(({ unknown }) => unknown).filter(({ topic }) => topic !== checkTopic),
  ])
  const injected = recording.sent.filter(({ index }) => index < 0)
  const results = topics.map((topic) => {
    const [named, rest] = split(topic.missing, (record) => isIn(letters.diverted, record))
    const { changed, unexplained, guessed } = findChanged(topic, rest, injected)
    const ambiguous = new Set([...topic.ambiguous, ...guessed])
    const isOneToOne = topic.expected.records.length === baseline.habits.inputCount
    const [unnamed, missing] = spendAnonymous(unexplained, ambiguous, letters, isOneToOne)
    return { missing, changed, ambiguous: [...ambiguous], deadLettered: [...named, ...unnamed] }
  })
  return {
    topics,
    letters,
    missing: results
      .flatMap(({ missing }) => missing)
      .sort((a, b) => (a.source ?? 0) - (b.source ?? 0)),
    ambiguous: new Set(results.flatMap(({ ambiguous }) => ambiguous)),
    changed: results.flatMap(({ changed }) => changed),
    deadLettered: results.flatMap(({ deadLettered }) => deadLettered),
  }
}

function split<T>(items: readonly T[], test: (item: T) => boolean): [passed: T[], failed: T[]] {
  const groups = groupBy(items, test)
  return [groups.get(true) ?? [], groups.get(false) ?? []]
}

/** Whether the record's input is in a topic other than its own. */
const isIn = (destinations: ReadonlyMap<number, string>, { source, topic }: Expected): boolean =>
  (destinations.get(source ?? -1) ?? topic) !== topic

/** Sets aside the missing records in whose place there is other output. */
function findChanged(
  { expected, paths, unknown, duplicates }: TopicComparison,
  missing: readonly Expected[],
  injected: readonly Sent[],
): { changed: Expected[]; unexplained: Expected[]; guessed: Expected[] } {
  const result = {
    changed: [] as Expected[],
    unexplained: [] as Expected[],
    guessed: [] as Expected[],
  }
  if (missing.length === 0) return result
  const { hasId, cumulativePaths, records } = expected
  const others = unknown.filter((record) => !injected.some((bad) => isAbout(record, bad)))
  // After a restart, a counter or a total can repeat an earlier value without being a duplicate.
  const isStateful = !hasId && (cumulativePaths.length > 0 || others.length > 0)
  // Keys can change too, as those of time windows do.
  const keys = new Set(records.map(({ key }) => key))
  const isKeyed =
    paths.includes(keyField) &&
    (hasId || !cumulativePaths.includes(keyField)) &&
    others.every(({ key }) => keys.has(key))
  const findKey = ({ key }: Placed) => (isKeyed ? key : null)
  const substitutes = groupBy([...others, ...(isStateful ? duplicates : [])], findKey)
  for (const [key, absent] of groupBy(missing, findKey)) {
    const count = substitutes.get(key)?.length ?? 0
    const shortfall = hasId && absent.length > count ? absent.length : absent.length - count
    for (const [i, record] of absent.entries()) {
      ;(i < shortfall ? result.unexplained : result.changed).push(record)
      if (!hasId && (count > 0 || isStateful)) result.guessed.push(record)
    }
  }
  return result
}

/** A dead letter that names no record may stand for any one input record. */
function spendAnonymous(
  records: readonly Expected[],
  ambiguous: ReadonlySet<Expected>,
  { anonymous, diverted, suspected }: DeadLetters,
  isOneToOne: boolean,
): [deadLettered: readonly Expected[], missing: readonly Expected[]] {
  const isTraced = records.every((record) => record.source !== null && !ambiguous.has(record))
  // Without a trace, it's unknown how many outputs an input record has, unless each has one.
  const needed = isTraced
    ? new Set(records.map(({ source }) => source)).size
    : isOneToOne
      ? records.length
      : 1
  if (needed <= anonymous + (isTraced ? 0 : diverted.size)) return [records, []]
  return split(records, (record) => isIn(suspected, record))
}

/** A drill asks many times a second, and most of the time nothing new has been written. */
const latest = new WeakMap<
  ExpectedTopic,
  { written: Recording['written']; result: TopicComparison }
>()

/**
 * Gives the service the benefit of the doubt: the identity with the fewest missing records wins.
 */
function compareTopic(expected: ExpectedTopic, recording: Recording): TopicComparison {
  const known = latest.get(expected)
  if (known?.written === recording.written) return known.result
  const output = selectTopic(recording, expected.topic)
  let best: TopicComparison | null = null
  for (const paths of expected.identities) {
    const result = match(expected, output, paths)
    const isBetter =
      best === null ||
      (result.missing.length - best.missing.length || result.unknown.length - best.unknown.length) <
        0
    if (isBetter) best = result
    if (result.unknown.length === 0 && best === result) break
  }
  latest.set(expected, { written: recording.written, result: best! })
  return best!
}

/** Each topic has its own arrays of paths. */
const groupsByPaths = new WeakMap<readonly string[], ReadonlyMap<string, readonly Expected[]>>()

function match(
  expected: ExpectedTopic,
  output: readonly Placed[],
  paths: readonly string[],
): TopicComparison {
  const wanted =
    groupsByPaths.get(paths) ?? groupBy(expected.records, (record) => identify(record, paths))
  groupsByPaths.set(paths, wanted)
  const counts = new Map<readonly Expected[], number>()
  const [missing, ambiguous, duplicates]: [Expected[], Expected[], Expected[]] = [[], [], []]
  const unknown: Placed[] = []
  for (const record of output) {
    const alike = wanted.get(identify(record, paths))
    if (alike === undefined) {
      unknown.push(record)
      continue
    }
    const count = (counts.get(alike) ?? 0) + 1
    counts.set(alike, count)
    if (count <= alike.length) continue
    const [first] = alike as [Expected]
    duplicates.push(first.source === alike.at(-1)!.source ? first : { ...first, source: null })
  }
  for (const alike of wanted.values()) {
    const count = counts.get(alike) ?? 0
    for (let i = count; i < alike.length; i++) {
      missing.push(alike[i]!)
      if (count > 0 && alike[0]!.source !== alike.at(-1)!.source) ambiguous.push(alike[i]!)
    }
  }
  return { expected, output, paths, missing, ambiguous, duplicates, unknown }
}
