/** What a revert or a rollback has to know about the clients that are still at work. */
import { joinWords, plural } from '../../base/format.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { pause } from '../../host/clock.ts'
import { describeTimeline } from '../../protocol/apis/describe-timeline.ts'
import { listTransactions } from '../../protocol/apis/list-transactions.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'

type Brokers = readonly { readonly cluster: Cluster; readonly connection: Connection }[]
type Client = ResponseOf<typeof describeTimeline>['connections'][number]

export interface OpenTransaction {
  readonly transactionalId: string
  /** Null if the producer has disconnected. */
  readonly clientId: string | null
}

export interface ResetOptions {
  /** Called for an aborted transaction, a damaged copy, or replicas that weren't restored. */
  readonly warn?: (warning: string) => void
  /** Shortens the wait for open transactions. */
  readonly waitMaxMs?: number | undefined
}

/** A producer that is in the middle of a transaction needs no longer. */
const producerWaitMs = 1000
/** Stream processors commit on a timer, which is at most 5 seconds in common frameworks. */
const processorWaitMs = 8000
const pollMs = 20

/** Waits for the transactions that may end by themselves. Returns those that are still open. */
export async function awaitTransactions(
  brokers: Brokers,
  waitMaxMs = processorWaitMs,
): Promise<OpenTransaction[]> {
  const { clock } = brokers[0]!.cluster.settings.host
  const startedAt = clock.monotonic()
  for (;;) {
    const ids = await listOpenIds(brokers)
    if (ids.length === 0) return []
    const clients = (await listClients(brokers)).filter(isConnected)
    const open = ids.map((transactionalId) => {
      const producer = clients.find((client) => client.transactionalId === transactionalId)
      return { transactionalId, clientId: producer?.clientId ?? null }
    })
    const hasConsumers = clients.some(({ memberships }) => memberships.length > 0)
    const isLate = clock.monotonic() - startedAt >= (hasConsumers ? waitMaxMs : producerWaitMs)
    if (isLate || open.every(({ clientId }) => clientId === null)) return open
    await pause(clock, pollMs)
  }
}

/** A coordinator that is still loading lists nothing, and `describeAborted` counts its share. */
async function listOpenIds(brokers: Brokers): Promise<string[]> {
  const request = { stateFilters: ['Ongoing'], producerIdFilters: [] }
  const responses = await Promise.all(
    brokers.map(({ connection }) => connection.call(listTransactions, request)),
  )
  return responses.flatMap(({ transactionStates }) =>
    transactionStates.map(({ transactionalId }) => transactionalId),
  )
}

/** `open` are the transactions that were seen just before `count` were aborted. */
export function describeAborted(open: readonly OpenTransaction[], count: number): string {
  const names = open.map(
    ({ transactionalId, clientId }) =>
      `transactional ID "${transactionalId}" (${clientId === null ? 'disconnected' : `client "${clientId}"`})`,
  )
  if (count > open.length) names.push(`${count - open.length} that had only just begun`)
  return terminalText(
    `aborted ${plural(count, 'open transaction')}: ${joinWords(names)}. A producer may fail after that, so let it commit first, for example by reading only committed records.`,
  )
}

/**
 * Returns a test for members whose connections have all closed, as those of a static member do
 * without leaving. A member that no broker has heard of since its start may be about to reconnect.
 */
export async function findDisconnected(
  brokers: Brokers,
): Promise<(groupId: string, memberId: string) => boolean> {
  const clients = await listClients(brokers)
  const listMembers = (some: readonly Client[]) =>
    new Set(
      some.flatMap(({ memberships }) => memberships.map((at) => `${at.memberId} ${at.group}`)),
    )
  const [known, connected] = [listMembers(clients), listMembers(clients.filter(isConnected))]
  return (groupId, memberId) =>
    known.has(`${memberId} ${groupId}`) && !connected.has(`${memberId} ${groupId}`)
}

const isConnected = ({ closedAt }: Client): boolean => closedAt < 0

async function listClients(brokers: Brokers): Promise<Client[]> {
  const request = { afterSequence: Number.MAX_SAFE_INTEGER, topics: [], includeClients: true }
  const responses = await Promise.all(
    brokers.map(({ connection }) =>
      connection.version(describeTimeline) === null
        ? null
        : connection.call(describeTimeline, request),
    ),
  )
  return responses.flatMap((response) => response?.connections ?? [])
}
