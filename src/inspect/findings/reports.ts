import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import type { DataReport } from '../../client/local-evidence.ts'

/** For each kind. A wiped broker has a report for every replica. */
const shownMax = 5

export function abridgeReports(reports: readonly DataReport[]): string[] {
  return [...groupBy(reports, ({ kind }) => kind)].flatMap(([kind, ofKind]) => {
    const { length } = ofKind
    const shown = ofKind.slice(0, shownMax)
    const more = `the brokers' logs have ${plural(length - shownMax, `more ${kind} report`)}`
    return [...shown.map(({ text }) => text), ...(length > shownMax ? [more] : [])]
  })
}
