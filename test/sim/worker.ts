/**
 * A worker thread: plays each seed that it receives, and responds with the failure or null, and
 * with the situations that it has reached. A null instead of a seed ends it.
 */
import { parentPort, workerData } from 'node:worker_threads'
import { reached } from './reach.ts'
import { plays, type Sim } from './seeds.ts'

/** A real broker would crash. The seed fails, and the worker goes on with the next. */
let uncaught: Error | null = null
process.on('unhandledRejection', (error: Error) => {
  uncaught ??= error
})

async function play(seed: number) {
  reached.clear()
  uncaught = null
  const fault = await plays[workerData.sim as Sim](seed)
  const crash = uncaught as Error | null
  return {
    fault: fault ?? (crash && `seed ${seed}: uncaught ${crash.stack}`),
    reached: [...reached],
  }
}

parentPort!.on('message', (seed: number | null) => {
  if (seed === null) parentPort!.close()
  else void play(seed).then((outcome) => parentPort!.postMessage(outcome))
})
