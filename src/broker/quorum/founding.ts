/**
 * Decides whether a controller with bootstrap servers and no metadata founds a quorum or joins one.
 *
 * It may found one with `jackdaw.standalone`, or if every bootstrap address is its own alone. But
 * its disk may have been emptied, so it first looks for a quorum that exists: it asks the other
 * bootstrap servers, and listens for nodes that call with metadata of their own.
 *
 * Until it has decided, a node accepts connections but holds their requests, and it founds nothing
 * while another one is silent in this way. So two nodes that reach each other never both found a
 * quorum. The later one in the list of bootstrap servers gives way.
 */
import { deferred } from '../../base/deferred.ts'
import { joinWords } from '../../base/format.ts'
import { type Clock, pause } from '../../host/clock.ts'
import type { Net } from '../../host/net.ts'
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { beginQuorumEpoch } from '../../protocol/apis/begin-quorum-epoch.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { saslAuthenticate } from '../../protocol/apis/sasl-authenticate.ts'
import { saslHandshake } from '../../protocol/apis/sasl-handshake.ts'
import { vote } from '../../protocol/apis/vote.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { AnyApi, RequestOf } from '../../protocol/schema.ts'
import { hostAndPort } from '../network/listener-addresses.ts'
import {
  connectTimeoutMs,
  NodeConnections,
  type NodeConnectionsOptions,
} from '../network/node-connections.ts'
import type { Names } from '../node-options.ts'
import { askForEpoch } from '../recovery/await-leader.ts'
import type { NodeAddress } from './node-addresses.ts'
import { type ControllerPort, findTargets, type Target } from './own-address.ts'

export interface FoundingOptions {
  readonly clock: Clock
  readonly net: Net
  readonly names: Names | undefined
  readonly security: NodeConnectionsOptions['security']
  readonly nodeId: number
  readonly clusterId: string
  readonly servers: readonly NodeAddress[]
  readonly listeners: readonly ControllerPort[]
  readonly isStandalone: boolean
  /** Within this time, the nodes of a running quorum call a voter that they miss. */
  readonly listenMs: number
  readonly isClosed: () => boolean
}

/** `running`: it knows of a quorum. `new`: it waits to join one. `foreign`: its cluster ID differs. */
type Answer = 'running' | 'new' | 'foreign' | 'silent' | 'absent'

const roundMs = 100
/** Longer than any node stays undecided when nobody else competes with it. */
const giveWayFactor = 2
const opening: ReadonlySet<number> = new Set(
  [apiVersions, saslHandshake, saslAuthenticate].map(({ key }) => key),
)

export class Founding {
  /** Why this node hasn't founded a quorum. */
  reason = ''
  readonly #options: FoundingOptions
  readonly #released = deferred<void>()
  #wasCalled = false

  constructor(options: FoundingOptions) {
    this.#options = options
  }

  /** Returns what a request has to wait for, or null if it only opens a connection. */
  hold(api: AnyApi, request: unknown): Promise<void> | null {
    if (opening.has(api.key)) return null
    this.#wasCalled ||= showsMetadata(api, request)
    return this.#released.promise
  }

  /** Call this once the quorum can answer the requests. */
  release(): void {
    this.#released.resolve()
  }

  /** Never resolves once the node is closed. */
  async decide(): Promise<'standalone' | 'join'> {
    const { clock, listenMs, isStandalone, isClosed } = this.#options
    const began = clock.monotonic()
    const silentSince = new Map<string, number>()
    for (;;) {
      const roundBegan = clock.monotonic()
      const targets = await this.#resolve()
      const others = targets.filter(({ owner }) => owner !== 'self')
      if (!isStandalone && others.some(({ owner }) => owner === 'other')) {
        return this.#join(
          `It starts no quorum by itself, because not every bootstrap server is this node alone. ${standaloneAdvice}`,
        )
      }
      const answers = isStandalone ? await Promise.all(others.map((at) => this.#ask(at))) : []
      if (isClosed()) return new Promise(() => {})
      if (this.#wasCalled || answers.includes('running')) {
        return this.#join(
          "It has no metadata, but other nodes do, so it starts no second quorum. If it was the only voter, restore its directory, or empty the others' too",
        )
      }
      if (answers.includes('foreign')) {
        return this.#join(
          'It starts no quorum, because another bootstrap server has a different cluster ID. Format all nodes of a cluster with the same ID',
        )
      }
      const silent = others.filter((_, index) => answers[index] === 'silent')
      const ownPosition = targets.findIndex(({ owner }) => owner === 'self')
      for (const [index, target] of targets.entries()) {
        const address = hostAndPort(target)
        if (!silent.includes(target)) silentSince.delete(address)
        else if (!silentSince.has(address)) silentSince.set(address, roundBegan)
        const silentMs = roundBegan - (silentSince.get(address) ?? roundBegan)
        if ((ownPosition < 0 || index < ownPosition) && silentMs > giveWayFactor * listenMs) {
          return this.#join(`It leaves the start of the quorum to ${address}`)
        }
      }
      const doubts = isStandalone ? silent : others
      if (doubts.length === 0 && roundBegan - began >= listenMs) return 'standalone'
      this.reason = describeDoubts(doubts, isStandalone)
      await pause(clock, roundMs)
    }
  }

  #join(reason: string): 'join' {
    this.reason = reason
    return 'join'
  }

  async #resolve(): Promise<Target[]> {
    const { names, servers, listeners } = this.#options
    const lookUp = async (host: string) => (names && host ? names.lookUp(host) : [host])
    const own = await Promise.all(
      listeners.map(async ({ host, ...rest }) => ({ ...rest, bound: await lookUp(host) })),
    )
    const resolved = await Promise.all(
      servers.map(async (server) => ({ ...server, addresses: await lookUp(server.host) })),
    )
    return resolved.flatMap((server) => findTargets(server, own, names?.ownAddresses() ?? []))
  }

  async #ask({ host, port }: NodeAddress): Promise<Answer> {
    const { clock, net, security, nodeId, clusterId } = this.#options
    const peers = new NodeConnections({
      ...{ clock, net, security, connectTimeoutMs },
      clientId: `node-${nodeId}`,
      requestTimeoutMs: connectTimeoutMs,
      addressOf: () => ({ host, port }),
    })
    try {
      const { epoch } = await askForEpoch({ peers, clusterId }, -1, 0)
      return epoch > 0 ? 'running' : 'new'
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      if (error.error === 'INCONSISTENT_CLUSTER_ID') return 'foreign'
      return (await this.#isListening({ host, port })) ? 'silent' : 'absent'
    } finally {
      peers.close()
    }
  }

  #isListening(address: NodeAddress): Promise<boolean> {
    const { clock, net } = this.#options
    return new Promise((resolve) => {
      const cancel = clock.schedule(connectTimeoutMs, () => resolve(false))
      void net
        .connect(address, { data() {}, drain() {}, close() {} })
        .then((socket) => socket.destroy())
        .then(
          () => resolve(true),
          () => resolve(false),
        )
        .finally(cancel)
    })
  }
}

/** Whether the sender has records of a metadata log. */
function showsMetadata({ key }: AnyApi, request: unknown): boolean {
  if (key === fetch.key) {
    const { topics } = request as RequestOf<typeof fetch>
    return (topics[0]?.partitions[0]?.lastFetchedEpoch ?? 0) > 0
  }
  if (key === vote.key) {
    const { topics } = request as RequestOf<typeof vote>
    return (topics[0]?.partitions[0]?.lastOffsetEpoch ?? 0) > 0
  }
  return key === beginQuorumEpoch.key
}

const standaloneAdvice =
  'For a new cluster, format one controller with --standalone, or set STORAGE_FORMAT_ARGS=--standalone in its container'

function describeDoubts(doubts: readonly Target[], isStandalone: boolean): string {
  if (doubts.length === 0) return ''
  const addresses = joinWords(doubts.map(hostAndPort))
  return doubts.every(({ owner }) => owner === 'unknown')
    ? `It starts no quorum while it can't resolve ${addresses}${isStandalone ? '' : `. ${standaloneAdvice}`}`
    : `It starts no quorum while it gets no response from ${addresses}`
}
