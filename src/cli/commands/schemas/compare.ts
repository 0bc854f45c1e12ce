/** `jackdaw schemas compare`: what has changed between two versions. */

import { lineChanges } from '../../../base/line-changes.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { parseContent } from '../../../registry/client/parse-schema.ts'
import type { SchemaRegistry, SchemaVersion } from '../../../registry/client/schema-registry.ts'
import { findVersion, linesOf } from '../../../registry/client/versions.ts'
import { type Difference, SchemaError } from '../../../schemas/format.ts'
import { findRegistry, type RegistryOptions } from '../../connect/find-registry.ts'
import type { Machine } from '../../run/machine.ts'

/** Short lines show better which part has changed. */
const width = 70

export async function compareSchemas(
  machine: Machine,
  { subject, versions }: { readonly subject: string; readonly versions: readonly [string, string] },
  options: RegistryOptions,
): Promise<void> {
  const registry = await findRegistry(options, machine)
  const [one, other] = [
    await findVersion(registry, subject, versions[0]),
    await findVersion(registry, subject, versions[1]),
  ]
  const [older, newer] = one.version <= other.version ? [one, other] : [other, one]
  const changes = lineChanges(linesOf(older, width), linesOf(newer, width))
  const lines =
    changes.length === 0
      ? ['both versions have the same text']
      : [
          ...changes,
          ...(await verdictsOn(registry, older, newer)).flatMap(({ text, faults }) => [
            text,
            ...faults.map((fault) => `  ${fault}`),
          ]),
        ]
  machine.stdout.write(`${lines.map(terminalText).join('\n')}\n`)
}

export interface ReaderVerdict {
  /** Whether one version can read the records of the other. */
  readonly text: string
  /** Why it cannot, and what would help. */
  readonly faults: readonly string[]
}

export async function verdictsOn(
  registry: SchemaRegistry,
  older: SchemaVersion,
  newer: SchemaVersion,
): Promise<ReaderVerdict[]> {
  if (older.schemaType !== newer.schemaType) {
    const text = `version ${older.version} is ${older.schemaType}, version ${newer.version} ${newer.schemaType}`
    return [{ text, faults: [] }]
  }
  const isLenient = (await registry.getSettings(older.subject)).compatibilityPolicy === 'LENIENT'
  try {
    const [old, young] = [await parseContent(registry, older), await parseContent(registry, newer)]
    return [
      verdict([newer, older], young.differencesFrom(old, { reader: 'new', isLenient })),
      verdict([older, newer], old.differencesFrom(young, { reader: 'old', isLenient })),
    ]
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    return [{ text: `the schemas cannot be compared: ${error.message}`, faults: [] }]
  }
}

function verdict(
  [reader, writer]: readonly [SchemaVersion, SchemaVersion],
  differences: readonly Difference[],
): ReaderVerdict {
  const faults = differences.flatMap(({ isCompatible, advice }) => (isCompatible ? [] : [advice]))
  const verb = faults.length === 0 ? 'can' : 'cannot'
  return {
    text: `version ${reader.version} ${verb} read records of version ${writer.version}`,
    faults,
  }
}
