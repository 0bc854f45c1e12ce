/** How an error says what the last attempt got, once the time or the retries have run out. */
import { describeError } from '../protocol/describe-error.ts'
import { isErrorIn, type KafkaError } from '../protocol/errors.ts'
import { NotYet } from './unavailable.ts'

/** Whether a broker has answered the attempt, even if only with an error. */
export const isAnswer = (error: KafkaError): boolean =>
  error instanceof NotYet || !isErrorIn(error.error, 'noResponse')

export function describeLastAttempt(error: KafkaError): string {
  const text = describeError(error).replace(/\.$/, '')
  return isErrorIn(error.error, 'noResponse')
    ? `the last attempt failed: ${text}`
    : `the last attempt got ${error.error}: ${text}`
}
