/** A private temporary file that one process fills, and another reads as its standard input. */
import { randomUUID } from 'node:crypto'
import { closeSync, openSync, unlinkSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { UserError } from '../base/user-error.ts'
import { temporaryVariable } from './private-folder.ts'
import type { Output } from './stdio.ts'

export class SpoolFile implements Output {
  readonly isTerminal = false
  readonly isFile = true
  /**
   * The reader inherits this descriptor, and with it the file position. Every write passes an
   * explicit offset, which leaves that position at 0, so the reader starts at the first record.
   */
  readonly descriptor: number
  /** Whether a write has failed, which may have left a part of a record. */
  isBroken = false
  readonly #fullAdvice: string
  #sizeBytes = 0

  /** The file has no name once this returns, so it disappears however the processes end. */
  constructor(fullAdvice: string) {
    this.#fullAdvice = fullAdvice
    const path = join(tmpdir(), `jackdaw-records-${randomUUID()}`)
    try {
      this.descriptor = openSync(path, 'wx+', 0o600)
      unlinkSync(path)
    } catch (cause) {
      throw reject(
        'create',
        cause,
        `Set ${temporaryVariable} to a directory that you can write to.`,
      )
    }
  }

  columns = () => 80
  rows = () => 24
  onReaderGone = () => {}
  writeLater = async (bytes: Uint8Array) => this.write(bytes)

  write(text: string | Uint8Array): void {
    const bytes = typeof text === 'string' ? Buffer.from(text) : text
    try {
      for (let start = 0; start < bytes.length; ) {
        const size = writeSync(this.descriptor, bytes, start, bytes.length - start, this.#sizeBytes)
        start += size
        this.#sizeBytes += size
      }
    } catch (cause) {
      this.isBroken = true
      const hint = `${this.#fullAdvice}, or set ${temporaryVariable} to a directory with more space.`
      throw reject('write', cause, hint)
    }
  }

  close(): void {
    closeSync(this.descriptor)
  }
}

function reject(action: string, cause: unknown, hint: string): UserError {
  const { code } = cause as NodeJS.ErrnoException
  return new UserError(`can't ${action} a temporary file in ${tmpdir()} (${code})\n${hint}`)
}
