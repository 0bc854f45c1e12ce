/** `jackdaw schemas check` and `register`: a file, and the versions of a subject. */

import { basename } from 'node:path'
import { formatSuggestion } from '../../../base/missing-name.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { fetchReferences } from '../../../registry/client/parse-schema.ts'
import { checkFile, isRegistered, registerFile } from '../../../registry/client/register.ts'
import { isDeclined } from '../../../registry/client/registry-error.ts'
import {
  type LocalSchema,
  listWarnings,
  parseReference,
  readSchemaFile,
} from '../../../registry/client/schema-file.ts'
import type { SchemaRegistry } from '../../../registry/client/schema-registry.ts'
import { summarize } from '../../../registry/client/versions.ts'
import { findRegistry, type RegistryOptions } from '../../connect/find-registry.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { announceLine } from '../../output/messages.ts'
import { formatNotes } from '../../output/table.ts'
import type { Machine } from '../../run/machine.ts'

interface FileOptions extends RegistryOptions {
  readonly subject: string
  readonly reference?: readonly string[]
}

export async function registerSchema(
  machine: Machine,
  file: string,
  options: FileOptions,
): Promise<number> {
  const { subject } = options
  const { local, registry } = await open(machine, file, options)
  const wasRegistered = await isRegistered(registry, local).catch((error) => {
    // Registering explains what is wrong, and may be allowed where reading isn't.
    if (isDeclined(error)) return false
    throw error
  })
  const registered = await registerFile(registry, local)
  if ('faults' in registered) {
    reportFaults(machine, { file, subject }, registered.faults)
    return 1
  }
  const { id, version } = registered
  const outcome = wasRegistered ? 'already registered' : 'registered'
  const text = `${outcome} under ${subject} as version ${version}, with id ${id}`
  announceLine({ machine }, text)
  return 0
}

/** The exit code is 1 if the registry would refuse the schema. */
export async function checkSchema(
  machine: Machine,
  file: string,
  options: FileOptions,
): Promise<number> {
  const { subject } = options
  const { local, registry } = await open(machine, file, options)
  const faults = await checkFile(registry, local)
  if (faults.length > 0) {
    reportFaults(machine, { file, subject }, faults)
    return 1
  }
  const summary = await summarize(registry, subject)
  const text =
    summary === null
      ? `${basename(file)} is a valid schema, but the registry has no subject ${subject}${formatSuggestion(subject, await registry.listSubjects())}`
      : `${basename(file)} is compatible with ${subject} (${summary.compatibility})`
  machine.stdout.write(formatNotes([terminalText(text)], machine))
  return 0
}

/** Reads the file first, so that a mistake in it starts no cluster. */
async function open(
  machine: Machine,
  file: string,
  { subject, reference = [], ...options }: FileOptions,
): Promise<{ local: LocalSchema; registry: SchemaRegistry }> {
  const registered = reference.map(parseReference)
  const local = readSchemaFile(file, subject, { registered })
  for (const warning of listWarnings(local)) warnAboutData(machine, 'jackdaw schemas', warning)
  const registry = await findRegistry(options, machine)
  if (local.schemaType !== 'AVRO' || registered.length === 0) return { local, registry }
  // A reference's name needn't be that of its type, so only its text shows what is left to find.
  const fetched = await Promise.all(
    registered.map((listed) => fetchReferences(registry, subject, [listed])),
  ).catch((error) => {
    // The registry reports a reference that is missing, and resolves one that the user can't read.
    if (isDeclined(error)) return []
    throw error
  })
  return { local: readSchemaFile(file, subject, { registered, fetched }), registry }
}

function reportFaults(
  machine: Machine,
  { file, subject }: { readonly file: string; readonly subject: string },
  faults: readonly string[],
): void {
  const lines = [
    `${basename(file)} cannot be registered under ${subject}:`,
    ...faults.map((each) => `  ${each}`),
  ]
  machine.stdout.write(formatNotes(lines.map(terminalText), machine))
}
