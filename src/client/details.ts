/**
 * The requests that a command can often do without, and what happens if a broker holds one.
 *
 * A broker answers a connection's requests in order. If it answers a probe while a detail is
 * overdue, the detail keeps its connection, and everything else moves to a new one. That fails
 * nothing, so it applies to every command. One that has called `doWithout` also stops waiting.
 * A live view moves the requests behind any read in this way.
 */
import { groupBy } from '../base/group-by.ts'
import type { listOffsets } from '../protocol/apis/list-offsets.ts'
import type { AnyApi, SentRequestOf } from '../protocol/schema.ts'
import type { Connection } from '../wire/connection.ts'
import type { PendingRequest } from '../wire/pending.ts'
import { type BrokerHealth, checkIntervalMs, roundTripsAllowed } from './health.ts'
import type { ClientSettings } from './settings.ts'
import { Throttled, Unanswered } from './unavailable.ts'

/** What is unknown without each API. */
const detailSubjects = {
  Fetch: 'the records and their ages',
  ListOffsets: 'the times of the last writes',
  DescribeConfigs: 'the configs',
  DescribeLogDirs: 'the disks',
  ListPartitionReassignments: 'the reassignments',
  ListTransactions: 'the IDs of open transactions',
  DescribeProducers: 'the open transactions',
  DescribeAcls: 'the ACLs',
  DescribeClientQuotas: 'the quotas',
  DescribeHistory: "the groups' history",
  DescribeTimeline: 'what clients did',
  DescribeDeliveries: "the share groups' deliveries",
  DescribeReverts: 'the reverted records',
  DescribeExpiry: 'what has expired',
}
export type Detail = keyof typeof detailSubjects

/**
 * How long a detail may take after the probe's answer. Once one was given up, the others get less,
 * so that the waits don't add up. A local broker has one thread, so its answer also shows that it
 * isn't busy with the detail. Another cluster may well be.
 */
const patienceMs = { local: { first: 3000, later: 0 }, other: { first: 10_000, later: 5000 } }
/** For this long, a broker isn't asked again for a detail that was given up. */
const rememberedMs = 30_000
/** Only this lookup of ListOffsets is a detail (KIP-734). */
const maxTimestamp = -3n

function findDetail({ name }: AnyApi, body: unknown): Detail | null {
  if (name !== 'ListOffsets') return name in detailSubjects ? (name as Detail) : null
  const { topics } = body as SentRequestOf<typeof listOffsets>
  return topics?.[0]?.partitions?.[0]?.timestamp === maxTimestamp ? name : null
}

const findPendingDetail = (request: PendingRequest | undefined): Detail | null =>
  request?.read ? findDetail(request.api, request.read.body) : null

/** A write that is pending behind the read couldn't be sent again. */
export const isBehindRead = (connection: Connection): boolean =>
  connection.firstAwaited?.read !== undefined && !connection.hasPendingWrite

export const isBehindDetail = (connection: Connection): boolean =>
  isBehindRead(connection) && findPendingDetail(connection.firstAwaited) !== null

export interface MissingDetail {
  readonly detail: Detail
  readonly subject: string
  readonly error: Unanswered
}

interface Held {
  readonly detail: Detail
  readonly health: BrokerHealth
  readonly brokerName: string
  readonly connection: Connection
  receivedBytes: number
  /** The time since the probe's answer, or since the last bytes. */
  waitedMs: number
}

const explain = (detail: Detail, who: string): Unanswered =>
  new Unanswered(`${who} didn't answer ${detail} in time`)

export class Details {
  readonly #settings: ClientSettings
  readonly #held = new Set<Held>()
  /** The last time for each broker and detail. */
  readonly #givenUp = new Map<string, Held & { readonly at: number }>()
  /** When each broker's throttle of the last search for records ends. */
  readonly #throttles = new Map<number, number>()
  #optional: readonly string[] = []
  #waitMsMin = 0
  #isLocal: boolean | null = null

  constructor(settings: ClientSettings) {
    this.#settings = settings
  }

  /**
   * Declares that this client can do without these details, by default all. A held one then fails
   * with `Unanswered`, but not before `waitMsMin`, which is the user's own timeout by default.
   */
  doWithout(details?: readonly Detail[], waitMsMin = this.#settings.userTimeoutMs): void {
    this.#optional = details ?? Object.keys(detailSubjects)
    this.#waitMsMin = waitMsMin
  }

  /** Whether a further held detail would be given up at once, so that it pays to find it early. */
  get isHurried(): boolean {
    return this.#isLocal === true && this.#waitMsMin === 0 && this.#listRecent().length > 0
  }

  /** Call this if a broker has answered a probe while the connection `isBehindRead`. */
  async setAside(
    at: Pick<Held, 'connection' | 'health' | 'brokerName'>,
    findSuccessor: () => Promise<Connection>,
  ): Promise<void> {
    const { connection, health } = at
    const { answerCount, firstAwaited } = connection
    const detail = findPendingDetail(firstAwaited)
    connection.onClose(() => {
      if (!connection.hasTimedOut && connection.answerCount > answerCount) health.noteLateAnswer()
    })
    if (detail === null) return connection.divert(findSuccessor, (at) => at === firstAwaited)
    const held = { ...at, detail, receivedBytes: connection.receivedBytes, waitedMs: 0 }
    this.#held.add(held)
    connection.onClose(() => {
      this.#held.delete(held)
      if (connection.hasTimedOut) this.#noteGivenUp(held)
    })
    connection.divert(findSuccessor, (request) => findPendingDetail(request) === detail)
    this.#isLocal ??= Boolean(await this.#settings.findLocalCluster?.())
    if (connection.isOpen) this.#giveUpIfDue(held)
  }

  /** Call this every `checkIntervalMs`. A broker that is out gets the waits of `outages.ts`. */
  check(): void {
    for (const held of this.#held) {
      const { receivedBytes, isWaiting } = held.connection
      if (receivedBytes > held.receivedBytes) Object.assign(held, { receivedBytes, waitedMs: 0 })
      else if (isWaiting && !held.health.isTroubled) {
        held.waitedMs += checkIntervalMs
        this.#giveUpIfDue(held)
      }
    }
  }

  #giveUpIfDue(held: Held): void {
    const { detail, health, waitedMs } = held
    const { first, later } = patienceMs[this.#isLocal ? 'local' : 'other']
    const distanceMs = roundTripsAllowed * (health.roundTripMs ?? 0)
    const limitMs = Math.max(
      (this.#listRecent().length > 0 ? later : first) + distanceMs,
      this.#waitMsMin,
    )
    // The limit is rounded to the nearest check.
    if (!this.#optional.includes(detail) || waitedMs < limitMs - checkIntervalMs / 2) return
    this.#noteGivenUp(held)
    held.connection.abandon(explain(detail, held.brokerName))
  }

  #noteGivenUp(held: Held): void {
    if (!this.#optional.includes(held.detail)) return
    const at = this.#settings.host.clock.monotonic()
    this.#givenUp.set(`${held.detail} ${held.brokerName}`, { ...held, at })
  }

  #listRecent(now = this.#settings.host.clock.monotonic()): Held[] {
    return [...this.#givenUp.values()].filter(({ at }) => now - at < rememberedMs)
  }

  /** Call this after each search for records, with 0 if the broker didn't throttle it. */
  noteThrottle(brokerId: number, throttleMs: number): void {
    if (throttleMs === 0) this.#throttles.delete(brokerId)
    else this.#throttles.set(brokerId, this.#settings.host.clock.monotonic() + throttleMs)
  }

  /** The error for a detail that this broker has just left unanswered. */
  refuse(health: BrokerHealth, api: AnyApi, body: unknown): Unanswered | undefined {
    if (this.#givenUp.size === 0) return undefined
    const detail = findDetail(api, body)
    const held = this.#listRecent().find((at) => at.health === health && at.detail === detail)
    return held && explain(held.detail, held.brokerName)
  }

  /** The details that the client does without, or has since that time of the monotonic clock. */
  listUnanswered(since = this.#settings.host.clock.monotonic()): MissingDetail[] {
    const all = [...this.#listRecent(since), ...this.#held]
    const errors = new Map<Detail, Unanswered>()
    for (const [detail, alike] of groupBy(all, ({ detail }) => detail)) {
      const { size } = new Set(alike.map(({ brokerName }) => brokerName))
      errors.set(detail, explain(detail, size > 1 ? `${size} brokers` : alike[0]!.brokerName))
    }
    for (const [brokerId, endsAt] of this.#throttles)
      if (since - endsAt < rememberedMs) errors.set('Fetch', new Throttled(brokerId))
    return [...errors].map(([detail, error]) => ({
      detail,
      subject: detailSubjects[detail],
      error,
    }))
  }
}

export const describeMissingDetail = ({ subject, error }: MissingDetail): string =>
  `couldn't check ${subject}: ${error.message}`
