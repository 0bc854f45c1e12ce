/**
 * Every private API of Node.js that Jackdaw uses. Each function returns undefined if Node.js has
 * changed, and its caller then falls back to public APIs. They are methods of one object so that
 * tests can disable them.
 */
import net from 'node:net'
import type tls from 'node:tls'

interface Handle {
  readonly fd?: number
  useUserBuffer?(buffer: Uint8Array): void
}

interface PrivateSocket {
  _handle?: Handle | null
  readonly _parent?: net.Socket
}

interface PrivateTlsServer {
  readonly _sharedCreds?: { readonly context?: { setAllowPartialTrustChain?(): void } }
}

export const nodeInternals = {
  /** Moves the connection to a new socket that has `onread`, and destroys the old socket. */
  moveConnection(from: net.Socket, onread: net.OnReadOpts): net.Socket | undefined {
    const owner = from as PrivateSocket
    const handle = owner._handle
    if (!handle) return undefined
    const moved = new net.Socket({
      handle,
      onread,
      allowHalfOpen: true,
    } as net.SocketConstructorOpts)
    if ((moved as PrivateSocket)._handle !== handle) return undefined
    owner._handle = null
    from.destroy()
    return moved
  },

  /** Gives `onread` to an existing TLS socket. `first` receives the first read. */
  setOnRead(secured: net.Socket, onread: net.OnReadOpts, first: Uint8Array): true | undefined {
    const handle = (secured as PrivateSocket)._handle
    const symbols = Object.getOwnPropertySymbols(secured)
    const [buffer, nextBuffer, callback] = ['kBuffer', 'kBufferGen', 'kBufferCb'].map((name) =>
      symbols.find(({ description }) => description === name),
    )
    if (!(buffer && nextBuffer && callback && handle?.useUserBuffer)) return undefined
    Object.assign(secured, {
      [buffer]: first,
      [nextBuffer]: onread.buffer,
      [callback]: onread.callback,
    })
    handle.useUserBuffer(first)
    return true
  },

  getDescriptor(socket: net.Socket): number | undefined {
    const fd = (socket as PrivateSocket)._handle?.fd
    return typeof fd === 'number' && fd >= 0 ? fd : undefined
  },

  /** The socket below a TLS socket. */
  getParent: (secured: tls.TLSSocket): net.Socket | undefined =>
    (secured as PrivateSocket)._parent ?? undefined,

  allowPartialTrustChain(server: tls.Server): true | undefined {
    const context = (server as PrivateTlsServer)._sharedCreds?.context
    if (context?.setAllowPartialTrustChain === undefined) return undefined
    context.setAllowPartialTrustChain()
    return true
  },
}
