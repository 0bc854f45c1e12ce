/** Requests for many items of which each has its own result. */
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { Call, Cluster } from '../cluster.ts'
import { failed, type Result } from '../result.ts'
import type { Attempt } from '../retry.ts'

export type Results<K, V> = Map<K, Result<V>>

export type EachCall = Call & {
  /** The errors after which an item is requested again. */
  retriable: readonly ErrorName[]
}

/**
 * Retries until each item has a result other than a `retriable` error, or until the timeout. Never
 * throws a KafkaError: an error of the whole request becomes the result of each remaining item.
 */
export async function requestEach<K, V>(
  cluster: Cluster,
  call: EachCall,
  items: Iterable<K>,
  request: (items: readonly K[], attempt: Attempt) => Promise<Results<K, V>>,
): Promise<Results<K, V>> {
  const all = [...new Set(items)]
  const results: Results<K, V> = new Map()
  let left: readonly K[] = all
  try {
    await cluster.retrying(call, async (attempt) => {
      if (left.length === 0) return
      const received = await request(left, attempt)
      const toRetry: K[] = []
      let error: KafkaError | null = null
      for (const item of left) {
        const result = received.get(item) ?? failed(createMissingResult())
        if (!result.ok && call.retriable.includes(result.error.error)) {
          error = result.error
          toRetry.push(item)
        } else results.set(item, result.ok ? result : failed(attempt.qualify(result.error)))
      }
      left = toRetry
      if (error !== null) throw retriableError(error)
    })
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    for (const item of left) results.set(item, failed(error))
  }
  // Retried items came last, but the results are in the order of the items.
  return new Map(all.map((item) => [item, results.get(item)!]))
}

/** `call.retriable` counts, even if no other request would be retried after this error. */
function retriableError(error: KafkaError): KafkaError {
  if (error.fate !== 'final') return error
  return new KafkaError('NETWORK_EXCEPTION', error.message, { cause: error })
}

export function createMissingResult(): KafkaError {
  return new KafkaError(
    'UNKNOWN_SERVER_ERROR',
    'The server response did not contain a result for it.',
  )
}

/**
 * For requests to the controller. THROTTLING_QUOTA_EXCEEDED is not retried, as in Kafka's tools,
 * because it may take minutes until the quota allows the request.
 */
export const controllerErrors = ['NOT_CONTROLLER'] as const satisfies readonly ErrorName[]
