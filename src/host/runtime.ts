import { UserError } from '../base/user-error.ts'

/** Bun's sockets and child processes lack parts of Node's API, and records would go missing. */
export function requireNodeJs(): void {
  if (process.versions.bun === undefined) return
  throw new UserError(
    'Jackdaw needs Node.js, and can\'t run on Bun\nInstall Node.js, and run the jackdaw command without --bun. For tests, use "jackdaw run -- bun test".',
  )
}
