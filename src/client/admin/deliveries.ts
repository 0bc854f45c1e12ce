/** The records of share groups that are in flight or were given up. Only Jackdaw's brokers tell. */
import { adoptGivenUp } from '../../protocol/apis/adopt-given-up.ts'
import { describeDeliveries } from '../../protocol/apis/describe-deliveries.ts'
import { forgetGivenUp } from '../../protocol/apis/forget-given-up.ts'
import type { RequestOf, ResponseOf, SentRequestOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone } from '../result.ts'
import { requestAtAllBrokers } from './at-all-brokers.ts'

export type BrokerDeliveries = ResponseOf<typeof describeDeliveries>

/** By group. Empty if the broker does not have the API. */
export async function sendDescribeDeliveries(
  connection: Connection,
  requests: readonly RequestOf<typeof describeDeliveries>[],
): Promise<Map<string, BrokerDeliveries>> {
  if (connection.version(describeDeliveries) === null) return new Map()
  const answers = requests.map(
    async (each) =>
      [each.groupId, checked(await connection.call(describeDeliveries, each))] as const,
  )
  return new Map(await Promise.all(answers))
}

/** Resolves with the brokers that do not answer, and so keep their notes. */
export async function forgetGivenUpRecords(
  cluster: Cluster,
  request: SentRequestOf<typeof forgetGivenUp>,
): Promise<number[]> {
  const answers = await requestAtAllBrokers(cluster, async (on) =>
    checked(await on.call(forgetGivenUp, request)),
  )
  return [...answers].flatMap(([id, answer]) => (answer === null ? [id] : []))
}

type AdoptedNote = Omit<
  SentRequestOf<typeof adoptGivenUp>['notes'][number],
  'first' | 'last' | 'at'
> & {
  readonly [field in 'first' | 'last' | 'at']: number
}

/** Stores entries of a removed broker's list on any other broker. Readers query all of them. */
export function adoptGivenUpRecords(
  cluster: Cluster,
  notes: readonly AdoptedNote[],
): Promise<void> {
  const sent = notes.map((note) => ({
    ...note,
    first: BigInt(note.first),
    last: BigInt(note.last),
    at: BigInt(note.at),
  }))
  return cluster.atAny({ callName: 'adoptGivenUp' }, async (connection) => {
    checked(await connection.call(adoptGivenUp, { notes: sent }))
  })
}

function checked<T extends { readonly errorCode: number }>(response: T): T {
  ensureNone(response.errorCode)
  return response
}
