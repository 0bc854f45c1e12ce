import { closeSync, readSync, rmSync } from 'node:fs'
import { isWindows } from './platform.ts'
import {
  canPollProcesses,
  exists,
  isAlive,
  type RecordedProcess,
  systemProcesses,
} from './processes.ts'

const readyDescriptor = 3
/** A later line of the starter, which asks for an orderly stop. */
export const stopLine = 'stop'

/** Resolves the starter's `DetachedProcess.ready`. */
export function reportReady(): void {
  closeSync(readyDescriptor)
}

/**
 * Ends this process when the process that started it closes our standard input. The system also
 * closes it if that process was killed. `folder` is then removed; empty for none.
 *
 * Resolves with the first line that the starter sends.
 */
export function endWithStarter(folder: string, onStop: () => void): Promise<string> {
  const { stdin } = process
  let isEnding = false
  if (folder !== '' && !isWindows) {
    // At every exit, because this process may fail before it sees the end of its input: another
    // one has removed its files, and it may have created some again.
    process.once('exit', () => {
      if (isEnding || hasInputEnded()) removeFolder(folder)
    })
  }
  for (const event of ['end', 'close', 'error']) {
    stdin.once(event, () => {
      if (!isEnding) void exitAndRemove(folder)
      isEnding = true
    })
  }
  return new Promise((resolve) => {
    let text = ''
    stdin.setEncoding('utf8').on('data', (chunk) => {
      text += chunk
      const [first, ...later] = text.split('\n')
      if (later.length > 0) resolve(first!)
      if (later.includes(stopLine)) onStop()
    })
  })
}

/** Elsewhere than on Windows, an exit handler removes the folder. */
async function exitAndRemove(folder: string): Promise<void> {
  try {
    if (folder === '' || !isWindows) return
    ;(await import('./windows/remove-after-exit.ts')).removeAfterExit(folder)
  } finally {
    process.exit(0)
  }
}

const ownerPollMs = 250

/**
 * Like `endWithStarter`, for a process that isn't a child of `owner`. Returns false, and does
 * nothing, if it can't see that one, as from another PID namespace.
 */
export function endWithOwner(owner: RecordedProcess, folder: string): boolean {
  const canPoll = canPollProcesses()
  const isThere = () => (canPoll ? isAlive(systemProcesses, owner) : exists(owner.pid))
  if (!isThere()) return false
  if (!isWindows) process.once('exit', () => isThere() || removeFolder(folder))
  setInterval(() => isThere() || exitAndRemove(folder), ownerPollMs).unref()
  return true
}

const inputBufferBytes = 4096

/** Doesn't block: `process.stdin` has made the pipe non-blocking. */
function hasInputEnded(): boolean {
  const unread = Buffer.alloc(inputBufferBytes)
  try {
    while (readSync(0, unread) > 0);
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNRESET'
  }
}

const removeAttemptsMax = 3

/** Other processes may still write there. The last one to end removes everything. */
function removeFolder(folder: string): void {
  // Node's own retries don't look for files that have appeared meanwhile.
  for (let attempt = 0; attempt < removeAttemptsMax; attempt++) {
    try {
      rmSync(folder, { recursive: true, force: true })
      return
    } catch {
      // A file was created during the removal.
    }
  }
}
