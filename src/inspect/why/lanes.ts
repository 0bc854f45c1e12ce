/**
 * A group's part of the client timeline, with one lane for each member. `jackdaw why --timeline`
 * prints it, and the web UI draws it.
 */

import { groupBy } from '../../base/group-by.ts'
import { groupEvents, type HistoryEvent } from '../../client/admin/history.ts'
import { describeTimelines } from '../../client/admin/timeline.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { isErrorIn } from '../../protocol/errors.ts'
import { isDeparture } from '../groups/churn.ts'
import { describeDeparture, nameMembers, noHistoryText, timelineOf } from '../groups/timeline.ts'
import { secondsText, timesText } from './cause.ts'
import {
  type Activity,
  Clients,
  type Connection,
  describeClient,
  isOpen,
  type Step,
} from './clients.ts'

export interface LaneEvent {
  readonly at: number
  /** Later than `at` if the event stands for several requests. */
  readonly until: number
  readonly kind: 'joined' | 'left' | 'removed' | 'assigned' | 'fetch' | 'commit' | 'error'
  readonly text: string
}

export interface Lane {
  readonly name: string
  /** Null for a client that isn't a member: it uses `assign()`, or was rejected. */
  readonly memberId: string | null
  readonly host: string
  /** Such as `librdkafka 2.16.1`. Empty if unknown. */
  readonly library: string
  readonly from: number
  /** Null while it lasts. */
  readonly to: number | null
  /** Oldest first. */
  readonly events: readonly LaneEvent[]
}

export interface Rebalance {
  readonly from: number
  readonly to: number | null
  readonly text: string
}

export interface Lanes {
  readonly now: number
  /** In the order of their start. */
  readonly lanes: readonly Lane[]
  readonly rebalances: readonly Rebalance[]
  /** Why events are missing. */
  readonly missing: readonly string[]
}

type OpenLane = Omit<Lane, 'to' | 'events'> & {
  to: number | null
  readonly clientId: string
  readonly events: LaneEvent[]
  readonly connection: Connection | undefined
}

/** Errors that are part of every rebalance or start. */
const isRoutine = (error: string) => isErrorIn(error, 'rebalance', 'coordinatorChange')
/** A member's last commit and fetch may be recorded just after it leaves. */
const slackMs = 500

const shareEvents = [
  ['acquire', 'fetch', 'acquired'],
  ['acknowledge', 'commit', 'acknowledged'],
] as const

export async function readLanes(cluster: Cluster, group: string): Promise<Lanes> {
  const found = await describeTimelines(cluster)
  const now = cluster.settings.host.clock.now()
  if (found === null) return { now, lanes: [], rebalances: [], missing: [noHistoryText] }
  const { events } = await groupEvents(cluster, [group], { since: 0 })
  const clients = new Clients(found.timelines)
  const history = events.get(group)!
  const missing = found.silent.map(
    (id) => `Broker ${id} didn't respond, so its events are missing.`,
  )
  if (history.some(({ timestamp }) => timestamp < clients.since)) {
    missing.push('Fetches, commits and errors from before the last start of a broker are missing.')
  }
  return { now, ...buildLanes(group, history, clients), missing }
}

export function buildLanes(
  group: string,
  history: readonly HistoryEvent[],
  clients: Clients,
): Pick<Lanes, 'lanes' | 'rebalances'> {
  const lanes = buildMemberLanes(group, history, clients)
  /** The member on this connection, or else the only one that it can be. */
  function findLane(
    client: Pick<Connection, 'clientId' | 'host'>,
    at: number,
    key?: string,
  ): OpenLane | undefined {
    const alike = lanes.filter(
      (lane) =>
        lane.clientId === client.clientId && lane.host === client.host && lane.memberId !== null,
    )
    const live = alike.filter(({ from, to }) => from <= at && (to === null || at <= to + slackMs))
    const own = live.findLast(({ connection }) => connection === client)
    if (own !== undefined || live.length <= 1) return own ?? live[0]
    // Members with the same client id: the owner is the one that last looked up the offset.
    const lookups = clients
      .list('resume')
      .filter((resume) => resume.name === group && keyOf(resume) === key)
      .flatMap(({ connection, steps }) => steps.map(({ firstAt }) => ({ connection, firstAt })))
      .filter(({ firstAt }) => firstAt <= at)
      .sort((a, b) => b.firstAt - a.firstAt)
    return live.findLast(({ connection }) => connection === lookups[0]?.connection)
  }
  function addEvent(
    client: Pick<Connection, 'clientId' | 'host'>,
    connection: Connection | undefined,
    event: LaneEvent,
    key?: string,
  ) {
    const { clientId, host } = client
    let lane =
      findLane(connection ?? client, event.at, key) ??
      lanes.find(
        (other) => other.memberId === null && other.clientId === clientId && other.host === host,
      )
    if (lane === undefined) {
      const library = describeLibrary(connection)
      const name = `${clientId || 'a client'} (not a member)`
      lane = {
        name,
        memberId: null,
        clientId,
        host,
        library,
        from: event.at,
        to: event.until,
        events: [],
        connection,
      }
      lanes.push(lane)
    }
    if (lane.memberId === null && lane.to !== null) {
      lane.to =
        connection !== undefined && isOpen(connection) ? null : Math.max(lane.to, event.until)
    }
    lane.events.push(event)
  }

  const resumes = clients.list('resume').filter(({ name }) => name === group)
  const partitions = [...groupBy(clients.list('fetch'), keyOf).values()].map(([first]) => first!)
  for (const fetcher of partitions.flatMap((at) => clients.listFetchers(group, at))) {
    for (const event of listFetchEvents(fetcher, fetcher.isCertain)) {
      // Fetches that may be another consumer's don't get a lane of their own.
      if (!fetcher.isCertain && !findLane(fetcher.connection, event.at, keyOf(fetcher))) continue
      addEvent(fetcher.connection, fetcher.connection, event, keyOf(fetcher))
    }
  }
  for (const commit of clients.listCommits(group)) {
    const inTransaction = commit.kind === 'commit' ? '' : ' in a transaction'
    for (const { firstAt: at, lastAt: until, to, count } of commit.steps) {
      const text = `committed ${commit.topic} ${commit.partition} at ${to}${inTransaction}${count > 1 ? ` (${count} commits)` : ''}`
      addEvent(
        commit.connection,
        commit.connection,
        { at, until, kind: 'commit', text },
        keyOf(commit),
      )
    }
  }
  for (const [activityKind, kind, verb] of shareEvents) {
    for (const { name, connection, topic, partition, steps } of clients.list(activityKind)) {
      if (name !== group) continue
      for (const { firstAt: at, lastAt: until, to } of steps) {
        const text = `${verb} records of ${topic} ${partition} up to ${to}`
        addEvent(connection, connection, { at, until, kind, text })
      }
    }
  }
  const topics = new Set([
    ...resumes.map(({ topic }) => topic),
    ...clients.memberships.flatMap((member) => (member.group === group ? member.topics : [])),
  ])
  const clientIds = clients.listClientIds(group)
  for (const {
    api,
    error,
    topic,
    times,
    clientId,
    clientHost: host,
    connection,
    ...refusal
  } of clients.refusals) {
    const isOfMember =
      refusal.group === '' && clientIds.has(clientId) && topics.has(topic) && api !== 'Produce'
    if ((refusal.group !== group && !isOfMember) || isRoutine(error)) continue
    // Our own tools ask about the group, too.
    if (/Describe|List/.test(api) && api !== 'ListOffsets') continue
    if (connection === undefined && !clientIds.has(clientId)) continue
    const text = `${api}${topic === '' ? '' : ` on ${topic}`} ${error === 'NONE' ? 'was throttled' : `failed with ${error}`}`
    for (const at of times)
      addEvent({ clientId, host }, connection, { at, until: at, kind: 'error', text })
  }
  return {
    lanes: lanes
      .map(({ clientId: _, connection: __, events, ...lane }) => ({
        ...lane,
        from: events.reduce((first, { at }) => Math.min(first, at), lane.from),
        events: events.sort((a, b) => a.at - b.at),
      }))
      .sort((a, b) => a.from - b.from),
    rebalances: listRebalances(history),
  }
}

const describeLibrary = (connection: Connection | undefined): string =>
  connection?.library ? `${connection.library} ${connection.libraryVersion}` : ''

function buildMemberLanes(
  group: string,
  history: readonly HistoryEvent[],
  clients: Clients,
): OpenLane[] {
  const lanes: OpenLane[] = []
  const nameOf = nameMembers(history)
  const findOpen = (memberId: string | null) =>
    lanes.find((lane) => lane.memberId === memberId && lane.to === null)
  function open(memberId: string, from: number, event?: HistoryEvent): OpenLane {
    const connection = clients.findMembership(group, memberId)?.connection
    const clientId = event?.clientId ?? connection?.clientId ?? ''
    const host = event?.clientHost?.replace(/^\//, '') ?? connection?.host ?? ''
    const name = `${event?.groupInstanceId ?? clientId} (…${memberId.slice(-4)})`.trim()
    const lane = {
      name,
      memberId,
      clientId,
      host,
      library: describeLibrary(connection),
      from,
      to: null,
      events: [],
      connection,
    }
    lanes.push(lane)
    return lane
  }
  for (const event of history) {
    const { kind, memberId } = event
    const at = Number(event.timestamp)
    const add = (lane: OpenLane, laneKind: LaneEvent['kind'], text: string) =>
      lane.events.push({ at, until: at, kind: laneKind, text })
    if (kind === 'joined') {
      const membership = clients.findMembership(group, memberId)
      const timeouts = [
        ['session timeout', membership?.sessionTimeoutMs],
        ['max poll interval', membership?.rebalanceTimeoutMs],
      ] as const
      const settings = timeouts.flatMap(([name, ms = -1]) =>
        ms > 0 ? `${name} ${secondsText(ms)}` : [],
      )
      const lane = findOpen(memberId) ?? open(memberId!, at, event)
      const who = membership === undefined ? '' : ` as ${describeClient(membership.connection)}`
      add(lane, 'joined', [`joined from ${lane.host}${who}`, ...settings].join(', '))
    } else if (isDeparture(event)) {
      const lane = findOpen(memberId) ?? open(memberId!, at, event)
      add(lane, kind === 'left' ? 'left' : 'removed', describeDeparture(event, nameOf))
      lane.to = at
    } else if (kind === 'emptied') {
      for (const lane of lanes) lane.to ??= at
    }
    for (const { memberId: owner, partitions: count } of event.assigned) {
      const list = (side: 'from' | 'to', verb: string) => {
        const names = event.moved
          .filter((move) => move[side] === owner)
          .map((move) => `${move.topic} ${move.partition}`)
        return names.length === 0
          ? []
          : `${verb} ${names.slice(0, 8).join(', ')}${names.length > 8 ? ', …' : ''}`
      }
      const parts = [
        `owns ${count} ${count === 1 ? 'partition' : 'partitions'}`,
        list('to', 'gained'),
        list('from', 'lost'),
      ]
      if (count >= 0) add(findOpen(owner) ?? open(owner, at), 'assigned', parts.flat().join('; '))
    }
  }
  return lanes
}

/** Consecutive fetches of the same offsets are one event, because they show a retry loop. */
function listFetchEvents({ topic, partition, steps }: Activity, isCertain: boolean): LaneEvent[] {
  const runs: (Step & { repeats: number })[] = []
  for (const step of steps) {
    const last = runs.at(-1)
    const isRepeat =
      last?.from === step.from && last.to === step.to && step.firstAt - last.lastAt < 1000
    if (isRepeat) Object.assign(last, { lastAt: step.lastAt, repeats: last.repeats + 1 })
    else runs.push({ ...step, repeats: 1 })
  }
  return runs.map(({ firstAt: at, lastAt: until, from, to, repeats }) => {
    const what =
      to > from
        ? `fetched ${topic} ${partition}:${from}${to - 1 > from ? `-${to - 1}` : ''}`
        : `is waiting at ${topic} ${partition}:${from}`
    const doubt = isCertain ? '' : ' (or another consumer with its client id)'
    return {
      at,
      until,
      kind: 'fetch',
      text: `${what}${repeats > 1 ? ` ${timesText(repeats)}` : ''}${doubt}`,
    }
  })
}

function listRebalances(history: readonly HistoryEvent[]): Rebalance[] {
  const sentences = timelineOf(history).reverse()
  const rebalances: { from: number; to: number | null; text: string }[] = []
  for (const { at, kind, text } of sentences) {
    const last = rebalances.at(-1)
    if (last?.to === null) {
      if (kind === 'assigned' || kind === 'emptied') last.to = at
    } else if (kind === 'rebalance-began') rebalances.push({ from: at, to: null, text })
  }
  return rebalances
}
