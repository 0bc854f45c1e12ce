/** `jackdaw schemas`: lists the subjects of a schema registry. */

import { terminalText } from '../../../base/terminal-text.ts'
import { describeNone } from '../../../inspect/hidden.ts'
import { ranges, summarizeAll } from '../../../registry/client/versions.ts'
import { findRegistry, type RegistryOptions } from '../../connect/find-registry.ts'
import { jsonLine } from '../../output/json.ts'
import { announceLine } from '../../output/messages.ts'
import { formatTable } from '../../output/table.ts'
import type { Machine } from '../../run/machine.ts'

export async function listSchemas(
  machine: Machine,
  { json = false, ...options }: RegistryOptions & { readonly json?: boolean },
): Promise<void> {
  const registry = await findRegistry(options, machine)
  const subjects = await summarizeAll(registry, await registry.listSubjects())
  if (json) return machine.stdout.write(jsonLine(subjects.map(({ latestId: _, ...rest }) => rest)))
  if (subjects.length === 0) {
    // Any name will do: the list is only empty if no subject at all is hidden.
    const hidesSome =
      registry.mayHideSubjects && (await registry.listHiddenTopics(['any'])).length > 0
    announceLine(
      { machine },
      hidesSome
        ? `the registry has ${describeNone('schemas', true)}`
        : 'the registry has no schemas; run "jackdaw schemas register FILE --subject NAME" to add one',
    )
    return
  }
  const rows = subjects.map(({ subject, type, versions, compatibility }) =>
    [subject, type, ranges(versions), compatibility].map(terminalText),
  )
  const head = ['SUBJECT', 'TYPE', 'VERSIONS', 'COMPATIBILITY']
  const isOne = subjects.every(({ versions }) => versions.length === 1)
  const shapes = ['left', 'left', isOne ? 'right' : 'left', 'left'] as const
  machine.stdout.write(formatTable({ head, rows, shapes }, machine))
}
