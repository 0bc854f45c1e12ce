/** What a drill works with, and the steps that several drills share. */
import { createWriteFault, type Fault } from './faults.ts'
import type { Expectation } from './progress.ts'
import type { Run } from './run.ts'

export interface Scene {
  readonly run: Run
  readonly expectation: Expectation
  /** The topics that the service writes without faults. */
  readonly outputs: readonly string[]
  /** Seeded, and at least 0 and below 1. */
  random(): number
}

/**
 * Applies faults after the service has processed the first records, and leaves the rest of the
 * input to the caller. Resolves with null if they took effect, and otherwise with the reason.
 */
export type Script = (scene: Scene) => Promise<string | null>

export const noWrite = 'The service wrote nothing while the fault was active'

/** The share of the input that is left for after the faults, so that later commits pass any gap. */
const tailShare = 0.2

/** The index at which the next of `bursts` equal bursts ends. */
export function planBurst({ run }: Scene, bursts = 1): number {
  const last = Math.floor(run.setup.input.length * (1 - tailShare))
  return run.position + Math.max(1, Math.floor((last - run.position) / bursts))
}

/** How long the service may take to react to new input. */
export const findReactionMs = ({ expectation }: Scene): number =>
  10_000 + 1.5 * expectation.pace.pauseMs

export interface HeldWrite {
  readonly hold: Fault
  /** A broker that is holding a Produce request. */
  readonly broker: number
}

/** Sends a burst while the service's writes are held. Null, and no hold, if it writes nothing. */
export async function holdWrites(
  scene: Scene,
  end: number,
  times?: number,
): Promise<HeldWrite | null> {
  const { run, outputs } = scene
  const hold = await createWriteFault(run, 'writes', outputs, { hold: true, times }).add()
  await run.feed(end)
  const broker = await hold.untilHeld(findReactionMs(scene))
  if (broker !== null) return { hold, broker }
  await hold.remove()
  return null
}

/** Sends a burst, and waits until the service has fetched some of it. */
export async function feedUntilFetched(scene: Scene, end: number): Promise<boolean> {
  const { run } = scene
  const since = run.setup.clock.now()
  await run.feed(end)
  return run.until(
    async () => {
      await run.timeline.refresh()
      return run.timeline
        .listActivities(['fetch'])
        .some(({ steps }) => steps.some(({ lastAt, from, to }) => lastAt >= since && to > from))
    },
    findReactionMs(scene),
    5,
  )
}

export async function restart({ run }: Scene): Promise<void> {
  await run.service.start()
  await run.untilReading()
}
