/** Which topics the service writes, apart from those whose records are compared. */
import { isWithin, type Pattern } from '../field-path.ts'
import type { Runs } from './evaluate.ts'
import type { OtherTopics } from './file.ts'
import type { TopicReport } from './report.ts'

export function listOtherTopics(runs: Runs, compared: readonly string[]): OtherTopics {
  const names = [...new Set(runs.flatMap((run) => [...run.keys()]))].sort()
  return new Map(
    names
      .filter((topic) => !compared.includes(topic))
      .map((topic) => [topic, runs.every((run) => run.has(topic)) ? 'always' : 'sometimes']),
  )
}

/** A topic is new, or gone, only if all four runs say so. */
export function compareOtherTopics(
  before: OtherTopics,
  after: OtherTopics,
  ignored: readonly Pattern[],
): TopicReport[] {
  return [...before, ...after]
    .filter(([topic, when]) => when === 'always' && before.has(topic) !== after.has(topic))
    .filter(([topic]) => !ignored.some((pattern) => isWithin(['topic', topic], pattern)))
    .map(([topic]) => {
      const name = (topics: OtherTopics) => (topics.has(topic) ? JSON.stringify(topic) : null)
      const records = [
        { input: null, origin: null, id: null, before: name(before), after: name(after) },
      ]
      return {
        ...{ topic, records: 0, unchanged: 0, varying: [], ignored: [], uncompared: [] },
        changes: [{ kind: 'changed', path: 'topic', movedTo: null, count: 1, records }],
      }
    })
}
