import { errorTexts } from './error-texts.ts'
import { KafkaError } from './errors.ts'

/** A call that ran out of time. The message is that of Kafka's admin client, for scripts. */
export class CallTimeoutError extends KafkaError {
  readonly sentence: string

  constructor(text: string, timeoutMs: number, options?: ErrorOptions) {
    super('REQUEST_TIMED_OUT', text, options)
    this.sentence = `the cluster didn't answer within ${timeoutMs} ms`
  }
}

/** The error for a person. A broker may send an error without a text. */
export function describeError(error: unknown): string {
  if (error instanceof KafkaError && error.message === '') return errorTexts[error.error]
  return error instanceof Error ? error.message : String(error)
}

/** The same, for a message that no script will compare with Kafka's. */
export function describePlainly(error: unknown): string {
  const text = describeError(error)
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause instanceof CallTimeoutError) return text.replace(cause.message, cause.sentence)
  }
  return text
}
