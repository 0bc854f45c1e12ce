import type { OffsetSpec } from '../../../client/admin/offsets.ts'
import { javaError } from '../../../compat/exceptions.ts'
import { isJavaLong } from '../../../compat/java/numbers.ts'
import type { ToolError } from '../../../compat/tool-error.ts'
import { terseException } from './filter.ts'

/** In the order of their numbers: latest is −1, earliest is −2, and so on. */
const places = [
  'latest',
  'earliest',
  'max-timestamp',
  'earliest-local',
  'latest-tiered',
  'earliest-pending-upload',
] as const satisfies OffsetSpec[]

/**
 * Parses --time as Kafka's tool does: a name, its number, or a timestamp. Null for any other text.
 */
export function kafkaTime(text: string): OffsetSpec | null {
  const named = places.find((place) => place === text)
  if (named !== undefined) return named
  return isJavaLong(text) ? (places[-Number(text) - 1] ?? BigInt(text.replace('+', ''))) : null
}

export function malformedTime(text: string): ToolError {
  const list = places.map((place, index) => `-${index + 1} or ${place}`).join(' / ')
  return javaError(
    terseException,
    `Malformed time argument ${text}. Please use ${list}, or a specified long format timestamp`,
  )
}
