/** What the routes to a private network have in common. */
import type { Duplex } from 'node:stream'

export type TcpAddress = { readonly host: string; readonly port: number }

/** Opens a stream to an address, which only the far end of the route may be able to resolve. */
export type Dial = (address: TcpAddress) => Promise<Duplex>

/** An SSH server or a proxy didn't provide the stream. */
export class RouteFailed extends Error {
  override name = 'RouteFailed'
  /**
   * `target`: the hop works, but can't reach the address. `hop`: the hop can't be reached.
   * `forbidden`: the hop doesn't allow this address, but may allow others.
   * `refused`: the hop rejects us, and a retry could only get the account locked.
   */
  readonly fault: 'target' | 'hop' | 'forbidden' | 'refused'

  constructor(message: string, fault: RouteFailed['fault']) {
    super(message)
    this.fault = fault
  }
}

export const formatTcpAddress = ({ host, port }: TcpAddress): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`
