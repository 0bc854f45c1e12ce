/**
 * `--describe --since`: past lag, from the offsets that Jackdaw's brokers have recorded. See
 * docs/concepts/lag.md.
 */
import { durationText } from '../../../../base/duration.ts'
import { describeAnyGroups } from '../../../../client/admin/any-groups.ts'
import { formatCell } from '../../../../inspect/lag/figure.ts'
import { type PastOfGroup, readPastOfGroups } from '../../../../inspect/lag/past.ts'
import { barsOf, discountResets } from '../../../../inspect/lag/past-lag.ts'
import type { Run } from '../../../groups/requests.ts'
import { sheetOf } from '../../../output/declared-columns.ts'
import { chosenForm } from '../../../output/form.ts'
import { type Missing, reportMissing, toMissing } from '../../../output/gaps.ts'
import { jsonLine } from '../../../output/json.ts'
import { colours, sheetText } from '../../../output/table.ts'
import { commandName } from '../../../run/machine.ts'
import { buildMissingField } from '../lag/missing.ts'
import { formatNoGroups, selectScope } from '../lag/scope.ts'
import { rateText } from '../lag/text.ts'
import { type HistoryRequest, historyRequest, timeText } from './request.ts'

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
  const recorded = await readPastOfGroups(admin, groupIds, {
    ...span,
    shareGroupIds,
    includes: scope.includes,
  })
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
      : groups.map((each) => sectionOf(each, request)).join('\n')
  machine.stdout.write(text)
  return reportMissing(machine, commandName('consumer-groups', machine), missing)
}

const listMissing = ({ group, failures = [] }: PastOfGroup): Missing[] =>
  failures.map(({ error, ...partition }) => toMissing({ group, ...partition }, error))

function sectionOf(
  { group, points, failures }: PastOfGroup,
  { sinceMs, machine }: HistoryRequest,
): string {
  if (points.length === 0 && failures?.length) return `${group}  lag unknown\n`
  if (points.length === 0) {
    return `${group}  no lag samples in the last ${durationText(sinceMs)}; brokers sample committed offsets every 5 seconds\n`
  }
  const colour = colours(machine)
  const rate = (perSecond: number | null) => (perSecond === null ? '-' : rateText(perSecond))
  const sheet = sheetOf(points, [
    ['TIME', 'left', ({ at }) => timeText(at)],
    [
      'LAG',
      'right',
      ({ lag, isLagLowerBound }) =>
        lag === null && !isLagLowerBound ? '-' : formatCell(lag, isLagLowerBound, String),
    ],
    ['WRITTEN', 'right', ({ producedPerSecond }) => rate(producedPerSecond)],
    ['READ', 'right', ({ consumedPerSecond }) => rate(consumedPerSecond)],
  ])
  return `${colour.bold(group)}  ${barsOf(points)}\n${sheetText(sheet, machine)}`
}
