import type { MessageField, MessageType } from './message-type.ts'

/** The values of a message, in the order of its fields. Undefined: not set. */
export interface MessageValue {
  readonly type: MessageType
  readonly values: (Value | undefined)[]
  /** The position of the field that is set in each oneof. */
  chosen: Map<string, number> | undefined
  /** Fields that the schema doesn't declare, by number. The bytes include the tags. */
  unknown?: Map<number, Uint8Array[]>
  /** Writes default values too, as generated code does for the entries of a map. */
  readonly writesDefaults?: boolean
}

/** The member of plain JSON that holds `MessageValue.unknown`: `{"7":"OAE="}`. */
export const unknownMember = '@unknown'

export function addUnknown(message: MessageValue, number: number, bytes: Uint8Array): void {
  message.unknown ??= new Map()
  const parts = message.unknown.get(number)
  if (parts === undefined) message.unknown.set(number, [bytes])
  else parts.push(bytes)
}

/** Integers of 64 bits are numbers if a number can hold them exactly. */
export type Single = number | bigint | boolean | string | Uint8Array | MessageValue

/** A map has its entries by the text of their keys. */
export type Value = Single | Single[] | Map<string, MessageValue>

export function emptyMessage(type: MessageType): MessageValue {
  return { type, values: [], chosen: undefined }
}

/** A oneof has one value at most: the last one. */
export function setValue(message: MessageValue, field: MessageField, value: Value): void {
  const { values } = message
  if (field.oneof !== undefined) {
    message.chosen ??= new Map()
    const earlier = message.chosen.get(field.oneof)
    if (earlier !== undefined) values[earlier] = undefined
    message.chosen.set(field.oneof, field.position)
  }
  values[field.position] = value
}

/** The names of required fields without a value, such as `n.x`. */
export function missingFields({ type, values }: MessageValue): string[] {
  return type.fields.flatMap((field) => {
    const value = values[field.position]
    if (value === undefined) return field.isRequired ? [field.name] : []
    if (field.kind !== 'message') return []
    const messages = value instanceof Map ? [...value.values()] : [value].flat()
    return messages.flatMap((each, index) =>
      missingFields(each as MessageValue).map((name) =>
        field.isRepeated ? `${field.name}[${index}].${name}` : `${field.name}.${name}`,
      ),
    )
  })
}
