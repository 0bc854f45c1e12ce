/** What a seed chooses about replication, before anything fails. */
import { SeededRandom } from '../random.ts'

export interface Shape {
  /** Of the world's main topic. */
  readonly replicas: number
  readonly minInSync: number
  /** The cluster's `min.insync.replicas`, for the coordinators' topics with their three replicas. */
  readonly coordinatorsMinInSync: number
  /** Without short faults, a long one and its aftermath play out undisturbed. */
  readonly hasShortFaults: boolean
}

export function chooseShape(seed: number): Shape {
  const random = new SeededRandom(seed ^ 0x5ba9e)
  const replicas = random.pick([1, 1, 2, 3, 3, 3])
  return {
    replicas,
    minInSync: Math.min(replicas, random.pick([1, 2, 2, 3])),
    coordinatorsMinInSync: random.pick([1, 2, 2, 3]),
    hasShortFaults: random.chance(0.6),
  }
}

export function listProperties({ coordinatorsMinInSync }: Shape): Record<string, string> {
  const value = String(coordinatorsMinInSync)
  return {
    'min.insync.replicas': value,
    'transaction.state.log.min.isr': String(Math.max(2, coordinatorsMinInSync)),
    'share.coordinator.state.topic.min.isr': String(Math.max(2, coordinatorsMinInSync)),
  }
}
