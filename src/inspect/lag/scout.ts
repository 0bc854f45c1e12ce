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
/** How many families of names without offsets the scout skips, instead of stopping. */
const skippedFamiliesMax = 2

/** A name without its numbers and random IDs, such as `anonymous` for `anonymous.3f2a-17`. */
const toFamily = (groupId: string): string =>
  groupId
    .split(/[^a-z\d]+/i)
    .filter((word) => !/^[a-f\d]+$/i.test(word))
    .map((word) => word.replace(/\d.*/, ''))
    .join()

/** Asks about some groups. A value says whether the group has shown any offsets. */
type Ask = (groupIds: readonly string[]) => Promise<ReadonlyMap<string, Result<boolean>>>

/** `hasTime` is checked before each batch but the first. Returns whether it has left some out. */
export async function scout(
  groupIds: readonly string[],
  ask: Ask,
  hasTime: () => boolean,
): Promise<boolean> {
  let queue = spreadFirstBatch(groupIds)
  let [denied, blank, blankRun, size] = [0, 0, 0, missesMax]
  const skipped = new Set<string>()
  /** The families in the current run of groups without offsets. */
  const blankFamilies = new Set<string>()
  while (queue.length > 0) {
    const batch = queue.splice(0, size)
    const results = await ask(batch)
    const deniedBefore = denied
    for (const id of batch) {
      const result = results.get(id)!
      if (!result.ok) denied += Number(isErrorIn(result.error.error, 'denied'))
      else if (result.value) blankRun = 0
      else [blank, blankRun] = [blank + 1, blankRun + 1]
      if (blankRun === 0) blankFamilies.clear()
      else if (result.ok) blankFamilies.add(toFamily(id))
    }
    // Listeners with generated names sort together and often commit nothing, unlike other groups.
    if (blankRun >= missesMax && skipped.size + blankFamilies.size <= skippedFamiliesMax) {
      for (const family of blankFamilies) skipped.add(family)
      blankFamilies.clear()
      queue = queue.filter((id) => !skipped.has(toFamily(id)))
      blankRun = suspiciousRun
    }
    const left = missesMax - Math.max(denied, blankRun)
    if (left <= 0) return true
    if (denied + blank === 0) size = queue.length
    else if (!hasTime()) return false
    else size = denied > deniedBefore || blankRun >= suspiciousRun ? left : size * growth
  }
  return skipped.size > 0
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
