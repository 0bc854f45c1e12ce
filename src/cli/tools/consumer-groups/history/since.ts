/**
 * `--describe --since`: past lag, from the offsets that Jackdaw's brokers have recorded. See
 * docs/concepts/lag.md.
 */
import { durationText } from '../../../../base/duration.ts'
import { describeAnyGroups } from '../../../../client/admin/any-groups.ts'
import { formatCell } from '../../../../inspect/lag/figure.ts'
import { listHeld } from '../../../../inspect/lag/notes.ts'
import { type PastOfGroup, readPastOfGroups } from '../../../../inspect/lag/past.ts'
import { barsOf, discountResets, markUncommitted } from '../../../../inspect/lag/past-lag.ts'
import { type LagRow, LagSampler } from '../../../../inspect/lag/sampler.ts'
import { namesOf } from '../../../../inspect/why/why-lag.ts'
import type { Run } from '../../../groups/requests.ts'
import { chosenForm } from '../../../output/form.ts'
import { type Missing, reportMissing, toMissing } from '../../../output/gaps.ts'
import { jsonLine } from '../../../output/json.ts'
import { sheetOf } from '../../../output/sheet.ts'
import { formatTable } from '../../../output/table.ts'
import { formatTime } from '../../../output/times.ts'
import { commandName } from '../../../run/machine.ts'
import { buildMissingField } from '../lag/missing.ts'
import { formatNoGroups, selectScope } from '../lag/scope.ts'
import { rateText } from '../lag/text.ts'
import { type HistoryRequest, historyRequest } from './request.ts'

const rowsMax = 20
const jsonPointsMax = 240

/** Returns the exit code, which is 1 if a partition's leader couldn't be asked. */
export async function lagSince(run: Run): Promise<number> {
  const scope = await selectScope(run)
  const request = await historyRequest(run, scope.groupIds)
  if (scope.topics.length > 0 && scope.groupIds.length === 0) {
    run.machine.stderr.write(`${formatNoGroups(scope)}\n`)
  }
  const { admin, groupIds, machine, sinceMs } = request
  const form = chosenForm(run.options, machine)
  const to = machine.clock.now()
  const pointsMax = form === 'json' ? jsonPointsMax : rowsMax
  const described = await describeAnyGroups(admin.cluster, groupIds, admin)
  const shareGroupIds = [...described].flatMap(([id, each]) =>
    each.ok && each.value.type === 'share' ? [id] : [],
  )
  const span = { from: to - sinceMs, to, pointsMax }
  const { includes } = scope
  // The recorded offsets don't show what the notes below a table say about the present.
  const [recorded, present] = await Promise.all([
    readPastOfGroups(admin, groupIds, { ...span, shareGroupIds, includes }),
    form === 'table' ? new LagSampler(admin).sample(groupIds, { includes }) : null,
  ])
  const rowsNow = new Map(present?.groups.map(({ group, rows }) => [group, rows]))
  const groups = recorded.map((past) => {
    const found = described.get(past.group)
    const isEmpty = found?.ok === true && found.value.members.length === 0
    return { ...past, points: discountResets(past.points, past.events, isEmpty) }
  })
  const missing = [...scope.unlisted, ...groups.flatMap(listMissing)]
  const text =
    form === 'json'
      ? jsonLine({
          version: 1,
          ...buildMissingField(missing),
          groups: groups.map(({ group, points }) => ({
            group,
            points: points.map((each) => ({ ...each, at: new Date(each.at).toISOString() })),
          })),
        })
      : groups
          .map((past) =>
            present === null
              ? sectionOf(past, request)
              : formatWithNotes(past, rowsNow.get(past.group) ?? [], request),
          )
          .join('\n')
  machine.stdout.write(text)
  return reportMissing(machine, commandName('consumer-groups', machine), missing)
}

const listMissing = ({ group, failures = [] }: PastOfGroup): Missing[] =>
  failures.map(({ error, ...partition }) => toMissing({ group, ...partition }, error))

function formatWithNotes(
  past: PastOfGroup,
  rows: readonly LagRow[],
  request: HistoryRequest,
): string {
  const uncommitted = rows.filter(({ currentOffset, unread }) => currentOffset === null && unread)
  const points = markUncommitted(past.points, past.recorded, uncommitted.length > 0)
  const notes = [
    ...(uncommitted.length > 0 && points.length > 0
      ? [`${namesOf(uncommitted)}: no committed offset, so the past lag leaves this out`]
      : []),
    ...listHeld(rows).map((note) => `right now, ${note}`),
  ]
  return sectionOf({ ...past, points }, request) + notes.map((note) => `${note}\n`).join('')
}

function sectionOf(
  { group, points, failures }: PastOfGroup,
  { sinceMs, machine }: HistoryRequest,
): string {
  if (points.length === 0 && failures?.length) return `${group}  lag unknown\n`
  if (points.length === 0) {
    return `${group}  no lag samples in the last ${durationText(sinceMs)}; brokers sample committed offsets every 5 seconds\n`
  }
  const rate = (perSecond: number | null) => (perSecond === null ? '-' : rateText(perSecond))
  const sheet = sheetOf(points, [
    ['TIME', 'left', ({ at }) => formatTime(at, machine)],
    [
      'LAG',
      'count',
      ({ lag, isLagLowerBound }) =>
        lag === null && !isLagLowerBound ? '-' : formatCell(lag, isLagLowerBound, String),
    ],
    ['WRITTEN', 'right', ({ producedPerSecond }) => rate(producedPerSecond)],
    ['READ', 'right', ({ consumedPerSecond }) => rate(consumedPerSecond)],
  ])
  return formatTable({ ...sheet, title: { name: group, details: barsOf(points) } }, machine)
}
