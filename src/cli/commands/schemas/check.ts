/** `jackdaw schemas check` and `register`: a file, and the versions of a subject. */
import { basename, extname } from 'node:path'
import { terminalText } from '../../../base/terminal-text.ts'
import { readTextFile } from '../../../host/files.ts'
import { findFaults } from '../../../registry/client/find-faults.ts'
import {
  type Registration,
  type RegistrationOptions,
  RegistryError,
  type SchemaContent,
  type SchemaRegistry,
} from '../../../registry/client/schema-registry.ts'
import { missingText } from '../../../registry/client/versions.ts'
import type { SchemaReference } from '../../../schemas/guid.ts'
import { findRegistry, type RegistryOptions } from '../../connect/find-registry.ts'
import { readNamed } from '../../connect/settings/file.ts'
import { refused } from '../../errors/tool-error.ts'
import type { Machine } from '../../run/machine.ts'
import { summarize } from './list.ts'

interface FileOptions extends RegistryOptions {
  readonly subject: string
  readonly reference?: readonly string[]
}

export async function registerSchema(
  machine: Machine,
  file: string,
  { subject, reference, ...options }: FileOptions,
): Promise<number> {
  const content = readSchema(file, reference)
  const registry = await findRegistry(options, machine)
  const registered = await registerContent(registry, subject, content)
  if ('faults' in registered) {
    reportFaults(machine, { file, subject }, registered.faults)
    return 1
  }
  const { id, version } = registered
  machine.stdout.write(terminalText(`${subject} has it as version ${version}, with id ${id}`))
  machine.stdout.write('\n')
  return 0
}

/** Returns the faults of a schema that the registry refuses. */
export async function registerContent(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaContent,
  options: RegistrationOptions = {},
): Promise<Registration | { readonly faults: string[] }> {
  try {
    return await registry.register(subject, content, options)
  } catch (error) {
    if (!(error instanceof RegistryError && isAboutSchema(error))) throw error
    const faults = await findFaults(registry, { ...content, subject })
    if (faults.length === 0) throw error
    return { faults }
  }
}

/** Registries before 8.2 have the code 409 for an incompatible schema. */
const isAboutSchema = ({ errorCode }: RegistryError): boolean =>
  errorCode !== null && [409, 40901, 42201].includes(errorCode)

/** The exit code is 1 if the registry would refuse the schema. */
export async function checkSchema(
  machine: Machine,
  file: string,
  { subject, reference, ...options }: FileOptions,
): Promise<number> {
  const content = readSchema(file, reference)
  const registry = await findRegistry(options, machine)
  const faults = await checkContent(registry, subject, content)
  if (faults.length > 0) {
    reportFaults(machine, { file, subject }, faults)
    return 1
  }
  const summary = await summarize(registry, subject)
  const text =
    summary === null
      ? `${basename(file)} is a valid schema, but ${await missingText(registry, subject)}`
      : `${basename(file)} fits ${subject} (${summary.compatibility})`
  machine.stdout.write(`${terminalText(text)}\n`)
  return 0
}

/** Why the registry would refuse the schema. Empty if it would take it. */
export async function checkContent(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaContent,
): Promise<readonly string[]> {
  const { isCompatible, messages } = await registry.checkCompatibility(subject, content)
  if (isCompatible) return []
  const faults = await findFaults(registry, { ...content, subject })
  return faults.length === 0 ? messages : faults
}

function reportFaults(
  { stdout }: Machine,
  { file, subject }: { readonly file: string; readonly subject: string },
  faults: readonly string[],
): void {
  const lines = [
    `${basename(file)} cannot become a version of ${subject}:`,
    ...faults.map((each) => `  ${each}`),
  ]
  stdout.write(`${lines.map(terminalText).join('\n')}\n`)
}

const types: ReadonlyMap<string, string> = new Map([
  ['.avsc', 'AVRO'],
  ['.proto', 'PROTOBUF'],
  ['.json', 'JSON'],
])

export function readSchema(file: string, references: readonly string[] = []): SchemaContent {
  const schemaType = types.get(extname(file).toLowerCase())
  if (schemaType === undefined) {
    throw refused(
      `${file} has no ending that names its type: .avsc (Avro), .proto (Protobuf) or .json (JSON Schema)`,
    )
  }
  return {
    schema: readNamed(file, readTextFile),
    schemaType,
    references: references.map(readReference),
  }
}

function readReference(text: string): SchemaReference {
  const [, name, subject, version] = /^(.+)=(.+):(\d{1,9})$/.exec(text) ?? []
  if (name !== undefined && subject !== undefined)
    return { name, subject, version: Number(version) }
  throw refused(`--reference takes NAME=SUBJECT:VERSION, not "${text}"`)
}
