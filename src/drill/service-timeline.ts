/** The part of the brokers' client timeline that belongs to the service in one run. */

import { groupBy } from '../base/group-by.ts'
import { type BrokerTimeline, describeTimelines } from '../client/admin/timeline.ts'
import type { Cluster } from '../client/cluster.ts'
import { isErrorIn } from '../protocol/errors.ts'
import { schemaTopicName } from '../protocol/names.ts'
import { partitionName, type Recording, type Sent } from './judge/recording.ts'
import type { DrillEvent } from './report.ts'
import { drillClientId } from './temporary-cluster.ts'

export type Connection = BrokerTimeline['connections'][number]

/** An event with the brokers' clock time. */
export type TimedEvent = Omit<DrillEvent, 'atMs'> & { readonly at: number }

/** A partition that the service both writes and reads. */
export interface ReadBack {
  readonly topic: string
  /** The service hasn't committed all that it wrote there. */
  readonly isPending: boolean
}

/** Responses that every client gets in normal operation. */
const isRoutine = (error: string) => error === 'NONE' || isErrorIn(error, 'discovery')

/** `hasPassed`: the committed offset is beyond the record concerned. */
type StepEvent = Omit<TimedEvent, 'isKey'> & { isKey: boolean; readonly hasPassed?: boolean }

const idleMs = 1500

export class ServiceTimeline {
  readonly #client: Cluster
  readonly #since: number
  /** By broker and start, so that what a killed broker had seen is kept. */
  readonly #timelines = new Map<string, BrokerTimeline>()
  connections: Connection[] = []

  constructor(client: Cluster, since: number) {
    this.#client = client
    this.#since = since
  }

  async refresh(): Promise<void> {
    for (const timeline of (await describeTimelines(this.#client))?.timelines ?? []) {
      this.#timelines.set(`${timeline.brokerId} ${timeline.startedAt}`, timeline)
    }
    this.connections = [...this.#timelines.values()]
      .flatMap(({ connections }) => connections)
      .filter((connection) => connection.openedAt >= this.#since && isFromService(connection))
  }

  listActivities(kinds: readonly string[], since = 0): Connection['activities'] {
    return this.connections
      .filter(({ openedAt }) => openedAt >= since)
      .flatMap(({ activities }) => activities.filter(({ kind }) => kinds.includes(kind)))
  }

  listFetched(since = 0): Recording['fetched'] {
    const ranges = new Map<string, (readonly [number, number])[]>()
    for (const activity of this.listActivities(['fetch'], since)) {
      const name = partitionName(activity)
      const steps = activity.steps.map(({ from, to }) => [from, to] as const)
      ranges.set(name, [...(ranges.get(name) ?? []), ...steps])
    }
    return ranges
  }

  listReadBack(): ReadBack[] {
    const findEnds = (...kinds: string[]) =>
      new Map(
        [...groupBy(this.listActivities(kinds), partitionName)].map(([name, activities]) => {
          const ends = activities.flatMap(({ steps }) => steps.map(({ to }) => to))
          return [name, { topic: activities[0]!.topic, end: Math.max(...ends) }]
        }),
      )
    const [fetched, committed] = [findEnds('fetch'), findEnds('commit', 'commit-in-transaction')]
    return [...findEnds('produce')]
      .filter(([name]) => fetched.has(name))
      .map(([name, { topic, end }]) => ({
        topic,
        isPending: end > (committed.get(name)?.end ?? 0),
      }))
  }

  /** Whether a commit came long after the last fetch or write, as a timer's may. */
  get hasTimedCommit(): boolean {
    const listTimes = (kinds: readonly string[]) =>
      this.listActivities(kinds).flatMap(({ steps }) => steps.map(({ lastAt }) => lastAt))
    const work = listTimes(['fetch', 'produce'])
    return listTimes(['commit']).some(
      (at) => !work.some((time) => time <= at && time > at - idleMs),
    )
  }

  /**
   * Whether a commit came long after all output had been written, and before `endedAt`. A slow
   * handler doesn't explain that, because it commits right after its last write.
   */
  hasCommitTimer(endedAt: number): boolean {
    const findLast = (kind: string) =>
      this.listActivities([kind])
        .flatMap(({ steps }) => steps.map(({ lastAt }) => lastAt))
        .reduce((last, at) => (at < endedAt ? Math.max(last, at) : last), 0)
    const writtenAt = findLast('produce')
    return writtenAt > 0 && findLast('commit') > Math.max(writtenAt, findLast('fetch')) + idleMs
  }

  listRejectionTimes(): number[] {
    return this.#listRefusals().flatMap(({ api, times }) => (api === 'Produce' ? times : []))
  }

  #listRefusals(): BrokerTimeline['refusals'] {
    const clientIds = new Set(this.connections.map(({ clientId }) => clientId))
    return [...this.#timelines.values()]
      .flatMap(({ refusals }) => refusals)
      .filter(({ clientId, error }) => clientIds.has(clientId) && !isRoutine(error))
  }

  /** Whether a member or a transactional ID is known, and has no connection left. */
  isDisconnected(id: string): boolean {
    const own = this.connections.filter(
      ({ memberships, transactionalId }) =>
        transactionalId === id || memberships.some(({ memberId }) => memberId === id),
    )
    return own.length > 0 && own.every(({ closedAt }) => closedAt >= 0)
  }

  /** Those that concern `subject` are key events. */
  listEvents(subject: Sent | null): TimedEvent[] {
    const steps = this.connections.flatMap(({ activities }) =>
      activities.flatMap((activity) => describeActivity(activity, subject)),
    )
    // Later commits and restarts add nothing to the first one that passed the record.
    const passing = steps.filter(({ isKey, hasPassed }) => isKey && hasPassed)
    for (const [, alike] of groupBy(passing, ({ kind }) => kind))
      for (const event of alike.sort((a, b) => a.at - b.at).slice(1)) event.isKey = false
    const joins = this.connections.flatMap(({ memberships }) =>
      memberships.map(({ group, joinedAt: at }): TimedEvent => {
        return {
          at,
          actor: 'consumer',
          kind: 'process',
          text: `Joined the group ${group}`,
          isKey: false,
        }
      }),
    )
    const errors = this.#listRefusals().flatMap(({ api, error, reason, times }) =>
      times
        .filter((at) => at >= this.#since)
        .map((at): TimedEvent => {
          const text =
            api === 'Connection' || error === 'CONNECTION_CLOSED'
              ? `Connection closed: ${reason}`
              : `${api} failed with ${error}`
          const actor = api === 'Produce' ? 'producer' : 'consumer'
          return { at, actor, kind: 'error', text, isKey: api === 'Produce' }
        }),
    )
    return [...steps.map(({ hasPassed: _, ...event }) => event), ...joins, ...errors]
  }
}

/** Brokers and the registry are clients too. */
const isFromService = ({ clientId, isUnixSocket, activities, library }: Connection): boolean =>
  clientId !== drillClientId &&
  (activities.some(({ topic }) => topic !== '' && topic !== schemaTopicName) ||
    (!isUnixSocket &&
      !/^(jackdaw-)?(broker|node|replica)\b/.test(clientId) &&
      library !== 'jackdaw'))

function describeActivity(
  activity: Connection['activities'][number],
  subject: Sent | null,
): StepEvent[] {
  const name = partitionName(activity)
  const offset = subject !== null && partitionName(subject) === name ? subject.offset : Number.NaN
  return activity.steps.flatMap(({ firstAt: at, from, to }, index): StepEvent[] => {
    const range = to - from > 1 ? `${name}:${from}–${to - 1}` : `${name}:${from}`
    const hasPassed = to > offset
    switch (activity.kind) {
      case 'fetch': {
        const text = to > from ? `Fetched ${range}` : `Waits for records at ${range}`
        return [
          { at, actor: 'consumer', kind: 'fetch', text, isKey: from <= offset && offset < to },
        ]
      }
      case 'produce':
        return [{ at, actor: 'producer', kind: 'produce', text: `Wrote ${range}`, isKey: false }]
      case 'commit':
      case 'commit-in-transaction': {
        const where = activity.kind === 'commit' ? '' : ' in a transaction'
        return [
          {
            at,
            actor: 'consumer',
            kind: 'commit',
            text: `Committed offset ${to} of ${name}${where}`,
            isKey: hasPassed,
            hasPassed,
          },
        ]
      }
      case 'resume': {
        // Some clients ask several times before they fetch.
        if (activity.steps[index - 1]?.to === to) return []
        const text = to < 0 ? `Found no committed offset for ${name}` : `Resumed at ${name}:${to}`
        return [
          {
            at,
            actor: 'consumer',
            kind: 'fetch',
            text,
            isKey: hasPassed || (to < 0 && offset === 0),
            hasPassed,
          },
        ]
      }
      case 'end-transaction': {
        const text = `${to === 1 ? 'Committed' : 'Aborted'} a transaction`
        return [{ at, actor: 'producer', kind: 'commit', text, isKey: false }]
      }
      default:
        return []
    }
  })
}
