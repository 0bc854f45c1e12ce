import { ToolError } from '../compat/tool-error.ts'
import { AdvisedError } from '../record-json/advised-error.ts'
import { kafkaException } from './reader.ts'

/** An `AdvisedError` as the tools report it. Scripts get a KafkaException. */
export class AdvisedInputError extends ToolError {
  readonly withoutInputAdvice: string

  constructor({ message, withoutInputAdvice }: AdvisedError, prefix = '', hint?: string) {
    const text = prefix + message
    super(text, { exception: kafkaException(text).exception, hint })
    this.withoutInputAdvice = prefix + withoutInputAdvice
  }
}

/** A fault in the input that another `--input` format wouldn't fix. */
export const rejectWithAdvice = (message: string, hint?: string): ToolError =>
  new AdvisedInputError(new AdvisedError(message), '', hint)

export function rejectRecord(lineNumber: number, error: Error): ToolError {
  const prefix = `Line ${lineNumber} is not a valid record: `
  return error instanceof AdvisedError
    ? new AdvisedInputError(error, prefix)
    : kafkaException(prefix + error.message)
}
