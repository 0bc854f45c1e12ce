/** A fault in a record whose message says how to fix it, so that no general hint is needed. */
export class AdvisedError extends Error {
  /** The message for a command that has no `--input`. */
  readonly withoutInputAdvice: string

  /** `inputAdvice` continues the message, and suggests a format for `--input`. */
  constructor(message: string, inputAdvice = '') {
    super(message + inputAdvice)
    this.withoutInputAdvice = message
  }
}

export const valuesAdvice = ', or use --input values to write each object as a value'

/** Fields that only the downloads from Confluent's web UI and from Redpanda Console have. */
const downloadFields = ['__confluent_index', 'stringValue', 'partitionID']

/** Null unless one of these members gives such a download away. */
export function adviseOnDownload(problem: string, names: readonly string[]): AdvisedError | null {
  if (!names.some((name) => downloadFields.includes(name))) return null
  return new AdvisedError(
    `${problem}. To keep the keys and headers of a web UI's download, convert it with the jq filter under "Downloads from web UIs" in docs/reference/producing.md`,
    valuesAdvice,
  )
}
