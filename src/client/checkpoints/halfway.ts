/** The steps of a rollback or a revert that change the cluster, so a failure leaves it halfway. */
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import { ensureNone } from '../result.ts'

type Operation = 'rollback' | 'revert'

interface Broker {
  readonly id: number
  readonly connection: Connection
}

interface Outcome {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Rejects with an error that names the broker, and says to repeat the operation. */
export async function changeAt<T>(
  operation: Operation,
  { id, connection }: Broker,
  change: (connection: Connection) => Promise<T>,
): Promise<T> {
  try {
    return await change(connection)
  } catch (cause) {
    if (!(cause instanceof KafkaError)) throw cause
    const reason = cause.message.replace(/\.$/, '')
    const text = `the ${operation} didn't finish on broker ${id} (${reason}), so the cluster may be partly restored; repeat the ${operation} once that broker is healthy`
    throw new KafkaError(cause.error, text, { cause })
  }
}

export async function changeAll(
  operation: Operation,
  brokers: readonly Broker[],
  change: (connection: Connection) => Promise<Outcome>,
): Promise<void> {
  const changeOrThrow = async (connection: Connection): Promise<void> => {
    const { errorCode, errorMessage } = await change(connection)
    ensureNone(errorCode, errorMessage)
  }
  // A broker stops its part when the client disconnects, so the others must finish first.
  const outcomes = await Promise.allSettled(
    brokers.map((broker) => changeAt(operation, broker, changeOrThrow)),
  )
  const failed = outcomes.find((outcome) => outcome.status === 'rejected')
  if (failed !== undefined) throw failed.reason
}
