import type { Principal } from '../../protocol/principal.ts'
import type { ConnectionControl, EncodedResponse, Origin } from './dispatch.ts'

/** Who the client of a connection is, on a listener that wants to know. */
export interface ClientSession {
  readonly principal: Principal
  readonly isLoggedIn: boolean
  /** The limit for a request before the login. After it, `socket.request.max.bytes` counts. */
  readonly loginBytesMax: number
  /**
   * Why the connection must end after the last response, for the log. Null: it goes on.
   */
  readonly refusal: string | null
  /**
   * The response to a request of the login. Undefined: this is an ordinary request, and the client
   * may send it. Throws `CloseConnection` if it may not.
   */
  answer(
    frame: Uint8Array,
    origin: Origin,
    connection: ConnectionControl,
  ): Promise<EncodedResponse> | EncodedResponse | undefined
}
