import { code, errorName, KafkaError } from '../protocol/errors.ts'

/** The result for one of several items of a request. */
export type Result<T> = { ok: true; value: T } | { ok: false; error: KafkaError }

export type Results<K, V> = Map<K, Result<V>>

export const done = <T>(value: T): Result<T> => ({ ok: true, value })

export const failed = (error: KafkaError): { ok: false; error: KafkaError } => ({
  ok: false,
  error,
})

/** Calls `value` if there is no error. Errors without a message get Kafka's text for the code. */
export function resultOf<T>(
  errorCode: number,
  message: string | null | undefined,
  value: () => T,
): Result<T> {
  return errorCode === code('NONE') ? done(value()) : failed(errorOf(errorCode, message))
}

export function errorOf(errorCode: number, message?: string | null): KafkaError {
  return new KafkaError(errorName(errorCode), message)
}

export function ensureNone(errorCode: number, message?: string | null): void {
  if (errorCode !== code('NONE')) throw errorOf(errorCode, message)
}

export function orThrow<T>(result: Result<T>): T {
  if (result.ok) return result.value
  throw result.error
}
