import type { OffsetRow } from '../../../../inspect/lag/rows.ts'
import { remark, type Show } from '../../../groups/describe/shared.ts'
import type { GroupView } from '../../../groups/describe/view.ts'
import { plainLines } from '../../../output/kafka-tables.ts'

/** `--describe --offsets` in a script: Kafka's report, with Kafka's definition of lag. */
export function showOffsets(
  groups: ReadonlyMap<GroupView, readonly OffsetRow[]>,
  { verbose, machine }: Show,
): void {
  for (const [group, rows] of groups) {
    remark(group, machine)
    if (rows.length === 0 || group.state === 'Dead') continue
    machine.stdout.write(plainOffsets(rows, { verbose }))
  }
}

/** Kafka's table of offsets, which begins with an empty line. */
export function plainOffsets(
  rows: readonly OffsetRow[],
  { verbose }: { verbose: boolean },
): string {
  const lines = plainLines(rows, [
    ['GROUP', { min: 15 }, ({ group }) => group],
    ['TOPIC', { min: 15 }, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    verbose && ['LEADER-EPOCH', 15, ({ leaderEpoch }) => leaderEpoch],
    ['CURRENT-OFFSET', 15, ({ currentOffset }) => currentOffset],
    ['LOG-END-OFFSET', 15, ({ logEndOffset }) => logEndOffset],
    ['LAG', 15, ({ lag }) => lag],
    ['CONSUMER-ID', { min: 15 }, ({ consumerId }) => consumerId],
    ['HOST', { min: 15 }, ({ host }) => host],
    ['CLIENT-ID', 0, ({ clientId }) => clientId],
  ])
  return `\n${lines.join('\n')}\n`
}
