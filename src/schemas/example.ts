/** An example value of a schema, as a starting point for a record that someone writes by hand. */
import { DataError, type Schema } from './format.ts'
import { jsonText } from './java-json.ts'

export interface Example {
  /** In the plain form, on one line. */
  readonly json: string
  /** False if the schema has a constraint that the example doesn't meet, such as a `pattern`. */
  readonly fits: boolean
}

/** `message` is the full name of a Protobuf message. Null if the schema has no value to show. */
export function createExample({ codec }: Schema, message?: string): Example | null {
  let json: string | undefined
  try {
    const value = codec.draftExample(message)
    if (value === undefined) return null
    json = jsonText(value, ({ text }) => text)
    codec.encode(json, 'plain', message)
    return { json, fits: true }
  } catch (error) {
    if (!(error instanceof DataError)) throw error
    return json === undefined ? null : { json, fits: false }
  }
}
