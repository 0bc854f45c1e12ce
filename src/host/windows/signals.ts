/**
 * On Windows, `process.kill` terminates a process whatever the signal (uv__kill in libuv's
 * src/win/process.c). A broker therefore receives its signals by name, over a control pipe.
 */

import fs from 'node:fs'
import { block } from '../clock.ts'
import { type Cancel, timers } from '../timers.ts'
import { processPath } from './identity.ts'
import { connectToPipe, listenOnPipe } from './pipes.ts'
import { retry } from './retry.ts'

const emitted = ['SIGHUP', 'SIGINT', 'SIGTERM']
const resumePollMs = 20
/** A busy process gets the signal later, if the sender is still there. */
const deliveryTimeoutMs = 5000

export async function receiveSignals(): Promise<void> {
  const server = await listenOnPipe(processPath(process.pid, 'signals'), (socket) => {
    let text = ''
    socket.unref().on('data', (chunk) => {
      text += chunk
      if (!text.endsWith('\n')) return
      const name = text.trimEnd() as NodeJS.Signals
      socket.destroy()
      if (name === 'SIGSTOP') freeze()
      else if (emitted.includes(name)) process.emit(name, name)
    })
  })
  server.unref()
}

/** Blocks the only thread, so that connections stay open and nothing answers, as after SIGSTOP. */
function freeze(): void {
  const path = processPath(process.pid, 'paused')
  retry(() => fs.writeFileSync(path, ''))
  while (fs.existsSync(path)) block(resumePollMs)
}

/** Resolves with false if the process has no control pipe. */
export function deliver(pid: number, name: NodeJS.Signals): Promise<boolean> {
  let cancel: Cancel
  return new Promise<boolean>((resolve) => {
    cancel = timers.runAfter(deliveryTimeoutMs, () => resolve(true), true)
    connectToPipe(processPath(pid, 'signals')).then(
      (socket) => socket.once('close', () => resolve(true)).write(`${name}\n`),
      () => resolve(false),
    )
  }).finally(() => cancel())
}
