/**
 * The recorded sessions for which docs/reference/differences.md names a difference of Jackdaw's
 * broker, in a row of the form: | `tool/slug` | Jackdaw's broker | why |
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectRoot } from './project.ts'

let read: RegExp[] | undefined

/** Whether the table names this session (`tool/slug`). */
export function isKnownToDiffer(name: string): boolean {
  read ??= sessionsIn(readFileSync(join(projectRoot, 'docs/reference/differences.md'), 'utf8'))
  return read.some((session) => session.test(name))
}

function sessionsIn(page: string): RegExp[] {
  return [...page.matchAll(/^\| `([\w/*-]+)` \| Jackdaw's broker \|/gm)].map(
    ([, session]) => new RegExp(`^${session!.replaceAll('*', '[^/]*')}$`),
  )
}
