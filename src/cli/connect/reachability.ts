/** The connectivity checks that `doctor` and `clusters add` share. */

import type { Node } from '../../client/admin/cluster.ts'
import { describeResource } from '../../client/admin/configs.ts'
import type { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import type { Address } from '../../host/net.ts'
import { exchange } from '../../host/probe.ts'
import { RouteFailed, type TcpAddress } from '../../host/routes/dial.ts'
import type { Route } from '../../host/routes/route.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { addressOf, addressText } from '../../wire/address.ts'
import { reasonOf } from '../../wire/reasons.ts'

export type Finding = {
  readonly verdict: 'good' | 'bad'
  /** It works, but isn't as safe as the user may think. */
  readonly isWarning?: boolean
  readonly text: string
  /** What the user can do about it. */
  readonly advice?: string
  /** A tunnel or a proxy may help, and the advice doesn't say so yet. */
  readonly mayNeedRoute?: boolean
}

export const routeAdvice =
  'if the cluster is in a private network, use --ssh, --proxy or --connect-to with "jackdaw doctor" and "jackdaw clusters add"'

// An ApiVersions request of version 0 with correlation id 1 and client id "doctor". Every broker
// since 0.10 answers it, even if it requires SASL.
export const versionsRequest = Buffer.from('\0\0\0\x10\0\x12\0\0\0\0\0\x01\0\x06doctor', 'latin1')

/** ssh may ask about a host key or for a passphrase. */
const hopTimeoutMs = 60_000

/** Checks the SSH server or the proxy, and whether it reaches the address. */
export async function examineHop(
  route: Route | undefined,
  address: TcpAddress,
): Promise<Finding[]> {
  if (!route?.hop) return []
  const works: Finding = { verdict: 'good', text: route.hop }
  try {
    const { kind } = await exchange(address, versionsRequest, hopTimeoutMs, route.dial)
    if (kind !== 'silent') return [works]
    return [{ verdict: 'bad', text: `${addressText(address)} is silent through ${route.hop}` }]
  } catch (error) {
    if (!(error instanceof RouteFailed)) throw error
    const failure: Finding = { verdict: 'bad', text: error.message }
    return error.fault === 'target' ? [works, failure] : [failure]
  }
}

export interface BrokerCheck {
  readonly id: number
  readonly address: Address
  /** Null if the broker responds at the address that it advertises. */
  readonly fault: Finding | null
  readonly isUnreachable: boolean
}

/** Sends a request to each advertised address, and checks that the right broker responds. */
export async function examineBrokers(
  cluster: Cluster,
  nodes: readonly Node[],
  timeoutMs: number,
  { isLocal = false } = {},
): Promise<BrokerCheck[]> {
  cluster.cache.updateBrokers(nodes.map((node) => ({ ...node, nodeId: node.id })))
  return Promise.all(
    nodes.map(async ({ id, host, port }) => {
      const address = addressOf(host, port)
      const broker = `broker ${id} advertises ${addressText(address)}`
      // Node.js takes an empty host for localhost, so a connection would succeed on that machine.
      if (host === '') {
        const advice = `most clients can't use that; put a host name into its advertised.listeners`
        const fault = { verdict: 'bad' as const, text: `${broker}, which has no host`, advice }
        return { id, address, fault, isUnreachable: false }
      }
      const reason = await findConnectionFault(cluster, id, timeoutMs)
      const other = reason === null ? await findOtherBroker(cluster, id, timeoutMs) : null
      const [text, advice] =
        reason === null
          ? [
              `${broker}, which leads to broker ${other}`,
              'each broker needs its own forwarded port',
            ]
          : [`${broker}, which is unreachable`, isLocal ? reason : `${reason}; ${routeAdvice}`]
      const fault = (reason ?? other) === null ? null : { verdict: 'bad' as const, text, advice }
      return { id, address, fault, isUnreachable: reason !== null }
    }),
  )
}

/** A stalled broker still completes the handshake, so this also sends a request. */
async function findConnectionFault(
  cluster: Cluster,
  id: number,
  timeoutMs: number,
): Promise<string | null> {
  const asking = cluster
    .broker(id)
    .then((on) => on.call(metadata, { topics: [], allowAutoTopicCreation: false }))
  try {
    const { ended } = await within(cluster.settings.host.clock, timeoutMs, asking)
    return ended ? null : "it doesn't respond"
  } catch (error) {
    return reasonOf(error) ?? describeError(error)
  }
}

/** A broker only states its own ID when it's asked for the configs of another. */
async function findOtherBroker(
  cluster: Cluster,
  id: number,
  timeoutMs: number,
): Promise<string | null> {
  const resource = { type: 'broker', name: String(id) } as const
  const result = await describeResource(cluster, resource, { timeoutMs, names: ['node.id'] })
  if (result.ok) return null
  return /Unexpected broker id, expected (\d+)/.exec(result.error.message)?.[1] ?? null
}
