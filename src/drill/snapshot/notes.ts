/** Points out what a snapshot or a comparison may fail to show. */
import { formatPath, type Pattern } from '../field-path.ts'
import { formatJson, walk } from '../record-tree.ts'
import type { Evaluator } from './evaluate.ts'
import type { SavedTopic } from './file.ts'
import type { PartlyStable } from './hidden-values.ts'
import type { Input } from './sources.ts'
import { describeAgreement, formatIgnore } from './wording.ts'

const notesMax = 5

/** A field that varied when the snapshot was saved may have become stable. */
export const listNoiseNotes = (topic: string, fields: readonly PartlyStable[]): string[] =>
  fields
    .slice(0, notesMax)
    .map(
      (field) =>
        `${field.path} in ${topic} isn't compared because it varied, but now ${describeAgreement(field)}.`,
    )

const listDates = (text: string): string[] => text.match(/\b\d{4}-\d\d-\d\d(?!\d)/g) ?? []

/** Two runs on the same day can't tell a date from the clock from a constant. */
export function listClockNotes(
  topic: string,
  { records }: SavedTopic,
  startedAt: string,
  inputs: readonly Input[],
): string[] {
  const now = new Date(startedAt)
  const local = new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString()
  const dates = [startedAt, local].flatMap((time) => [
    time.slice(0, 10),
    time.slice(0, 10).replaceAll('-', ''),
  ])
  const given = new Set(inputs.flatMap(({ tree }) => listDates(formatJson(tree))))
  const paths = new Map<string, string>()
  for (const { tree } of records) {
    walk(tree, ({ text }, steps) => {
      if (dates.some((date) => text.includes(date))) paths.set(formatPath(steps), "today's date")
      else if (listDates(text).some((date) => !given.has(date)) && !paths.has(formatPath(steps)))
        paths.set(formatPath(steps), "a date that isn't in the input")
    })
  }
  return [...paths]
    .slice(0, notesMax)
    .map(
      ([path, what]) =>
        `${path} in ${topic} has ${what}. If that comes from the clock, add ${formatIgnore(path)}.`,
    )
}

export const oldSnapshotNote =
  'This snapshot has no partitions, order, schema structure, shapes of varying values or list of topics. To compare those too, save it again.'

/** Call it after the evaluator has seen every topic. */
export const listIgnoreNotes = (ignored: readonly Pattern[], evaluator: Evaluator): string[] =>
  ignored
    .filter((pattern) => pattern[0] !== 'topic' && !evaluator.hasUsed(pattern))
    .map((pattern) => `--ignore ${formatPath(pattern)} matches no field.`)

/** The expected topics that got no output, and the others that did. */
export function listTopicNotes(
  expected: readonly string[],
  output: ReadonlyMap<string, unknown>,
): string[] {
  const notes = expected
    .filter((topic) => !output.has(topic))
    .map((topic) => `The service wrote nothing to ${topic}. To wait longer, use --patience.`)
  const unchecked = [...output.keys()].filter((topic) => !expected.includes(topic))
  if (unchecked.length > 0) {
    notes.push(
      `The service also writes ${unchecked.join(', ')}. To include that, save the snapshot with --writes ${unchecked.join(' --writes ')}.`,
    )
  }
  return notes
}
