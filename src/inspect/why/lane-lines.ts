/** The lanes of a group as one list, for a terminal. */
import { durationText } from '../../base/duration.ts'
import type { Lane, LaneEvent, Lanes } from './lanes.ts'

export type LaneLine = {
  readonly at: number
  readonly who: string
  readonly kind: string
  readonly text: string
}

/** A run of fetches and commits that is longer than this is shortened to its start and end. */
const routineMax = 8

/** Oldest first. */
export function listLaneLines({ lanes, rebalances }: Lanes): LaneLine[] {
  const lines = [
    ...lanes.flatMap(shorten),
    ...rebalances.map(({ from, to, text }) => ({
      at: from,
      who: 'group',
      kind: 'rebalance',
      text: `${text} (${to === null ? 'in progress' : `took ${durationText(to - from)}`})`,
    })),
  ]
  // Within a millisecond, a join or a departure comes before the rebalance that it starts.
  const rank = ({ kind }: LaneLine) => (kind === 'assigned' ? 2 : kind === 'rebalance' ? 1 : 0)
  return lines.sort((a, b) => a.at - b.at || rank(a) - rank(b))
}

function shorten({ name: who, events }: Lane): LaneLine[] {
  const isRoutine = ({ kind }: LaneEvent) => kind === 'fetch' || kind === 'commit'
  const runs: LaneEvent[][] = []
  for (const event of events) {
    const run = runs.at(-1)
    if (run !== undefined && isRoutine(event) && isRoutine(run[0]!)) run.push(event)
    else runs.push([event])
  }
  return runs.flatMap((run) => {
    const lines: LaneLine[] = run.map(({ at, kind, text }) => ({ at, who, kind, text }))
    if (lines.length <= routineMax + 1) return lines
    const omitted = lines.splice(routineMax / 2, lines.length - routineMax)
    const text = `… ${omitted.length} more lines of fetches and commits`
    lines.splice(routineMax / 2, 0, { at: omitted[0]!.at, who, kind: 'omitted', text })
    return lines
  })
}
