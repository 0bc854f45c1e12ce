/** Plays one seed of the simulated world of brokers. */
import type { Trace } from '../trace.ts'
import { chooseShape } from './shape.ts'
import { ClusterWorld, type WorldOptions } from './world.ts'

/** The seed chooses the kind of the world. */
export function optionsOf(seed: number): WorldOptions {
  const kinds = [
    { voters: 3, others: 0 },
    { voters: 3, others: 0 },
    { voters: 3, others: 1 },
    { voters: 1, others: 2 },
    { voters: 5, others: 0 },
  ]
  // In every other round of the kinds, an operator changes the cluster.
  const isOperated = seed % (2 * kinds.length) >= kinds.length
  // Some of these worlds have two log directories on each broker.
  const directories = seed % 30 >= 25 ? 2 : 1
  const seesPauses = seed % 3 === 0
  return {
    seed,
    shape: chooseShape(seed),
    // Such a producer gives up during a long fault.
    ...(seed % 4 === 3 && { producer: { deliveryTimeoutMs: 3000 } }),
    troubleMs: 8000,
    isOperated,
    directories,
    seesPauses,
    ...kinds[seed % kinds.length]!,
  }
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playSeed(seed: number, trace?: Trace): Promise<string | null> {
  const world = new ClusterWorld({ ...optionsOf(seed), trace })
  return faultOf(seed, world, world.play())
}

/** Waits for a simulation. Returns null if it succeeds, otherwise the failure and its time. */
export async function faultOf(
  seed: number,
  { time, trace }: ClusterWorld,
  story: Promise<void>,
): Promise<string | null> {
  try {
    await story
    return null
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error)
    return trace.explain(`seed ${seed} at ${Math.round(time.now)} ms: ${text}`)
  }
}
