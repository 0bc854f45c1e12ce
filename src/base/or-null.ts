/** For a step whose failure needs no explanation. These catch every error, so keep the step small. */

/** Null if `read` throws. */
export function orNull<T>(read: () => T): T | null {
  try {
    return read()
  } catch {
    return null
  }
}

export function succeeds(attempt: () => unknown): boolean {
  try {
    attempt()
    return true
  } catch {
    return false
  }
}

/** Null if the text isn't JSON. Nothing checks that the value is a `T`. */
export const parseJsonOrNull = <T = unknown>(text: string): T | null =>
  orNull(() => JSON.parse(text) as T)
