/** A reader's position in a partition, as its fetches or its commits show it. */
import { timesText } from './cause.ts'
import type { Activity, Connection } from './clients.ts'

/** `from` is where the request found the position, or set it to, and `offset` where it left it. */
export interface Move {
  readonly at: number
  readonly from: number
  readonly offset: number
  readonly connection: Connection
}

export type Rewind = Move & { readonly before: number }

/** Oldest first. Of a step that merges several requests, only the first and the last are known. */
export const traceMoves = (activities: readonly Activity[]): Move[] =>
  activities
    .flatMap(({ steps, connection }) =>
      steps.flatMap(({ firstAt, lastAt, from, to, count }) =>
        count > 1
          ? [
              { at: firstAt, from, offset: from, connection },
              { at: lastAt, from: to, offset: to, connection },
            ]
          : { at: lastAt, from, offset: to, connection },
      ),
    )
    .sort((a, b) => a.at - b.at)

export const listRewinds = (moves: readonly Move[]): Rewind[] =>
  moves.flatMap((move, index) => {
    const before = moves[index - 1]?.offset ?? move.from
    return move.from < before ? { ...move, before } : []
  })

/** Such as `moved back twice, most recently from 80 to 46`. */
export function describeRewinds(rewinds: readonly Rewind[]): string {
  const { before, from } = rewinds.at(-1)!
  const times = rewinds.length > 1 ? ` ${timesText(rewinds.length)}, most recently` : ''
  return `moved back${times} from ${before} to ${from}`
}
