/** Finds the version that a request names. */
import { parseInteger } from '../fields.ts'
import { Refusal, subjectNotFound, versionNotFound } from '../refusal.ts'
import {
  findVersion,
  hasSubjects,
  listContextNames,
  type RegistryState,
  type StoredSchema,
} from '../state.ts'
import { contextOf, contextPrefix, defaultContext } from '../subject-name.ts'

/** The latest version is -1. Throws a Refusal. */
export function parseVersion(text: string): number {
  const number = text.trim().toLowerCase() === 'latest' ? -1 : parseInteger(text)
  if (number !== undefined && (number > 0 || number === -1)) return number
  throw new Refusal(
    42202,
    `The specified version '${number ?? text}' is not a valid version id. ` +
      'Allowed values are between [1, 2^31-1] and the string "latest"',
  )
}

/** An unqualified subject is also searched for in the other contexts. */
export function findInAnyContext<T>(
  state: RegistryState,
  subject: string,
  find: (subject: string) => T | undefined,
): T | undefined {
  const found = find(subject)
  if (found !== undefined || contextOf(subject) !== defaultContext) return found
  for (const context of listContextNames(state)) {
    const other = find(contextPrefix(context) + subject)
    if (other !== undefined) return other
  }
  return undefined
}

export function requireVersion(
  state: RegistryState,
  subject: string,
  versionText: string,
  withDeleted: boolean,
): StoredSchema {
  const version = parseVersion(versionText)
  const found = findInAnyContext(state, subject, (each) =>
    findVersion(state, each, version, { withDeleted }),
  )
  if (found !== undefined) return found
  throw hasSubjects(state, subject, { withDeleted })
    ? versionNotFound(version)
    : subjectNotFound(subject)
}
