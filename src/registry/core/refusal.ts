/** An error response. The codes and messages are those of Confluent's registry. */
export class Refusal extends Error {
  override name = 'Refusal'
  /** Its first three digits are the HTTP status. */
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

export const subjectNotFound = (subject: string) =>
  new Refusal(40401, `Subject '${subject}' not found.`)

export const versionNotFound = (version: number) =>
  new Refusal(40402, `Version ${version} not found.`)

export const schemaNotFound = (which?: number | string) =>
  new Refusal(40403, which === undefined ? 'Schema not found' : `Schema ${which} not found`)

export const invalidSchema = (reason: string) => new Refusal(42201, reason)

/** Also used if the record exceeds the topic's size limit. */
export const schemaTooLarge = (reason: string) =>
  new Refusal(42209, `Register operation failed because schema is too large: ${reason}`)

export const notPermitted = (reason: string) => new Refusal(42205, reason)

export const referenceExists = ({ subject, version }: { subject: string; version: number }) =>
  new Refusal(
    42206,
    'One or more references exist to the schema ' +
      `{magic=1,keytype=SCHEMA,subject=${subject},version=${version}}.`,
  )

export const invalidSubject = (text: string) =>
  new Refusal(42208, `The specified subject '${text}' is not a valid.`)
