/** `--history`: the rebalances that a group's coordinators recorded. See docs/concepts/lag.md. */
import { groupEvents, type HistoryEvent } from '../../../../client/admin/history.ts'
import { movedLines } from '../../../../inspect/groups/moved-lines.ts'
import type { Tone } from '../../../../inspect/watch/columns.ts'
import { formatHost } from '../../../groups/describe/cells.ts'
import type { Run } from '../../../groups/requests.ts'
import { chosenForm } from '../../../output/form.ts'
import { jsonLine } from '../../../output/json.ts'
import { toned } from '../../../output/sheet.ts'
import { formatTable } from '../../../output/table.ts'
import { formatTime } from '../../../output/times.ts'
import type { Machine } from '../../../run/machine.ts'
import { type HistoryRequest, historyRequest, nothingText } from './request.ts'

export async function history(run: Run): Promise<number> {
  const request = await historyRequest(run)
  const { admin, groupIds, machine, sinceMs } = request
  const { cluster, timeoutMs } = admin
  const since = Math.max(0, machine.clock.now() - sinceMs)
  const { events: found, unreachable } = await groupEvents(cluster, groupIds, { since, timeoutMs })
  const groups = [...found].map(([group, events]) => ({ group, events }))
  const isJson = chosenForm(run.options, machine) === 'json'
  machine.stdout.write(
    isJson
      ? jsonLine({
          version: 1,
          silentBrokers: unreachable,
          groups: groups.map(({ group, events }) => ({ group, events: events.map(jsonEvent) })),
        })
      : groups.map((each) => sectionOf(each, request)).join('\n'),
  )
  if (unreachable.length === 0) return 0
  machine.stderr.write(`${unreachableText(unreachable)}\n`)
  return 1
}

const unreachableText = (brokers: readonly number[]): string =>
  brokers.length === 1
    ? `Broker ${brokers[0]} is unreachable: the events that it recorded for these groups are ` +
      'missing.'
    : `Brokers ${brokers.join(', ')} are unreachable: the events that they recorded for ` +
      'these groups are missing.'

const assignments = new Set(['assigned', 'taken-over'])

function jsonEvent(event: HistoryEvent) {
  const { timestamp, kind, generation, assigned, moved, movedCount, ...rest } = event
  return {
    at: new Date(Number(timestamp)).toISOString(),
    event: kind,
    ...rest,
    generation: generation < 0 ? null : generation,
    assigned: assignments.has(kind) ? assigned : null,
    moved: kind === 'assigned' ? moved : null,
    movedCount: kind === 'assigned' ? movedCount : null,
  }
}

type Section = { readonly group: string; readonly events: readonly HistoryEvent[] }

const eventTones: { readonly [kind: string]: Tone } = {
  joined: 'good',
  assigned: 'good',
  left: 'warning',
  'timed-out': 'bad',
  fenced: 'bad',
}

function sectionOf({ group, events }: Section, { sinceMs, machine }: HistoryRequest): string {
  if (events.length === 0) {
    return `${group}  ${nothingText(sinceMs)}\n`
  }
  const rows = events.flatMap((event) => [
    [
      formatTime(Number(event.timestamp), machine, { hasMs: true }),
      toned(event.kind.replaceAll('-', ' '), eventTones[event.kind] ?? 'plain'),
      whoOf(event, machine),
      whatOf(event),
    ],
    ...movedLines(event).map((line) => ['', 'moved', '-', line]),
  ])
  const head = ['TIME', 'EVENT', 'MEMBER', 'WHAT']
  const shapes = ['left', 'left', 'left', 'prose'] as const
  return formatTable({ title: { name: group }, head, rows, shapes }, machine)
}

function whoOf({ memberId, groupInstanceId, clientHost }: HistoryEvent, machine: Machine): string {
  if (memberId === null) return '-'
  const instance = groupInstanceId === null ? '' : ` (${groupInstanceId})`
  return `${memberId}${instance} ${formatHost(`${clientHost}`, machine)}`
}

function whatOf(event: HistoryEvent): string {
  const { kind, reason, generation, protocol, assigned, brokerId } = event
  if (kind === 'emptied') return `generation ${generation}: no members left`
  if (!assignments.has(kind)) return reason ?? ''
  const shares = assigned.map(({ memberId, partitions }) => `${memberId} has ${partitions}`)
  const by = kind === 'taken-over' ? `broker ${brokerId} coordinates it now; ` : ''
  return `${by}generation ${generation} by ${protocol}: ${shares.join(', ')}`
}
