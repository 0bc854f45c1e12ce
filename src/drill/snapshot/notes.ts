/** Points out what a snapshot or a comparison may fail to show. */
import { exactText, plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { formatPath, isWithin, type Pattern } from '../field-path.ts'
import { formatJson, type Node, walk } from '../record-tree.ts'
import type { Evaluator } from './evaluate.ts'
import type { SavedTopic } from './file.ts'

const notesMax = 5

/** `runs` have the topic's records before any field is hidden. */
export function listNoiseNotes(
  topic: string,
  { noise }: SavedTopic,
  runs: readonly (readonly Node[])[],
): string[] {
  const patterns = new Map(noise.map(({ pattern }) => [formatPath(pattern), pattern]))
  const notes = [...patterns].slice(0, 4 * notesMax).flatMap(([path, pattern]) => {
    const [one = [], other = []] = runs.map((records) => listContents(records, pattern))
    const partners = groupBy(other, (content) => content)
    if (one.length > 1 && new Set([...one, ...other]).size === 1)
      return `${path} in ${topic} isn't compared because it varied, but now it's always the same.`
    const { length } = one.filter((content) => partners.get(content)?.pop() === undefined)
    if (length === 0 || length >= one.length / 4) return []
    return `${path} in ${topic} varies in only ${exactText(length)} of ${plural(one.length, 'value')}, but none of them is compared.`
  })
  return notes.slice(0, notesMax)
}

function listContents(records: readonly Node[], pattern: Pattern): string[] {
  const contents: string[] = []
  for (const record of records) {
    walk(record, (node, steps) => {
      if (steps.length === pattern.length && isWithin(steps, pattern))
        contents.push(formatJson(node))
    })
  }
  return contents
}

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
        `${path} in ${topic} has today's date. If that comes from the clock, add --ignore '${path}'.`,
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
