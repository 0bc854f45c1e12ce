/**
 * Runs regular expressions that may backtrack for hours. V8 can't be told to pause one, so a match
 * either runs under a time limit or on another thread.
 */
import { createContext, Script } from 'node:vm'

let sandbox: { readonly script: Script; readonly context: { run?: () => boolean } } | null = null

/** Null if the match takes longer than `timeoutMs`. The watchdog costs about 0.1 ms a call. */
export function testWithin(pattern: RegExp, text: string, timeoutMs: number): boolean | null {
  sandbox ??= { script: new Script('run()'), context: createContext({}) }
  sandbox.context.run = () => pattern.test(text)
  try {
    return sandbox.script.runInContext(sandbox.context, { timeout: timeoutMs }) as boolean
  } catch (error) {
    if ((error as { code?: string }).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return null
    throw error
  }
}

const workerSource = `
  const { parentPort, workerData: { pattern, text } } = require('node:worker_threads')
  parentPort.postMessage(pattern.test(text))`

/** Null if the signal is aborted first. */
export async function testInThread(
  pattern: RegExp,
  text: string,
  signal: AbortSignal | undefined,
): Promise<boolean | null> {
  const { Worker } = await import('node:worker_threads')
  if (signal?.aborted) return null
  // Unless the worker has its own streams, Node opens the process's and makes them non-blocking.
  const streams = { stdout: true, stderr: true }
  const workerData = { pattern, text }
  const worker = new Worker(workerSource, { eval: true, workerData, execArgv: [], ...streams })
  const stop = () => void worker.terminate()
  signal?.addEventListener('abort', stop)
  return new Promise<boolean | null>((resolve, reject) => {
    worker.once('message', resolve)
    worker.once('error', reject)
    worker.once('exit', () => resolve(null))
  }).finally(() => signal?.removeEventListener('abort', stop))
}
