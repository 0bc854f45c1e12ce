/** Looks up the versions of a subject, and describes them. */

import { inParallel } from '../../base/in-parallel.ts'
import { describeMissingName } from '../../base/missing-name.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { jsonLayout } from '../../record-json/json-layout.ts'
import {
  RegistryError,
  type SchemaContent,
  type SchemaRegistry,
  type SchemaVersion,
  subjectMissing,
  versionMissing,
} from './schema-registry.ts'

export function versionNumber(text: string): number | 'latest' {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text)
  if (text === 'latest') return text
  throw new UserError(`the version must be a positive number or "latest", not "${text}"`)
}

export const findVersion = (
  registry: SchemaRegistry,
  subject: string,
  version = 'latest',
): Promise<SchemaVersion> =>
  withSubjectHint(registry, subject, () => registry.getVersion(subject, versionNumber(version)))

export const isMissing = (error: unknown): boolean =>
  error instanceof RegistryError &&
  (error.errorCode === subjectMissing || error.errorCode === versionMissing)

/** None if the subject is missing. */
export const versionsOf = (
  registry: SchemaRegistry,
  subject: string,
  options = {},
): Promise<number[]> =>
  registry.listVersions(subject, options).catch((error) => {
    if (isMissing(error)) return []
    throw error
  })

/** Explains a misspelt subject, or a wrong version. */
export async function withSubjectHint<T>(
  registry: SchemaRegistry,
  subject: string,
  run: () => Promise<T>,
): Promise<T> {
  try {
    return await run()
  } catch (error) {
    if (!isMissing(error)) throw error
    throw new UserError(terminalText(await missingText(registry, subject)), { cause: error })
  }
}

export async function missingText(registry: SchemaRegistry, subject: string): Promise<string> {
  const subjects = await registry.listSubjects()
  if (subjects.includes(subject)) {
    return `${subject} only has versions ${ranges(await registry.listVersions(subject))}`
  }
  return describeMissingName('subject', subject, subjects)
}

/** The schema for people. Numbers keep all digits. */
export function linesOf({ schema, schemaType }: SchemaContent, width: number): string[] {
  return schemaType === 'PROTOBUF' ? schema.trimEnd().split('\n') : jsonLayout(schema, width)
}

/** `1-3, 5`. The numbers must ascend. */
export function ranges(numbers: readonly number[]): string {
  const found: [first: number, last: number][] = []
  for (const number of numbers) {
    const range = found.at(-1)
    if (range?.[1] === number - 1) range[1] = number
    else found.push([number, number])
  }
  return found.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(', ')
}

interface SubjectSummary {
  readonly subject: string
  readonly type: string
  readonly versions: readonly number[]
  readonly latestId: number
  readonly compatibility: string
}

export async function summarizeAll(
  registry: SchemaRegistry,
  subjects: readonly string[],
): Promise<SubjectSummary[]> {
  const found = await inParallel(subjects, (subject) => summarize(registry, subject))
  return found.filter((each) => each !== null)
}

/** Null if the subject has just been deleted. */
export async function summarize(
  registry: SchemaRegistry,
  subject: string,
): Promise<SubjectSummary | null> {
  try {
    const [versions, { schemaType, id }, { compatibilityLevel }] = await Promise.all([
      registry.listVersions(subject),
      registry.getVersion(subject, 'latest'),
      registry.getSettings(subject),
    ])
    return { subject, type: schemaType, versions, latestId: id, compatibility: compatibilityLevel }
  } catch (error) {
    if (isMissing(error)) return null
    throw error
  }
}
