/**
 * Decides where a socket puts what it receives. By default Node allocates 64 KiB for every read.
 * Here the rest of a large message arrives in the buffer of its receiver, and everything else in
 * one buffer that all sockets share. Fresh buffers for all that arrives would cause a full garbage
 * collection every few dozen megabytes.
 */
import type net from 'node:net'
import { nodeInternals } from './node-internals.ts'

export interface Receiver {
  data(chunk: Uint8Array): void
  room?(): Uint8Array | null
}

/** Receivers copy what they keep, before the next read of any socket. */
const shared = Buffer.allocUnsafeSlow(64 * 1024)

/** The option `onread` of Node's sockets. `receiver` may be undefined until data arrive. */
export function receiveFor(receiver: () => Receiver | undefined): net.OnReadOpts {
  return {
    buffer: () => receiver()?.room?.() ?? shared,
    callback(size, bytes) {
      receiver()!.data(bytes.subarray(0, size))
      return true
    },
  }
}

/**
 * A socket for the same connection with the option `onread`, which Node's servers cannot set. The
 * accepted socket must be paused. If Node's internals aren't as expected, the result is that same
 * socket, which emits `data` instead.
 */
export function receivingInstead(accepted: net.Socket, onread: net.OnReadOpts): net.Socket {
  return nodeInternals.moveConnection(accepted, onread) ?? accepted.resume()
}

/**
 * Gives the option `onread` to a TLS socket of a server, which Node creates without it. Otherwise
 * each 16 KiB record gets a buffer of its own and is copied once more. If Node's internals aren't
 * as expected, the socket keeps emitting `data`.
 */
export function receiveDecrypted(secured: net.Socket, onread: net.OnReadOpts): void {
  if (secured.readableLength === 0) nodeInternals.setOnRead(secured, onread, shared)
}
