/** Plays many seeds in several worker threads. Each worker takes the next seed when it is ready. */
import { rmSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { bundle } from './plant.ts'
import type { Situation } from './reach.ts'
import type { Sim } from './seeds.ts'

export interface Work {
  readonly first: number
  readonly seeds: number
  readonly workers: number
  readonly sim: Sim
}

/**
 * A small young generation is collected often. That suits a world, which leaves many short-lived
 * objects.
 */
const youngMegabytes = 64
/** The slowest seeds take a minute on a busy machine. */
const hangMs = 600_000

/** How many seeds have reached each situation. */
export type Reach = Map<Situation, number>

/** Calls `failed` for every seed that fails. */
export async function playAll(work: Work, failed: (fault: string) => void): Promise<Reach> {
  const reach: Reach = new Map()
  const file = await bundle('worker.ts')
  try {
    let next = work.first
    const take = (): number | null => (next < work.first + work.seeds ? next++ : null)
    const crew = Array.from({ length: Math.min(work.workers, work.seeds) }, () =>
      employ(new Worker(file, optionsOf(work)), take, failed, reach),
    )
    await Promise.all(crew)
    return reach
  } finally {
    rmSync(file, { force: true })
  }
}

const optionsOf = ({ sim }: Work) => ({
  workerData: { sim },
  resourceLimits: { maxYoungGenerationSizeMb: youngMegabytes },
})

function employ(
  worker: Worker,
  take: () => number | null,
  failed: (fault: string) => void,
  reach: Reach,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let timer: NodeJS.Timeout | undefined
    const give = () => {
      const seed = take()
      clearTimeout(timer)
      worker.postMessage(seed)
      if (seed === null) return
      timer = setTimeout(() => {
        failed(`seed ${seed} doesn't end`)
        void worker.terminate()
      }, hangMs).unref()
    }
    worker.on('message', ({ fault, reached }: { fault: string | null; reached: Situation[] }) => {
      for (const situation of reached) reach.set(situation, (reach.get(situation) ?? 0) + 1)
      if (fault !== null) failed(fault)
      give()
    })
    worker.on('error', reject)
    worker.on('exit', () => resolve())
    give()
  })
}
