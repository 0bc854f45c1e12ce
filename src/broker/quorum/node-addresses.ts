/** The TCP addresses of the quorum's nodes, from the voters in the log or from other messages. */
import { isSocketPath } from '../../base/socket-path.ts'
import type { RaftNode } from '../../raft/node.ts'
import type { VoterEndpoint } from '../../raft/voters.ts'

export interface NodeAddress {
  readonly host: string
  readonly port: number
}

export class NodeAddresses {
  readonly #node: () => RaftNode
  readonly #listenerName: string | undefined
  /** Addresses of nodes that are not, or not yet, among the voters in the log. */
  readonly #learned = new Map<number, NodeAddress>()

  /** `listenerName`: the first of `controller.listener.names`, which the quorum uses. */
  constructor(node: () => RaftNode, listenerName?: string) {
    this.#node = node
    this.#listenerName = listenerName
  }

  of(id: number): NodeAddress | null {
    const voter = this.#node().voters.find((each) => each.id === id)
    return this.findIn(voter?.endpoints ?? []) ?? this.#learned.get(id) ?? null
  }

  learn(id: number, address: NodeAddress): void {
    this.#learned.set(id, address)
  }

  learnFrom(id: number, endpoints: readonly VoterEndpoint[]): void {
    const address = this.findIn(endpoints)
    if (address !== null) this.learn(id, address)
  }

  /** The address that the quorum uses among the endpoints of a node. */
  findIn(endpoints: readonly VoterEndpoint[]): NodeAddress | null {
    const found = endpoints.find(({ name }) => name === this.#listenerName) ?? endpoints[0]
    return found === undefined ? null : { host: found.host, port: found.port }
  }
}

/**
 * The endpoint of a voter in the log, where any Kafka must be able to read it. A unix socket has no
 * host and port. Its node gets the port that it would have over TCP.
 */
export function voterEndpoint(id: number, { name, host, port }: VoterEndpoint): VoterEndpoint {
  if (!isSocketPath(host)) return { name, host, port }
  return { name, host: 'localhost', port: nominalPort + (id % nominalPortCount) }
}

/** The endpoint of a voter that only listens on a unix socket. */
export function socketVoterEndpoint(id: number) {
  return voterEndpoint(id, { name: 'CONTROLLER', host: '/', port: 0 })
}

const nominalPort = 19_090
/** A port has 16 bits, and an ID has 31. */
const nominalPortCount = 2 ** 16 - nominalPort
