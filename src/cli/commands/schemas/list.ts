/** `jackdaw schemas`: lists the subjects of a schema registry. */

import { terminalText } from '../../../base/terminal-text.ts'
import { ranges, summarizeAll } from '../../../registry/client/versions.ts'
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
      'the registry has no schemas; run "jackdaw schemas register FILE --subject NAME" to ' +
        'add one\n',
    )
    return
  }
  const rows = subjects.map(({ subject, type, versions, compatibility }) =>
    [subject, type, ranges(versions), compatibility].map(terminalText),
  )
  machine.stdout.write(columns([['SUBJECT', 'TYPE', 'VERSIONS', 'COMPATIBILITY'], ...rows]))
}
