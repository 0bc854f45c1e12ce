import { systemClock } from './clock.ts'
import { systemNet } from './net.ts'

const timeoutMs = 2000

/**
 * Whether a process listens on a control socket. False only for the socket of a process that died,
 * because an orderly stop removes it. Null if the attempt proves neither.
 */
export function isListening(path: string): Promise<boolean | null> {
  return new Promise((resolve) => {
    const cancel = systemClock.schedule(timeoutMs, () => resolve(null), { keepAlive: true })
    const connecting = systemNet.connect({ path }, { data() {}, drain() {}, close() {} })
    void connecting
      .then((socket) => {
        socket.destroy()
        resolve(true)
      })
      // EAGAIN: the listener's backlog is full.
      .catch(({ code }) => resolve(code === 'EAGAIN' || (code === 'ECONNREFUSED' ? false : null)))
      .finally(cancel)
  })
}
