/** Finds records that a compacted target would reject. They can predate the source's compaction. */
import { plural } from '../../base/format.ts'
import { UserError } from '../../base/user-error.ts'
import { readRange } from '../../client/read-committed.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { parsePolicies } from '../effective-settings.ts'
import type { CopyRange } from './plan.ts'
import type { Sides } from './sides.ts'
import { describeTopic, type TargetPlan } from './target-topic.ts'

const shownPartitionsMax = 5

/** Reads all the ranges if the target is compacted, and throws if a record has no key. */
export async function ensureKeys(
  { source, target: side }: Sides,
  { name, ranges, target }: { name: string; ranges: readonly CopyRange[]; target: TargetPlan },
): Promise<void> {
  if (!parsePolicies(target.effective).includes('compact')) return
  const found = new Map<string, { first: bigint; last: bigint }>()
  let count = 0
  for (const range of ranges) {
    await readRange(source.cluster, range, ({ cursor }, offset) => {
      if (cursor.keyStart >= 0) return true
      count++
      found.set(keyOf(range), { first: found.get(keyOf(range))?.first ?? offset, last: offset })
      return true
    })
  }
  if (count === 0) return
  const places = [...found]
    .slice(0, shownPartitionsMax)
    .map(([partition, { first, last }]) =>
      first === last
        ? `${partition} at offset ${first}`
        : `${partition} between offsets ${first} and ${last}`,
    )
  if (found.size > shownPartitionsMax) places.push(`and ${found.size - shownPartitionsMax} more`)
  const command =
    target.existing === null
      ? ['topics', '--create', '--topic', name, '--partitions', `${target.partitions}`, '--config']
      : ['configs', '--alter', '--topic', name, '--add-config']
  throw new UserError(
    `${describeTopic(side, name)} ${target.existing === null ? 'would be' : 'is'} compacted, so it rejects ` +
      `${plural(count, 'record')} without a key: ${places.join(', ')}\n` +
      `Use --from TIME to copy only later records, or run "${formatCommand([...command, 'cleanup.policy=delete'], side.connect)}" ` +
      'and copy with --keep --no-config-check.',
  )
}
