/** `jackdaw schemas`: lists the subjects of a schema registry. */

import { inParallel } from '../../../base/in-parallel.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import type { SchemaRegistry } from '../../../registry/client/schema-registry.ts'
import { isMissing, ranges } from '../../../registry/client/versions.ts'
import { findRegistry, type RegistryOptions } from '../../connect/find-registry.ts'
import { columns } from '../../output/columns.ts'
import { jsonLine } from '../../output/json.ts'
import type { Machine } from '../../run/machine.ts'

export async function listSchemas(
  machine: Machine,
  { json = false, ...options }: RegistryOptions & { readonly json?: boolean },
): Promise<void> {
  const registry = await findRegistry(options, machine)
  const subjects = await summarizeAll(registry, await registry.listSubjects())
  if (json) return machine.stdout.write(jsonLine(subjects))
  if (subjects.length === 0) {
    machine.stdout.write(
      'the registry has no schemas; "jackdaw schemas register FILE --subject NAME" adds one\n',
    )
    return
  }
  const rows = subjects.map(({ subject, type, versions, compatibility }) =>
    [subject, type, ranges(versions), compatibility].map(terminalText),
  )
  machine.stdout.write(columns([['SUBJECT', 'TYPE', 'VERSIONS', 'COMPATIBILITY'], ...rows]))
}

interface SubjectSummary {
  readonly subject: string
  readonly type: string
  readonly versions: readonly number[]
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
    const [versions, { schemaType }, { compatibilityLevel }] = await Promise.all([
      registry.listVersions(subject),
      registry.getVersion(subject, 'latest'),
      registry.getSettings(subject),
    ])
    return { subject, type: schemaType, versions, compatibility: compatibilityLevel }
  } catch (error) {
    if (isMissing(error)) return null
    throw error
  }
}
