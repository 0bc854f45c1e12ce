/**
 * Reads the committed offsets of a list of groups in batches, and stops if the user doesn't seem to
 * be allowed to. Brokers log every denied name, and every topic whose offsets they hide.
 */
import type { Result } from '../../client/result.ts'
import { isErrorIn } from '../../protocol/errors.ts'

/** The scout stops after this many groups that are denied, or that show no offsets in a row. */
const missesMax = 10
/** How much larger a batch is than the last, if only earlier ones have had misses. */
const growth = 3
/** Healthy clusters have groups without offsets too, so a shorter run doesn't shrink a batch. */
const suspiciousRun = 3

/** Asks about some groups. A value says whether the group has shown any offsets. */
type Ask = (groupIds: readonly string[]) => Promise<ReadonlyMap<string, Result<boolean>>>

/** `hasTime` is checked before each batch but the first. Returns whether it has stopped early. */
export async function scout(
  groupIds: readonly string[],
  ask: Ask,
  hasTime: () => boolean,
): Promise<boolean> {
  const queue = spreadFirstBatch(groupIds)
  let [denied, blank, blankRun, size] = [0, 0, 0, missesMax]
  while (queue.length > 0) {
    const batch = queue.splice(0, size)
    const results = await ask(batch)
    const deniedBefore = denied
    for (const result of batch.map((id) => results.get(id)!)) {
      if (!result.ok) denied += Number(isErrorIn(result.error.error, 'denied'))
      else if (result.value) blankRun = 0
      else [blank, blankRun] = [blank + 1, blankRun + 1]
    }
    const left = missesMax - Math.max(denied, blankRun)
    if (left <= 0) return true
    if (denied + blank === 0) size = queue.length
    else if (!hasTime()) return false
    else size = denied > deniedBefore || blankRun >= suspiciousRun ? left : size * growth
  }
  return false
}

/**
 * Permissions usually go by prefix, so the first names say little about the rest. Half of the first
 * batch therefore comes from all over the list.
 */
function spreadFirstBatch(groupIds: readonly string[]): string[] {
  const half = missesMax / 2
  const step = (groupIds.length - half) / half
  if (step <= 1) return [...groupIds]
  const spread = Array.from(
    { length: half },
    (_, index) => groupIds[half - 1 + Math.round((index + 1) * step)]!,
  )
  return [...new Set([...groupIds.slice(0, half), ...spread, ...groupIds])]
}
