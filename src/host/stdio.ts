import fs from 'node:fs'
import net from 'node:net'
import tty from 'node:tty'
import { orNull } from '../base/or-null.ts'
import { isWindows } from './platform.ts'
import { watchReader } from './reader-gone.ts'
import { restoreAtSignal } from './terminal-modes.ts'

/** Standard output or standard error. */
export interface Output {
  readonly isTerminal: boolean
  /** Whether this is a regular file, which nobody watches. */
  readonly isFile?: boolean
  /** The same output without line wrapping, if this one wraps. */
  readonly unwrapped?: Output
  /** The width of the terminal in characters; 80 without a terminal. */
  columns(): number
  /** The height of the terminal in lines; 24 without a terminal. */
  rows(): number
  /**
   * Returns when everything is written. Throws EPIPE if the reader of standard output is gone. As
   * in Java, standard error never throws: a message that nobody can read must not end the work.
   */
  write(text: string | Uint8Array): void
  /**
   * Writes in the background, so that timers and sockets go on while the reader is slow. Resolves
   * only if the output has accepted everything: a closed terminal counts as a closed pipe.
   */
  writeLater(bytes: Uint8Array): Promise<void>
  /** Calls back when the reader of a pipe is gone, even if nothing is written. */
  onReaderGone(gone: () => void): void
}

/**
 * Standard input. A chunk stays valid until two more have arrived. After `pause` one more chunk may
 * arrive, because its read had begun. `end` is called once. With a `cause`, the input was cut off,
 * so its last line may be incomplete.
 */
export interface Input {
  readonly isTerminal: boolean
  /** The size, if this is a regular file that is read from its beginning. */
  readonly sizeBytes?: number
  start(take: { chunk(bytes: Uint8Array): void; end(cause?: Error): void }): void
  pause(): void
  resume(): void
  /** Only a pipe has this. It resumes, and keeps all chunks valid from then on. */
  drain?(): void
  /**
   * Only a regular file has this. Call it before `start`. The result counts from where the file
   * stands now, and is null if the system doesn't say where that is.
   */
  bookmark?(): ReadAt | null
}

/** Reads without moving the file's position. Returns the number of bytes. */
export type ReadAt = (into: Uint8Array, offset: number) => number

export const standardOutput = isWindows ? windowsOutput(1) : output(1)
export const standardError = isWindows ? windowsOutput(2) : output(2)

/**
 * A console would decode direct writes with its legacy code page. Node's stream converts them to
 * UTF-16 and enables escape sequences (libuv's src/win/tty.c).
 */
function windowsOutput(descriptor: number): Output {
  const terminal = terminalOf(descriptor)
  const direct = output(descriptor)
  if (terminal === null) return direct
  terminal.on('error', () => {})
  const write = (text: string | Uint8Array) => void terminal.write(text)
  return Object.assign(direct, { write, writeLater: async (bytes: Uint8Array) => write(bytes) })
}

// The writes of process.stdout to a pipe would block the event loop or fill the memory. One write
// at a time to the descriptor does neither, and needs no setup.
function output(descriptor: number): Output {
  return {
    isTerminal: tty.isatty(descriptor),
    get isFile() {
      return isRegularFile(descriptor)
    },
    columns: () => terminalOf(descriptor)?.columns || 80,
    rows: () => terminalOf(descriptor)?.rows || 24,
    write(text) {
      const bytes = typeof text === 'string' ? Buffer.from(text) : text
      for (let start = 0; start < bytes.length; ) {
        start += writeSome(descriptor, bytes, start)
      }
    },
    async writeLater(bytes) {
      for (let start = 0; start < bytes.length; ) {
        start += await writeSomeLater(descriptor, bytes, start)
      }
    },
    onReaderGone(gone) {
      const stat = statOf(descriptor)
      if (!isWindows && (stat?.isFIFO() || stat?.isSocket())) watchReader(descriptor, gone)
    },
  }
}

const retryAfterMs = 2
const sleeper = new Int32Array(new SharedArrayBuffer(4))

// Another process with the same pipe may have made it non-blocking. A full pipe then returns
// EAGAIN.
function writeSome(descriptor: number, bytes: Uint8Array, start: number): number {
  try {
    return fs.writeSync(descriptor, bytes, start)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') {
      if (isIgnored(error, descriptor)) return bytes.length - start
      throw asBrokenPipe(error)
    }
    Atomics.wait(sleeper, 0, 0, retryAfterMs)
    return 0
  }
}

/** On Windows, older versions of libuv report a write to a closed pipe as EOF. */
function asBrokenPipe(error: unknown): unknown {
  const failure = error as NodeJS.ErrnoException
  return failure.code === 'EOF' ? Object.assign(failure, { code: 'EPIPE' }) : error
}

function isIgnored(error: unknown, descriptor: number): boolean {
  return descriptor === 2 || isClosedTerminal(error, descriptor)
}

/**
 * The terminal's window was closed. The tool also gets SIGHUP, and must still end in an orderly
 * way.
 */
function isClosedTerminal(error: unknown, descriptor: number): boolean {
  return (error as NodeJS.ErrnoException).code === 'EIO' && !isRegularFile(descriptor)
}

function writeSomeLater(descriptor: number, bytes: Uint8Array, start: number): Promise<number> {
  return new Promise((resolve, reject) => {
    fs.write(descriptor, bytes, start, (error, written) => {
      if (error === null) resolve(written)
      else if (error.code === 'EAGAIN') setTimeout(() => resolve(0), retryAfterMs)
      else if (descriptor === 2) resolve(bytes.length - start)
      else if (isClosedTerminal(error, descriptor)) reject(Object.assign(error, { code: 'EPIPE' }))
      else reject(asBrokenPipe(error))
    })
  })
}

function terminalOf(descriptor: number) {
  if (!tty.isatty(descriptor)) return null
  return descriptor === 1 ? process.stdout : process.stderr
}

const fileChunkBytes = 1 << 19
// The capacity of a pipe, and how many full reads are collected into one chunk.
const pipeBytes = 1 << 16
const pipeReadsMax = 4

export const standardInput: Input = inputOf(0)

function inputOf(descriptor: number): Input {
  const stat = statOf(descriptor)
  if (stat?.isFile()) return fileInput(descriptor)
  if (stat?.isFIFO() || stat?.isSocket()) return pipeInput(descriptor)
  return streamInput()
}

const isRegularFile = (descriptor: number) => statOf(descriptor)?.isFile() ?? false

function statOf(descriptor: number): fs.Stats | null {
  return orNull(() => fs.fstatSync(descriptor))
}

/**
 * Alternates between two buffers. A new buffer for every chunk would need fresh pages from the
 * system, and then the garbage collector.
 */
export function alternatingBuffers(bytes: number): () => Buffer {
  let [next, other] = [Buffer.allocUnsafeSlow(bytes), Buffer.allocUnsafeSlow(bytes)]
  return () => {
    ;[next, other] = [other, next]
    return next
  }
}

/** Reads a file in larger pieces than a stream does, and one piece ahead. */
function fileInput(descriptor: number): Input {
  let isPaused = false
  let isReading = false
  let read = () => {}
  const room = alternatingBuffers(fileChunkBytes)
  return {
    isTerminal: false,
    get sizeBytes() {
      return fs.fstatSync(descriptor).size
    },
    start({ chunk, end }) {
      read = () => {
        if (isPaused || isReading) return
        isReading = true
        const bytes = room()
        fs.read(descriptor, bytes, 0, fileChunkBytes, null, (error, size) => {
          isReading = false
          if (error !== null || size === 0) return end(error ?? undefined)
          // Reads the next piece while the consumer handles this one.
          read()
          chunk(bytes.subarray(0, size))
        })
      }
      read()
    },
    pause() {
      isPaused = true
    },
    resume() {
      isPaused = false
      read()
    },
    bookmark() {
      const start = findPosition(descriptor)
      if (start === null) return null
      return (into, offset) => fs.readSync(descriptor, into, 0, into.length, start + offset)
    },
  }
}

/** Node.js has no `lseek`, so only Linux can tell. */
function findPosition(descriptor: number): number | null {
  const info = orNull(() => fs.readFileSync(`/proc/self/fdinfo/${descriptor}`, 'latin1'))
  const digits = /^pos:\s*(\d+)$/m.exec(info ?? '')?.[1]
  return digits === undefined ? null : Number(digits)
}

/**
 * Collects everything that a pipe has at the moment into one chunk. Handling a chunk costs as much
 * as reading it.
 */
function pipeInput(descriptor: number): Input {
  const buffers = alternatingBuffers(pipeBytes * pipeReadsMax)
  let buffer = buffers()
  // The part of the buffer that is read and not handed over yet.
  let [start, end] = [0, 0]
  let isToHandOver = false
  let isDraining = false
  let socket: net.Socket
  return {
    isTerminal: false,
    start(take) {
      const handOver = () => {
        isToHandOver = false
        if (start === end) return
        const chunk = buffer.subarray(start, end)
        start = end
        take.chunk(chunk)
      }
      const onread: net.OnReadOpts = {
        // Node asks for the next buffer as soon as it has filled this one.
        buffer: () => buffer.subarray(end, end + pipeBytes),
        callback(size) {
          end += size
          const isFull = end + pipeBytes > buffer.length
          if (size < pipeBytes || isFull) handOver()
          else if (!isToHandOver) {
            // If the pipe has more, the next read comes before this callback.
            isToHandOver = true
            setImmediate(handOver)
          }
          if (isFull) {
            buffer = isDraining ? Buffer.allocUnsafeSlow(buffer.length) : buffers()
            start = 0
            end = 0
          }
          return true
        },
      }
      // The types allow `onread` only for a socket that connects.
      const options = { fd: descriptor, readable: true, writable: false, onread }
      // The socket makes the pipe non-blocking, also for the next program that reads it.
      restoreAtSignal()
      socket = new net.Socket(options)
      endOnce(socket, (cause) => {
        handOver()
        take.end(cause)
      })
      socket.resume()
    },
    pause: () => void socket.pause(),
    resume: () => void socket.resume(),
    drain() {
      isDraining = true
      socket.resume()
    },
  }
}

function endOnce(stream: NodeJS.ReadableStream, end: (cause?: Error) => void): void {
  let ended = false
  const finish = (cause?: Error) => {
    if (ended) return
    ended = true
    end(cause)
  }
  stream.on('end', () => finish())
  stream.on('error', finish)
  stream.on('close', () => finish())
}

function streamInput(): Input {
  return {
    isTerminal: tty.isatty(0),
    start({ chunk, end }) {
      process.stdin.on('data', chunk)
      endOnce(process.stdin, end)
    },
    pause: () => void process.stdin.pause(),
    resume: () => void process.stdin.resume(),
  }
}

/** Returns a check of whether the terminal that this process has now was closed since. */
export function watchTerminal(): () => boolean {
  const terminals = [0, 1, 2].filter((descriptor) => tty.isatty(descriptor))
  return () => !terminals.every((descriptor) => tty.isatty(descriptor))
}

/**
 * Reads a line from the terminal, even if standard input is a pipe. Standard error must be a
 * terminal. The result is empty after Ctrl-D, or once the question is `withdrawn`.
 */
export function readAnswer(withdrawn?: Promise<void>): Promise<string> {
  let descriptor = tty.isatty(0) ? 0 : 2
  try {
    descriptor = fs.openSync(isWindows ? '\\\\.\\CONIN$' : '/dev/tty', 'r')
  } catch {
    // The process has no controlling terminal, but a standard stream can be read.
  }
  const terminal = new tty.ReadStream(descriptor)
  return new Promise((resolve) => {
    const settle = (answer: string) => {
      terminal.destroy()
      resolve(answer)
    }
    terminal.once('data', (bytes) => settle(bytes.toString()))
    endOnce(terminal, () => settle(''))
    void withdrawn?.then(() => settle(''))
  })
}
