import { errorTexts } from './error-texts.ts'
import { KafkaError } from './errors.ts'

/** The error for a person. A broker may send an error without a text. */
export function describeError(error: unknown): string {
  if (error instanceof KafkaError && error.message === '') return errorTexts[error.error]
  return error instanceof Error ? error.message : String(error)
}
