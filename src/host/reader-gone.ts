import fs from 'node:fs'
import type { WASI } from 'node:wasi'
import { orNull } from '../base/or-null.ts'
import { isMacOs } from './platform.ts'

// TypeScript declares it only for browsers.
declare const WebAssembly: { Memory: new (options: { initial: number }) => { buffer: ArrayBuffer } }

/** A check takes a tenth of a millisecond. On macOS, the next one returns its result. */
const lookEveryMs = isMacOs ? 250 : 500

/**
 * Calls `gone` when the other side of our output pipe or socket is closed. Without this, a process
 * that has nothing to write would not notice. It does not keep the process alive.
 */
export function watchReader(descriptor: number, gone: () => void): void {
  let look: (() => boolean) | null = null
  const timer = setInterval(async () => {
    look ??= await createCheck(descriptor)
    if (look()) return
    clearInterval(timer)
    gone()
  }, lookEveryMs)
  timer.unref()
}

/**
 * Polling a descriptor makes it non-blocking (`uv_poll_init`), for every process that shares it.
 * Our own writes would then sleep whenever the pipe is full, so the checks avoid that if they can.
 */
async function createCheck(descriptor: number): Promise<() => boolean> {
  if (isMacOs || isUnixSocket(descriptor)) return createWriteCheck(descriptor)
  return createPollCheck(reopenPipe(descriptor) ?? descriptor)
}

function isUnixSocket(descriptor: number): boolean {
  try {
    const stat = fs.fstatSync(descriptor)
    // The columns end with the type, which is 1 for a stream, the state, the inode and the path.
    const row = new RegExp(` 0001 \\w+ +${stat.ino}( |$)`, 'm')
    return stat.isSocket() && row.test(fs.readFileSync('/proc/self/net/unix', 'latin1'))
  } catch {
    return false
  }
}

/** A descriptor of the same pipe with flags of its own. Null if this user can't open one. */
function reopenPipe(descriptor: number): number | null {
  const { O_WRONLY, O_NONBLOCK } = fs.constants
  return orNull(() => fs.openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK))
}

/**
 * An empty write to a unix socket fails once the reader is gone. On macOS, where libuv reports a
 * hang-up only to readers, so does one to a pipe (pipe_write in XNU's bsd/kern/sys_pipe.c). It's
 * done in the background, because it can wait behind another write.
 */
function createWriteCheck(descriptor: number): () => boolean {
  let hasReader = true
  let isWriting = false
  return () => {
    if (isWriting || !hasReader) return hasReader
    isWriting = true
    fs.write(descriptor, Buffer.alloc(0), (error) => {
      isWriting = false
      hasReader = error?.code !== 'EPIPE'
    })
    return true
  }
}

// The layout of poll_oneoff's arguments: https://github.com/WebAssembly/WASI, preview 1.
const subscription = { bytes: 48, kind: 8, descriptor: 16, clock: 16, timeout: 24 }
const event = { bytes: 32, error: 8, kind: 10, flags: 24 }
const kinds = { clock: 0, write: 2 }
const monotonicClock = 1
const hangUp = 1
const events = 2 * subscription.bytes
const count = events + 2 * event.bytes
const fileStat = { at: count + 8, flags: 2 }
const timeoutNs = 1_000_000n

/**
 * Returns a function that checks whether the output still has a reader. Node cannot poll a
 * descriptor without writing to it, but its WASI module can, with `poll_oneoff`. The clock beside
 * the descriptor ends the call if the pipe is full and its reader slow. A descriptor that was
 * blocking is so again afterwards.
 */
async function createPollCheck(descriptor: number): Promise<() => boolean> {
  const wasi = await loadQuietWasi(descriptor)
  if (wasi === null) return () => true
  const memory = new WebAssembly.Memory({ initial: 1 })
  wasi.initialize({ exports: { memory } })
  const imports = wasi.wasiImport as Record<string, (...numbers: number[]) => number>
  const view = new DataView(memory.buffer)
  view.setUint8(subscription.kind, kinds.write)
  view.setUint32(subscription.descriptor, 1, true)
  view.setUint8(subscription.bytes + subscription.kind, kinds.clock)
  view.setUint32(subscription.bytes + subscription.clock, monotonicClock, true)
  view.setBigUint64(subscription.bytes + subscription.timeout, timeoutNs, true)
  const readFlags = () => {
    imports.fd_fdstat_get!(1, fileStat.at)
    return view.getUint16(fileStat.at + fileStat.flags, true)
  }
  return () => {
    const flags = readFlags()
    const error = imports.poll_oneoff!(0, events, 2, count)
    if (readFlags() !== flags) imports.fd_fdstat_set_flags!(1, 0)
    if (error !== 0) return true
    for (let index = 0; index < view.getUint32(count, true); index++) {
      const at = events + index * event.bytes
      if (view.getUint8(at + event.kind) !== kinds.write) continue
      const isBroken = view.getUint16(at + event.error, true) !== 0
      if (isBroken || (view.getUint16(at + event.flags, true) & hangUp) !== 0) return false
    }
    return true
  }
}

/**
 * Hides the warning that the module is experimental, which does not concern users of the tools.
 * Null if Node has no such module.
 */
async function loadQuietWasi(descriptor: number): Promise<WASI | null> {
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    const { WASI } = await import('node:wasi')
    return new WASI({ version: 'preview1', stdout: descriptor, returnOnExit: true })
  } catch {
    return null
  } finally {
    process.emitWarning = emitWarning
  }
}
