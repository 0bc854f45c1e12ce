/** Keeps a gate from passing on figures that the cluster has outdated while it was measured. */

import type { Cluster } from '../../../../client/cluster.ts'
import { Unanswered } from '../../../../client/unavailable.ts'
import { type Measurement, type Meter, withoutFigures } from './measure.ts'

/**
 * How old each measurement may be if the client has waited for a request, besides round trips. The
 * first is measured from its beginning. Later ones only need recent log ends, and get more time, so
 * that a broker which is always slow doesn't fail every gate.
 */
const ageLimitsMs = [1000, 2000, 5000]

interface Gate {
  readonly cluster: Cluster
  readonly meter: Meter
  /** Takes the first measurement. The others stand alone, because they are too close for rates. */
  readonly begin: () => Promise<Measurement>
  readonly passes: (measurement: Measurement) => boolean
  /** On the monotonic clock. The first measurement is repeated even afterwards. */
  readonly deadline?: number
}

/** Repeats a passing measurement that is outdated. If the last one is too, the lag is unknown. */
export async function measureCurrent({
  cluster,
  meter: { sampler, measure },
  begin,
  passes,
  deadline = Number.POSITIVE_INFINITY,
}: Gate): Promise<Measurement> {
  const { delays, settings } = cluster
  const { clock } = settings.host
  for (let index = 0; ; index++) {
    const beganAt = clock.monotonic()
    sampler.isRepeating = index > 0
    const measurement = await (index === 0 ? begin() : measure({ mustConfirm: true }))
    if (!passes(measurement)) return measurement
    const hasChanged = await sampler.hasChangedTopics(Math.max(beganAt, delays.lastAt))
    const readAt = index === 0 ? beganAt : sampler.endsReadAt
    const limitMs = ageLimitsMs[index]! + 10 * cluster.longestRoundTripMs
    const hasWaited = delays.lastAt >= readAt && clock.monotonic() - readAt > limitMs
    if (!hasChanged && !hasWaited) return measurement
    if (index === 0 || (index < ageLimitsMs.length - 1 && clock.monotonic() < deadline)) continue
    const reason = hasWaited
      ? delays.explain(readAt)
      : new Unanswered('the partitions keep changing')
    return withoutFigures(measurement, reason, clock.now())
  }
}
