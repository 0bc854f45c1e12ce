/** The sentences that the terminal and the reports share. */
import { exactText, joinWords, plural } from '../../base/format.ts'
import { joinPaths } from '../field-path.ts'
import type { PartlyStable } from './hidden-values.ts'
import type { Change, ChangedRecord, SnapshotReport, TopicReport } from './report.ts'

const pathsMax = 8

export const hasChanges = ({ topics }: SnapshotReport): boolean =>
  topics.some(({ changes }) => changes.length > 0)

/** The option as it's typed in a shell. */
export const formatIgnore = (path: string): string => `--ignore '${path.replaceAll("'", "'\\''")}'`

export const describeAgreement = ({ equal, total }: PartlyStable): string =>
  `${exactText(equal)} of its ${plural(total, 'value')} ${equal === 1 ? 'is' : 'are'} the same in both runs`

export function describeTopic({ action, snapshot }: SnapshotReport, report: TopicReport): string {
  const { topic, records, unchanged, varying, ignored, uncompared, changes } = report
  if (changes[0]?.path === 'topic') {
    const isNew = changes[0].records[0]!.before === null
    return `${topic}: the service ${isNew ? 'now' : 'no longer'} writes to this topic`
  }
  const hidden = [
    ignored.length > 0 && joinPaths(ignored, pathsMax),
    varying.length > 0 &&
      `${joinPaths(varying, pathsMax)}, which ${varying.length === 1 ? 'varies' : 'vary'} between runs`,
  ].filter(Boolean)
  const result =
    action === 'save'
      ? `saved ${plural(records, 'record')} to ${snapshot}`
      : `${exactText(unchanged)} of ${plural(records, 'record')} ${unchanged === 1 ? 'is' : 'are'} unchanged`
  const rest = uncompared.length > 0 ? `; not compared: ${joinWords(uncompared)}` : ''
  return `${topic}: ${result}${hidden.length > 0 ? ` (ignoring ${hidden.join(', and ')})` : ''}${rest}`
}

export function describeRecord(
  { path, movedTo }: Change,
  record: ChangedRecord,
  width: number,
): string {
  const { input, id, before, after } = record
  const label = id === null ? '' : shorten(id, 0, 60)
  const who = input === null ? label && `key ${label}` : `${input}${label && ` (${label})`}`
  if (movedTo !== null) return `${who} now goes to ${movedTo}`
  // Long values are shown from just before their first difference.
  let same = 0
  while (before !== null && same < before.length && before[same] === after?.[same]) same++
  const start = same > width * 0.75 ? same - Math.floor(width / 4) : 0
  const show = (json: string | null) => (json === null ? 'absent' : shorten(json, start, width))
  const what =
    path === null ? shorten((before ?? after)!, 0, 2 * width) : `${show(before)} -> ${show(after)}`
  return who === '' ? what : `${who}: ${what}`
}

const shorten = (text: string, start: number, width: number): string =>
  `${start > 0 ? '…' : ''}${text.slice(start, start + width)}${text.length > start + width ? '…' : ''}`

export const describeChange = ({ kind, path, count }: Change): string =>
  path === 'topic'
    ? 'CHANGED: the set of topics'
    : `${kind.toUpperCase()}: ${plural(count, 'record')}${path === null ? '' : ` at ${path}`}`

/** The JSON report has all of them. */
export const shownRecordsMax = 50
export const shownChangesMax = 100
