/** An example value of an Avro type, in the plain form. */
import { examples, exampleValuesMax, requiredValuesMax } from '../example-values.ts'
import { JsonNumber, type JsonValue } from '../json-value.ts'
import { logicalTypeOf } from './logical-types.ts'
import { type ReadableType, readableType } from './readable.ts'
import { type AvroType, type RecordType, typeName, type UnionType } from './types.ts'
import { listChoices } from './unions.ts'

/** Undefined if the type has no finite value. */
export function draftExample(root: AvroType): JsonValue | undefined {
  const open = new Set<RecordType>()
  let count = 0
  const draftOptional = (type: AvroType) => (count > exampleValuesMax ? undefined : draft(type))

  function draft(type: AvroType): JsonValue | undefined {
    if (++count > requiredValuesMax) return undefined
    const readable = readableType(type)
    if (readable !== undefined) return draftReadable(readable)
    switch (type.kind) {
      case 'null':
        return null
      case 'boolean':
        return false
      case 'int':
      case 'long':
        return examples.one
      case 'float':
      case 'double':
        return examples.fraction
      case 'string':
        return logicalTypeOf(type)?.name === 'uuid' ? examples.uuid : examples.text
      case 'bytes':
        return examples.text
      case 'fixed':
        return type.size > requiredValuesMax ? undefined : 'x'.repeat(type.size)
      case 'enum':
        return type.symbols[0]
      case 'array': {
        const item = draftOptional(type.items)
        return item === undefined ? [] : [item]
      }
      case 'map': {
        const value = draftOptional(type.values)
        return new Map(value === undefined ? [] : [['key', value]])
      }
      case 'union':
        return draftUnion(type)
      case 'record':
        return draftRecord(type)
    }
  }

  /** Null says the least about a field, so it's the last resort. */
  function draftUnion(union: UnionType): JsonValue | undefined {
    const isNullable = union.branches.some(({ kind }) => kind === 'null')
    for (const [at, branch] of union.branches.entries()) {
      if (branch.kind === 'null') continue
      const value = isNullable ? draftOptional(branch) : draft(branch)
      if (value === undefined) continue
      const choices = listChoices(union, value)
      const isClear = choices.length === 1 && choices[0]!.at === at && !choices[0]!.isNamed
      return isClear ? value : new Map([[typeName(branch), value]])
    }
    return isNullable ? null : undefined
  }

  function draftRecord(type: RecordType): JsonValue | undefined {
    if (open.has(type)) return undefined
    open.add(type)
    const members = new Map<string, JsonValue>()
    for (const field of type.fields) {
      const value = draft(field.type)
      if (value === undefined) break
      members.set(field.name, value)
    }
    open.delete(type)
    return members.size === type.fields.length ? members : undefined
  }

  return draft(root)
}

function draftReadable(type: ReadableType): JsonValue {
  switch (type.name) {
    case 'decimal':
      return type.precision > type.scale ? examples.one : new JsonNumber('0')
    case 'variable-decimal':
      return examples.fraction
    case 'local-timestamp':
      return examples.timestamp.slice(0, -1)
    default:
      return examples[type.name]
  }
}
