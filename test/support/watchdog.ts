/** An interrupted run skips its `afterAll` hooks, so something outside it must stop its brokers. */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import type { Socket } from 'node:net'
import { fileURLToPath } from 'node:url'

const script = fileURLToPath(new URL('end-processes.mjs', import.meta.url))

/** Whatever this process starts from now on is killed when it ends, even by SIGKILL. */
export function startWatchdog(): void {
  // A run inside another one adds its own variable, so that it ends only its own processes.
  const prefix = `JACKDAW_TEST_RUN_${process.pid}_`
  const isWatched = Object.keys(process.env).some((name) => name.startsWith(prefix))
  if (isWatched || process.platform === 'win32') return
  const variable = prefix + randomBytes(8).toString('hex')
  const watchdog = spawn(process.execPath, [script, variable], {
    detached: true,
    env: {},
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  for (const handle of [watchdog, watchdog.stdin as Socket]) handle.unref()
  process.env[variable] = '1'
}
