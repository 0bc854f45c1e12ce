/**
 * Decides where a socket puts what it receives. By default Node allocates 64 KiB for every read.
 * Here the rest of a large message arrives in the buffer of its receiver, and everything else in
 * one buffer that all sockets share. Fresh buffers for all that arrives would cause a full garbage
 * collection every few dozen megabytes.
 */
import net from 'node:net'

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
 * accepted socket must be paused, and ends here.
 */
export function receivingInstead(accepted: net.Socket, onread: net.OnReadOpts): net.Socket {
  const owner = accepted as unknown as { _handle: unknown }
  const handle = owner._handle
  owner._handle = null
  accepted.destroy()
  const options = { handle, onread, allowHalfOpen: true }
  return new net.Socket(options as net.SocketConstructorOpts)
}

/**
 * Gives the option `onread` to a TLS socket of a server, which Node creates without it. Otherwise
 * each 16 KiB record gets a buffer of its own and is copied once more. If Node's internals aren't
 * as expected, the socket keeps emitting `data`.
 */
export function receiveDecrypted(secured: net.Socket, onread: net.OnReadOpts): void {
  const { _handle: handle } = secured as { _handle?: { useUserBuffer?(buffer: Uint8Array): void } }
  const symbols = Object.getOwnPropertySymbols(secured)
  const [buffer, nextBuffer, callback] = ['kBuffer', 'kBufferGen', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  )
  if (!(buffer && nextBuffer && callback && handle?.useUserBuffer)) return
  if (secured.readableLength > 0) return
  Object.assign(secured, {
    [buffer]: shared,
    [nextBuffer]: onread.buffer,
    [callback]: onread.callback,
  })
  handle.useUserBuffer(shared)
}
