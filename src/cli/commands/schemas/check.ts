/** `jackdaw schemas check` and `register`: a file, and the versions of a subject. */

import { basename } from 'node:path'
import { formatSuggestion } from '../../../base/missing-name.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { checkFile, isRegistered, registerFile } from '../../../registry/client/register.ts'
import { isDeclined } from '../../../registry/client/registry-error.ts'
import {
  type LocalSchema,
  listWarnings,
  parseReference,
  readSchemaFile,
} from '../../../registry/client/schema-file.ts'
import { summarize } from '../../../registry/client/versions.ts'
import { findRegistry, type RegistryOptions } from '../../connect/find-registry.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { announceLine } from '../../output/messages.ts'
import type { Machine } from '../../run/machine.ts'

interface FileOptions extends RegistryOptions {
  readonly subject: string
  readonly reference?: readonly string[]
}

export async function registerSchema(
  machine: Machine,
  file: string,
  { subject, reference = [], ...options }: FileOptions,
): Promise<number> {
  const local = readFile(machine, file, { subject, reference })
  const registry = await findRegistry(options, machine)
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
  { subject, reference = [], ...options }: FileOptions,
): Promise<number> {
  const local = readFile(machine, file, { subject, reference })
  const registry = await findRegistry(options, machine)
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
  machine.stdout.write(`${terminalText(text)}\n`)
  return 0
}

function readFile(
  machine: Machine,
  file: string,
  { subject, reference }: { readonly subject: string; readonly reference: readonly string[] },
): LocalSchema {
  const local = readSchemaFile(file, subject, { registered: reference.map(parseReference) })
  for (const warning of listWarnings(local)) warnAboutData(machine, 'jackdaw schemas', warning)
  return local
}

function reportFaults(
  { stdout }: Machine,
  { file, subject }: { readonly file: string; readonly subject: string },
  faults: readonly string[],
): void {
  const lines = [
    `${basename(file)} cannot be registered under ${subject}:`,
    ...faults.map((each) => `  ${each}`),
  ]
  stdout.write(`${lines.map(terminalText).join('\n')}\n`)
}
