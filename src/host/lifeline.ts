import { closeSync, rmSync } from 'node:fs'
import { isWindows } from './platform.ts'

const readyDescriptor = 3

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
export function endWithStarter(folder: string): Promise<string> {
  const { stdin } = process
  const end = async () => {
    try {
      if (folder === '') return
      if (isWindows) (await import('./windows/remove-after-exit.ts')).removeAfterExit(folder)
      // Other processes may still write there. The last one to end removes everything.
      else rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
    } finally {
      process.exit(0)
    }
  }
  let isEnding = false
  for (const event of ['end', 'close', 'error']) {
    stdin.once(event, () => {
      if (!isEnding) void end()
      isEnding = true
    })
  }
  return new Promise((resolve) => {
    let text = ''
    stdin.setEncoding('utf8').on('data', (chunk) => {
      text += chunk
      if (text.includes('\n')) resolve(text.trimEnd())
    })
  })
}
