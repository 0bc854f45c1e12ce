/** Finds the topic from which a dead letter came. */

import { findHeaderText, parseFailure } from '../../inspect/messages/dead-letter-formats.ts'
import type { Header } from '../../protocol/batch/headers.ts'

/** The value of the first of the given headers, or by default of a framework's header. */
export function originalTopic(
  headers: readonly Header[],
  names?: readonly string[],
): string | null {
  if (names === undefined) return parseFailure(headers)?.origin?.topic ?? null
  return names.map((name) => findHeaderText(headers, name)).find((text) => text !== null) ?? null
}
