import { describe } from 'vitest'

/**
 * Deals the rows to suites that run side by side. `declare` makes a lane's tests with
 * `test.sequential`. (With Vitest's own limit, an ordered suite would come last, because each of
 * its tests queues behind all others.)
 */
export function describeLanes<Row>(
  rows: readonly Row[],
  laneCount: number,
  declare: (lane: Row[]) => void,
): void {
  for (let number = 0; number < Math.min(laneCount, rows.length); number++) {
    const lane = rows.filter((_, index) => index % laneCount === number)
    describe.concurrent(`lane ${number + 1}`, () => declare(lane))
  }
}
