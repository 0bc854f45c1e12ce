import { spawn } from 'node:child_process'
import { isInForeground } from './processes.ts'
import { lendTerminal } from './terminal-modes.ts'

const outputBytesMax = 1 << 20

/**
 * Runs a command line with the system's shell and returns its output. The command keeps stderr for
 * its prompts, but not stdin, which may have a producer's records. Errors quote neither the command
 * nor its output.
 */
export function runSecretCommand(command: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const takeTerminalBack = lendTerminal(isInForeground)
    const child = spawn(command, { shell: true, stdio: ['ignore', 'pipe', 'inherit'] })
    const chunks: Buffer[] = []
    let size = 0
    child.stdout.on('data', (chunk: Buffer) => {
      chunks.push(chunk)
      size += chunk.length
      if (size <= outputBytesMax) return
      reject(new Error('printed more than 1 MiB'))
      child.stdout.destroy()
      child.kill()
    })
    child.on('error', ({ code }: NodeJS.ErrnoException) => {
      reject(new Error(`could not be started (${code})`))
    })
    child.on('close', (code, signal) => {
      takeTerminalBack()
      if (code === 0) return resolve(Buffer.concat(chunks).toString())
      reject(new Error(signal === null ? `exited with code ${code}` : `was ended by ${signal}`))
    })
  })
}
