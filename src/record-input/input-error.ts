import { ToolError } from '../compat/tool-error.ts'
import { AdvisedError } from '../record-json/advised-error.ts'
import { kafkaException } from './reader.ts'

/** An `AdvisedError` as the tools report it. Scripts get a KafkaException. */
export class AdvisedInputError extends ToolError {
  readonly withoutPlainAdvice: string

  constructor({ message, withoutPlainAdvice }: AdvisedError, prefix = '') {
    const text = prefix + message
    super(text, { exception: kafkaException(text).exception })
    this.withoutPlainAdvice = prefix + withoutPlainAdvice
  }
}

export function rejectRecord(lineNumber: number, error: Error): ToolError {
  const prefix = `Line ${lineNumber} is not a valid record: `
  return error instanceof AdvisedError
    ? new AdvisedInputError(error, prefix)
    : kafkaException(prefix + error.message)
}
