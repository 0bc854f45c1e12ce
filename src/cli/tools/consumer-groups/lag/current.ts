/** Keeps a gate from passing on offsets that the cluster has outdated while it was measured. */

import type { Cluster } from '../../../../client/cluster.ts'
import type { Measurement, Meter } from './measure.ts'

interface Gate {
  readonly cluster: Cluster
  readonly meter: Meter
  /** Takes the first measurement. */
  readonly begin: () => Promise<Measurement>
  readonly passes: (measurement: Measurement) => boolean
}

/**
 * If a measurement passes on old log ends, or a topic has changed meanwhile, this reads the offsets
 * once more, without fetches. That reading decides, however long it takes.
 */
export async function measureCurrent({
  cluster,
  meter,
  begin,
  passes,
}: Gate): Promise<Measurement> {
  const { clock } = cluster.settings.host
  const beganAt = clock.monotonic()
  const measurement = await begin()
  // No later request may queue behind a fetch that was given up, or behind its throttle.
  cluster.dropPendingRequests()
  if (!passes(measurement)) return measurement
  const findRecentAt = () => clock.monotonic() - 1000 - 5 * cluster.longestRoundTripMs
  const isOld = () => meter.sampler.endsAskedAt < findRecentAt()
  const hasChanged =
    !isOld() && (await meter.sampler.hasChangedTopics(Math.max(beganAt, findRecentAt())))
  if (!hasChanged && !isOld()) return measurement
  return meter.measure({ mustConfirm: true, previous: measurement.sample })
}
