/**
 * Names the system errors that Node.js reports as `UNKNOWN`, because libuv has no name for them.
 * Their numbers differ between systems.
 */
import { constants } from 'node:os'

const unnamed = { EDQUOT: 'disk quota exceeded', ESTALE: 'stale file handle' } as const

/** Such as `ENOENT`. Undefined if it's no system error. */
export function findErrorCode(error: unknown): string | undefined {
  const { code, errno = 0 } = (error ?? {}) as NodeJS.ErrnoException
  const names = Object.keys(unnamed) as (keyof typeof unnamed)[]
  return names.find((name) => constants.errno[name] === -errno) ?? code
}

/** Whether the error or one of its causes has this code. */
export const hasErrorCode = (error: unknown, code: string): boolean =>
  error instanceof Error && (findErrorCode(error) === code || hasErrorCode(error.cause, code))

/** Puts the name of such an error into a text that quotes its message. */
export function nameUnknownError(text: string, error: unknown): string {
  const found = Object.entries(unnamed).find(([name]) => hasErrorCode(error, name))
  if (found === undefined) return text
  return text.replace(/(UNKNOWN|Unknown system error -\d+): [^,]*/, found.join(': '))
}
