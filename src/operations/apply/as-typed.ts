/** Undoes YAML's implicit typing where it would change what the user typed, such as `01234`. */
import { type Document, isPair, isScalar, isSeq, visit } from 'yaml'

/** A number in a record. It keeps its digits, which a double would round or reformat. */
class TypedNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

const jsonNumber = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/
/** Kafka parses these values by the config's type, so `1e6` and `True` mean what YAML says. */
const configName = /[._]/

export function keepAsTyped(document: Document): void {
  visit(document, {
    Scalar(position, scalar, ancestors) {
      const { value, source, tag } = scalar
      if (
        position === 'key' ||
        typeof value === 'string' ||
        source === undefined ||
        tag !== undefined
      )
        return
      const keys = ancestors.flatMap((node) =>
        isPair(node) && isScalar(node.key) ? [String(node.key.value)] : [],
      )
      const records = keys[0] === 'topics' ? findRecordsKey(ancestors) : -1
      if (value === null) {
        if (records >= 0 && /^(Null|NULL)$/.test(source)) scalar.value = source
        // Null stands for everybody there, which an unset variable of a template must not mean.
        if (keys[0] === 'quotas' && keys.length > 1 && source === '') scalar.value = source
      } else if (records < 0) {
        if (String(value) !== source && !configName.test(keys.at(-1) ?? '')) scalar.value = source
      } else scalar.value = retypeInRecord(value, source, keys.slice(records + 1))
    },
  })
}

/** The position, among all keys above a scalar, of the `records` key that holds its record. */
function findRecordsKey(ancestors: readonly unknown[]): number {
  return ancestors
    .filter(isPair)
    .findIndex(({ key, value }) => isScalar(key) && key.value === 'records' && isSeq(value))
}

/** `keys` lead from the record to the scalar. */
function retypeInRecord(
  value: unknown,
  source: string,
  [field, ...inner]: readonly string[],
): unknown {
  if (field === 'partition' || field === 'timestamp') return value
  if (jsonNumber.test(source)) return new TypedNumber(source)
  // Inside a JSON value, `True` can only be written as the boolean that it means.
  const isInsideJson = inner.length > 0 && field !== 'headers'
  return typeof value === 'boolean' && (isInsideJson || String(value) === source) ? value : source
}

export const isTypedNumber = (value: unknown): value is TypedNumber => value instanceof TypedNumber

export function formatJson(value: unknown): string {
  if (isTypedNumber(value)) return value.text
  if (typeof value === 'bigint') return String(value)
  if (Array.isArray(value)) return `[${value.map(formatJson).join(',')}]`
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return JSON.stringify(value)
  const members = Object.entries(value).map(
    ([name, member]) => `${JSON.stringify(name)}:${formatJson(member)}`,
  )
  return `{${members.join(',')}}`
}
