/** `jackdaw schemas compare`: what has changed between two versions. */

import { terminalText } from '../../../base/terminal-text.ts'
import { listChanges, verdictsOn } from '../../../registry/client/compare-versions.ts'
import { findVersion, linesOf } from '../../../registry/client/versions.ts'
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
  const changes = listChanges(older, newer, (version) => linesOf(version, width))
  const lines =
    changes.length === 0
      ? ['the two versions are identical']
      : [
          ...changes,
          ...(await verdictsOn(registry, older, newer)).flatMap(({ text, faults }) => [
            text,
            ...faults.map((fault) => `  ${fault}`),
          ]),
        ]
  machine.stdout.write(`${lines.map(terminalText).join('\n')}\n`)
}
