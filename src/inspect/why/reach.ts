/**
 * Tells a partition that awaits its turn from one that its member doesn't fetch. Their committed
 * offsets stand still alike. `why` and the estimate of "drained in" share this.
 */
import { type Activity, type Connection, isOpen } from './clients.ts'

/**
 * `unfetched`: no open connection of the member has asked for it. `passed-over`: the member doesn't
 * ask for it, although it keeps getting records from others.
 */
export type Reach = 'fetched' | 'unfetched' | 'passed-over'

/** Clients that fetch ahead ask for each partition more often than this while they have room. */
const unaskedMs = 10_000
/**
 * Other clients don't ask for a partition while they hold records of it. They hand records out in
 * the order of arrival, so another partition gets fewer new responses than this in the meantime.
 */
const responsesMin = 3

/** The latest time from which on it has had `responsesMin` responses with records. Else −∞. */
function findFlowStart({ steps }: Activity): number {
  let count = 0
  const first = steps.findLast((step) => {
    if (step.to > step.from) count += step.count
    return count >= responsesMin
  })
  return first?.firstAt ?? Number.NEGATIVE_INFINITY
}

/**
 * Takes a member's fetches from each of its partitions, and returns a verdict for each. Null if it
 * has no open connection that fetches, so that there is nothing to compare.
 */
export function judgeReach(
  byPartition: readonly (readonly Activity[])[],
  now: number,
): Reach[] | null {
  const open = byPartition.map((fetches) => fetches.filter(({ connection }) => isOpen(connection)))
  const flowStarts = new Map<Connection, number>()
  for (const fetch of open.flat()) {
    const known = flowStarts.get(fetch.connection) ?? Number.NEGATIVE_INFINITY
    flowStarts.set(fetch.connection, Math.max(known, findFlowStart(fetch)))
  }
  if (flowStarts.size === 0) return null
  const recently = now - unaskedMs
  const isFlowing = [...flowStarts.values()].some((at) => at > recently)
  return open.map((fetches) => {
    const last = fetches.toSorted((a, b) => a.lastAt - b.lastAt).at(-1)
    if (last === undefined) return isFlowing ? 'passed-over' : 'unfetched'
    if (last.lastAt > recently) return 'fetched'
    return isFlowing || flowStarts.get(last.connection)! > last.lastAt ? 'passed-over' : 'fetched'
  })
}
