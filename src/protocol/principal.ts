/** Who sends a request. Kafka writes it as `User:alice`. */
export interface Principal {
  readonly type: string
  readonly name: string
  /** The client has logged in with a delegation token. */
  readonly tokenAuthenticated?: boolean
}

export const principalText = ({ type, name }: Principal): string => `${type}:${name}`

/** The reverse of `principalText`. A name may contain a colon, but not a type. */
export function principalOf(text: string): Principal {
  const at = text.indexOf(':')
  return { type: text.slice(0, at), name: text.slice(at + 1) }
}

/**
 * The sender of a request, as the controller learns it from the broker that forwards the request.
 */
export interface Requester {
  readonly principal: Principal
  /** Such as `127.0.0.1`. */
  readonly clientHost: string
  readonly clientId: string | null
  /** The version of the client's own request. */
  readonly apiVersion: number
  /**
   * Whether the client uses a unix socket, which only the owner of the cluster can open. It may do
   * everything.
   */
  readonly isOwner?: boolean
}

/**
 * The type of the principal in an envelope for a request of the cluster's own nodes or of its
 * owner.
 */
export const ownerType = 'Owner'

/** Every client of a listener without authentication. */
export const anonymous: Principal = { type: 'User', name: 'ANONYMOUS' }
