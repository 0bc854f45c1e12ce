import { widthOf } from '../../output/characters.ts'
import { plainLines } from '../../output/declared-columns.ts'
import { shows } from '../../output/display.ts'
import type { Machine } from '../../run/machine.ts'
import type { Target } from './scenarios.ts'

/** The new offset of a group in a partition. */
export type GroupTarget = Target & { readonly group: string }

/** Kafka's table of new offsets. */
export function plainPlan(offsets: readonly GroupTarget[], machine: Machine): string {
  const lines = plainLines(
    offsets,
    [
      ['GROUP', { min: 15 }, ({ group }) => group],
      ['TOPIC', { min: 15 }, ({ topic }) => topic],
      ['PARTITION', 10, ({ partition }) => partition],
      ['NEW-OFFSET', 0, ({ offset }) => offset],
    ],
    shows('layout', machine) ? widthOf : undefined,
  )
  return `\n${lines.join('\n')}\n`
}
