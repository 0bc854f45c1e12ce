/** Asks who leads the metadata quorum. With KRaft, a Metadata response names a random broker. */
import { pause } from '../../host/clock.ts'
import { describeQuorum } from '../../protocol/apis/describe-quorum.ts'
import { type ErrorName, isErrorIn, KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { firstSuccess } from '../first-success.ts'
import { within } from '../within.ts'
import { sendDescribeQuorum } from './quorum.ts'

/** One broker may be cut off from a healthy quorum, so others are asked if it takes long. */
const askedBrokersMax = 3
const staggerMs = 500
const retryMs = 250
/** For a new connection with TLS and a login, and the request. */
const roundTripsAllowed = 8

const electionErrors: readonly ErrorName[] = [
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_CONTROLLER',
  'REQUEST_TIMED_OUT',
]

/**
 * Returns `silent` if brokers respond, but none names a leader in time. A cluster without a quorum
 * has the controller of its metadata, or null. Throws if the quorum can't be asked.
 */
export async function findController(
  cluster: Cluster,
  timeoutMs: number,
): Promise<number | 'silent' | null> {
  const { cache, outages } = cluster
  const { clock } = cluster.settings.host
  if (cache.brokers.size === 0) await cluster.locateLeaders([])
  const rank = (id: number) =>
    outages.isSuspect(id) ? 2 : Number(cluster.openConnection(id) === null)
  const ids = [...cache.brokers.keys()]
    .filter((id) => outages.isResponsive(id))
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, askedBrokersMax)
  if (ids.length === 0) throw new KafkaError('BROKER_NOT_AVAILABLE')
  const waiting = new Map<number, Connection>()
  let isOver = false

  async function ask(id: number): Promise<number | null> {
    if (isOver) return null
    const connection = await cluster.broker(id, 'quorum')
    if (connection.version(describeQuorum) === null)
      return cache.controllerId < 0 ? null : cache.controllerId
    waiting.set(id, connection)
    try {
      while (!isOver) {
        const leaderId = await readLeaderId(connection)
        if (leaderId >= 0) return leaderId
        await pause(clock, retryMs)
      }
      return null
    } finally {
      waiting.delete(id)
    }
  }

  const distanceMs = roundTripsAllowed * cluster.longestRoundTripMs
  const asking = firstSuccess(
    ids.map((id) => () => ask(id)),
    {
      clock,
      staggerMs: staggerMs + distanceMs,
      isFinal: (error) => !(error instanceof KafkaError && isErrorIn(error.error, 'noResponse')),
      choose: (errors) => errors[0],
    },
  )
  try {
    const found = await within(clock, timeoutMs + distanceMs, asking)
    if (found.ended) return found.value
    if ([...waiting.keys()].some((id) => outages.isResponsive(id))) return 'silent'
    throw new KafkaError('REQUEST_TIMED_OUT')
  } finally {
    isOver = true
    for (const connection of waiting.values()) connection.close()
  }
}

/** −1 during an election. */
async function readLeaderId(connection: Connection): Promise<number> {
  try {
    return (await sendDescribeQuorum(connection)).leaderId
  } catch (error) {
    if (error instanceof KafkaError && electionErrors.includes(error.error)) return -1
    throw error
  }
}
