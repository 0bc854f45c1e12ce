/** Recognizes the IDs among an example's fields. */
import type { Field } from './example.ts'

const idName = /(^|[\W_])(id|uuid|guid|key)$/i
const camelIdName = /[a-z](Id|ID|Uuid|UUID|Guid|Key)$/
/** Such a field may have a checksum, as a card number does, so it's only a second choice. */
export const numberName = /(ref|reference|_no|number)$/i
export const uuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i

/** An array holds the parts of a record, such as products, rather than its own ID. */
export function looksLikeId({ steps, text }: Field): boolean {
  if (steps[0] === 'key' && steps.length === 1) return true
  if (steps.some((step) => typeof step === 'number')) return false
  const name = `${steps.at(-1)}`
  const isNamed = idName.test(name) || camelIdName.test(name)
  // A header such as `contentTypeId` names a class.
  return uuid.test(text) || (isNamed && (steps[0] !== 'headers' || /\d/.test(text)))
}
