/** The sentences that explain a group's figures, which every view shows. */
import { listSome, plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { toGap } from '../../client/unavailable.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { namesOf } from '../why/why-lag.ts'
import { countHeld, explainLag, hasLostRecords } from './compute.ts'
import type { LagRow, SampledGroup } from './sampler.ts'

/** What couldn't be measured, and why. Empty if the lag is exact. */
export function listGaps({ error, rows }: SampledGroup): string[] {
  if (error !== null) return [`the lag is unknown: ${error.message}`]
  return formatByReason(rows, (row) => row.error && `the lag is unknown: ${formatGap(row.error)}`)
}

/** The same for all partitions of a broker that is down. */
function formatGap(error: KafkaError): string {
  const { reason, brokers, message } = toGap(error)
  if (reason !== 'leaderless' || brokers.length === 0) return message
  return `no leader, because broker ${brokers.join(', ')} is offline`
}

/** Why a partition's lag isn't its end offset minus its committed offset. */
export const listNotes = (rows: readonly LagRow[], separator?: string): string[] =>
  formatByReason(rows, explainRow, separator)

/** Only the notes about records that the group will never read, although they aren't lag. */
export const listWarnings = (rows: readonly LagRow[], separator?: string): string[] =>
  listNotes(
    rows.filter((row) => hasLostRecords(row) || isPastEnd(row)),
    separator,
  )

const explainRow = (row: LagRow): string | null => (row.error === null ? explainLag(row) : null)

/** Empty unless an open transaction holds back some of the lag. */
export function listHeld(rows: readonly LagRow[]): string[] {
  const held = rows.reduce((sum, row) => sum + countHeld(row), 0n)
  const records = held === 1n ? '1 record is' : `${held} records are`
  return held > 0n ? [`up to ${records} waiting for an open transaction`] : []
}

/** The `note` of a partition in JSON. */
export const formatRowNote = (row: LagRow): string | null =>
  [explainRow(row) ?? [], listHeld([row])].flat().join('; ') || null

/** Why the time lag is unknown. A reason for all partitions names none, so groups can share it. */
export function listUnknownAges(rows: readonly LagRow[]): string[] {
  const [only, ...others] = new Set(rows.filter(({ unread }) => unread).map(explainAge))
  return only && others.length === 0 ? [only] : formatByReason(rows, explainAge, '-')
}

function explainAge({ error, timeLagMs, oldestAt }: LagRow): string | null {
  if (error !== null || timeLagMs !== null) return null
  return oldestAt === null
    ? "the oldest unread record has no timestamp, or couldn't be read"
    : 'the oldest unread record has a timestamp in the future'
}

const isPastEnd = ({ currentOffset, logEndOffset }: LagRow): boolean =>
  currentOffset !== null && logEndOffset !== null && currentOffset > logEndOffset

/** `separator` stands between a topic and its partition: `-` at a terminal, else a space. */
const formatByReason = (
  rows: readonly LagRow[],
  explain: (row: LagRow) => string | null,
  separator?: string,
) =>
  [...groupBy(rows, explain)].flatMap(([reason, affected]) =>
    reason === null ? [] : `${namesOf(affected, separator)}: ${reason}`,
  )

const groupNamesMax = 3

/** Names the groups before each note, and merges those that have the same one. */
export function formatGroupNotes(
  notes: readonly { id: string; text: string }[],
  notesMax = 10,
): string[] {
  const lines = [...groupBy(notes, ({ text }) => text)].map(([text, groups]) => {
    const names = groups.map(({ id }) => id)
    return `group${groups.length === 1 ? '' : 's'} ${listSome(names, groupNamesMax)}: ${text}`
  })
  if (lines.length <= notesMax) return lines
  return [...lines.slice(0, notesMax), `and ${plural(lines.length - notesMax, 'more note')}`]
}
