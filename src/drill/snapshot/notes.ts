/** Points out what a snapshot or a comparison may fail to show. */
import { formatPath, type Pattern } from '../field-path.ts'
import { walk } from '../record-tree.ts'
import type { Evaluator } from './evaluate.ts'
import type { SavedTopic } from './file.ts'
import type { PartlyStable } from './hidden-values.ts'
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

/** Two runs on the same day can't tell the date of the run from a date in the input. */
export function listClockNotes(
  topic: string,
  { records }: SavedTopic,
  startedAt: string,
): string[] {
  const now = new Date(startedAt)
  const local = new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString()
  const dates = [startedAt, local].flatMap((time) => [
    time.slice(0, 10),
    time.slice(0, 10).replaceAll('-', ''),
  ])
  const paths = new Set<string>()
  for (const { tree } of records) {
    walk(tree, ({ text }, steps) => {
      if (dates.some((date) => text.includes(date))) paths.add(formatPath(steps))
    })
  }
  return [...paths]
    .slice(0, notesMax)
    .map(
      (path) =>
        `${path} in ${topic} has today's date. If that comes from the clock, add ${formatIgnore(path)}.`,
    )
}

/** Call it after the evaluator has seen every topic. */
export const listIgnoreNotes = (ignored: readonly Pattern[], evaluator: Evaluator): string[] =>
  ignored
    .filter((pattern) => !evaluator.hasUsed(pattern))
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
