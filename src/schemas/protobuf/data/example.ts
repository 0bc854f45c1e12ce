/** An example of a Protobuf message, in the plain form. */
import { examples, exampleValuesMax, requiredValuesMax } from '../../example-values.ts'
import type { JsonValue } from '../../json-value.ts'
import type { MessageField, MessageType } from './message-type.ts'

const wellKnown = new Map<string, JsonValue>([
  ['google.protobuf.Timestamp', examples.timestamp],
  ['google.protobuf.Duration', '1.5s'],
  ['google.protobuf.FieldMask', 'name'],
  ['google.protobuf.Struct', new Map([['key', examples.text]])],
  ['google.protobuf.ListValue', [examples.text]],
  ['google.protobuf.Value', examples.text],
  ['google.protobuf.Any', new Map()],
])
const wrapperName = /^google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/

/** Sets every field, and the first of each `oneof`. Undefined if the type has no finite value. */
export function draftExample(root: MessageType): JsonValue | undefined {
  const open = new Set<MessageType>()
  let count = 0

  function draftMessage(type: MessageType): JsonValue | undefined {
    if (wellKnown.has(type.fullName)) return wellKnown.get(type.fullName)
    if (wrapperName.test(type.fullName)) return draftSingle(type.fields[0]!)
    if (open.has(type) || count > requiredValuesMax) return undefined
    open.add(type)
    const members = new Map<string, JsonValue>()
    const oneofs = new Set<string | undefined>()
    for (const field of type.fields) {
      if (!field.isRequired && (count > exampleValuesMax || oneofs.has(field.oneof))) continue
      const value = draftField(field)
      if (value === undefined) continue
      members.set(field.jsonName, value)
      if (field.oneof !== undefined) oneofs.add(field.oneof)
    }
    open.delete(type)
    const isWhole = type.fields.every((field) => !field.isRequired || members.has(field.jsonName))
    return isWhole ? members : undefined
  }

  function draftField(field: MessageField): JsonValue | undefined {
    if (field.isMap) {
      const [{ kind }, entry] = field.message().fields as [MessageField, MessageField]
      const value = draftSingle(entry)
      const key = kind === 'string' ? 'key' : kind === 'bool' ? 'true' : '1'
      return new Map(value === undefined ? [] : [[key, value]])
    }
    const value = draftSingle(field)
    return field.isRepeated ? (value === undefined ? [] : [value]) : value
  }

  function draftSingle(field: MessageField): JsonValue | undefined {
    count++
    switch (field.kind) {
      case 'message':
        return draftMessage(field.message())
      case 'enum':
        return field.enum!.nameOf.get(field.enum!.first)
      case 'string':
        return examples.text
      case 'bytes':
        return btoa(examples.text)
      case 'bool':
        return false
      case 'float':
      case 'double':
        return examples.fraction
      default:
        return examples.one
    }
  }

  return draftMessage(root)
}
