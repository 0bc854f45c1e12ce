/** The edits that a broker's file has had since its start. They count from the next one. */
import { findWrittenSize } from '../../broker/configs/sized-configs.ts'
import { isReplication } from './differences.ts'
import type { Settings } from './file.ts'
import { isIdentifying } from './new-broker.ts'
import { isSizedTimeout } from './template.ts'

/**
 * The values that are still in force, with null for a line that was added. Leaves out what Jackdaw
 * edits in a running broker's file, which is its ports and what follows the size.
 */
export function findUnapplied(applied: Settings, written: Settings): Map<string, string | null> {
  const isSized = [applied, written].every(findWrittenSize)
  const names = [...new Set([...applied.keys(), ...written.keys()])].filter((name) => {
    if (isIdentifying(name) || isSizedTimeout(name) || (isSized && isReplication(name)))
      return false
    const [before, now] = [applied, written].map((settings) =>
      name.endsWith('listeners')
        ? settings.get(name)?.replace(/:\d+(?=\s*(,|$))|\s/g, '')
        : settings.get(name),
    )
    return before !== now
  })
  return new Map(names.map((name) => [name, applied.get(name) ?? null]))
}
