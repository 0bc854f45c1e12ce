import { constants } from 'node:os'

/** What Node.js 20 throws for a system error that libuv has no name for. */
export const createUnnamedError = (name: 'EDQUOT' | 'ESTALE'): NodeJS.ErrnoException =>
  Object.assign(new Error('UNKNOWN: unknown error, write'), {
    code: 'UNKNOWN',
    errno: -constants.errno[name],
    syscall: 'write',
  })
