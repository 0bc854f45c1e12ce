/** Compares the output of a run with the baseline, record by record. */
import { groupBy } from '../../base/group-by.ts'
import {
  type Baseline,
  type Expected,
  type ExpectedTopic,
  listMentions,
  selectTopic,
} from './baseline.ts'
import { identify, keyField } from './fields.ts'
import { checkTopic, type Placed, type Recording } from './recording.ts'

export interface TopicComparison {
  readonly expected: ExpectedTopic
  readonly output: readonly Placed[]
  /** The fields by which the records were matched. */
  readonly paths: readonly string[]
  readonly missing: readonly Expected[]
  /** One entry for each surplus copy. */
  readonly duplicates: readonly Expected[]
  /** Output that the baseline doesn't have. */
  readonly unknown: readonly Placed[]
}

export interface Comparison {
  readonly topics: readonly TopicComparison[]
  /** Expected records for which nothing accounts. */
  readonly missing: readonly Expected[]
  /** Expected records in whose place their key has other output. */
  readonly changed: readonly Expected[]
  /** Expected records whose input went to a dead-letter topic instead. */
  readonly deadLettered: readonly Expected[]
  /** The input records that are in a dead-letter or retry topic. */
  readonly diverted: ReadonlySet<number>
}

export function compareOutput(baseline: Baseline, recording: Recording): Comparison {
  const topics = baseline.topics.map((expected) => compareTopic(expected, recording))
  const { diverted, anonymous } = findDeadLetters(baseline, recording, topics)
  const [missing, changed, deadLettered]: [Expected[], Expected[], Expected[]] = [[], [], []]
  for (const topic of topics) {
    const findKey = ({ key }: Placed) => (topic.paths.includes(keyField) ? key : null)
    const unknown = groupBy(topic.unknown, findKey)
    const undiverted: Expected[] = []
    for (const record of topic.missing) {
      const destination = diverted.get(record.source ?? -1)
      const isDiverted = destination !== undefined && destination !== record.topic
      ;(isDiverted ? deadLettered : undiverted).push(record)
    }
    const unexplained: Expected[] = []
    for (const [key, records] of groupBy(undiverted, findKey)) {
      const isChanged = records.length <= (unknown.get(key)?.length ?? 0)
      for (const record of records) (isChanged ? changed : unexplained).push(record)
    }
    // Without a trace, any dead letter may stand for any record.
    const isTraced = unexplained.every(({ source }) => source !== null)
    const spare = anonymous + (isTraced ? 0 : diverted.size)
    for (const record of unexplained)
      (unexplained.length <= spare ? deadLettered : missing).push(record)
  }
  missing.sort((a, b) => (a.source ?? 0) - (b.source ?? 0))
  return { topics, missing, changed, deadLettered, diverted: new Set(diverted.keys()) }
}

/**
 * Gives the service the benefit of the doubt: the identity with the fewest missing records wins.
 */
function compareTopic(expected: ExpectedTopic, recording: Recording): TopicComparison {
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
  return best!
}

function match(
  expected: ExpectedTopic,
  output: readonly Placed[],
  paths: readonly string[],
): TopicComparison {
  const wanted = groupBy(expected.records, (record) => identify(record, paths))
  const found = groupBy(output, (record) => identify(record, paths))
  const missing = [...wanted].flatMap(([identity, records]) =>
    records.slice(found.get(identity)?.length ?? 0),
  )
  const duplicates = [...wanted].flatMap(([identity, records]) =>
    (found.get(identity) ?? []).slice(records.length).map(() => records[0]!),
  )
  const unknown = [...found].flatMap(([identity, records]) => (wanted.has(identity) ? [] : records))
  return { expected, output, paths, missing, duplicates, unknown }
}

/**
 * A dead letter is a record that wouldn't exist without the fault, in any topic. `diverted` has the
 * topic for each input record that one mentions. `anonymous` counts those that mention none.
 */
function findDeadLetters(
  { inputsByText, usualMentions }: Baseline,
  { written, sent }: Recording,
  topics: readonly TopicComparison[],
): { diverted: Map<number, string>; anonymous: number } {
  const judged = new Set([checkTopic, ...topics.map(({ expected }) => expected.topic)])
  const candidates = [
    ...written.filter(({ topic }) => !judged.has(topic)),
    ...topics.flatMap(({ unknown }) => unknown).filter(({ topic }) => topic !== checkTopic),
  ]
  const diverted = new Map<number, string>()
  let anonymous = 0
  for (const record of candidates) {
    const usual = usualMentions.get(record.topic)
    const mentions = listMentions(inputsByText, record)
    if (mentions.length === 0 && usual === undefined) anonymous++
    for (const index of mentions) if (!usual?.has(index)) diverted.set(index, record.topic)
  }
  const injected = sent.filter(({ index }) => index < 0).length
  return { diverted, anonymous: Math.max(0, anonymous - injected) }
}
