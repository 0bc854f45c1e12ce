/** `jackdaw schemas show`: prints one schema. */

import { terminalText } from '../../../base/terminal-text.ts'
import { findVersion, linesOf } from '../../../registry/client/versions.ts'
import { findRegistry, type RegistryOptions } from '../../connect/find-registry.ts'
import { shows } from '../../output/display.ts'
import type { Machine } from '../../run/machine.ts'

const width = 80

export async function showSchema(
  machine: Machine,
  { subject, version }: { readonly subject: string; readonly version?: string },
  options: RegistryOptions,
): Promise<void> {
  const registry = await findRegistry(options, machine)
  const found = await findVersion(registry, subject, version)
  const { stdout, stderr } = machine
  if (shows('captions', machine)) {
    const { schemaType, id, references } = found
    const others = references.map(
      (each) => `${each.name} (${each.subject}, version ${each.version})`,
    )
    const needs = others.length === 0 ? '' : `; references ${others.join(', ')}`
    const text = `${subject}, version ${found.version}, id ${id}, ${schemaType}${needs}`
    stderr.write(`${terminalText(text)}\n`)
  }
  // A file gets the schema as it is.
  const lines = linesOf(found, width)
  stdout.write(`${(shows('escapes', machine) ? lines.map(terminalText) : lines).join('\n')}\n`)
}
