/** The checks of the way to a cluster that `doctor` and `clusters add` share. */
import { describeCluster } from '../../client/admin/cluster.ts'
import { describeConfigs } from '../../client/admin/configs.ts'
import { addressText } from '../../client/bootstrap.ts'
import type { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import { exchange } from '../../host/probe.ts'
import { RouteFailed, type TcpAddress } from '../../host/routes/dial.ts'
import type { Route } from '../../host/routes/route.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { reasonOf } from '../../wire/reasons.ts'

export type Finding = {
  readonly verdict: 'good' | 'bad'
  /** It works, but isn't as safe as the user may think. */
  readonly isWarning?: boolean
  readonly text: string
  /** What the user can do about it. */
  readonly advice?: string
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

/** Connects to each advertised address, and checks that the broker there is the right one. */
export async function examineBrokers(
  cluster: Cluster,
  timeoutMs: number,
): Promise<{ addresses: string[]; faults: Finding[] }> {
  const { nodes } = await describeCluster(cluster, { timeoutMs })
  await cluster.metadata([])
  const addresses = nodes.map(({ host, port }) => addressText({ host, port }))
  const faults = await Promise.all(
    nodes.map(async ({ id }, index): Promise<Finding[]> => {
      const broker = `broker ${id} advertises ${addresses[index]}`
      const reason = await findConnectionFault(cluster, id, timeoutMs)
      if (reason !== null) {
        const advice = `${reason}; ${routeAdvice}`
        return [{ verdict: 'bad', text: `${broker}, which is unreachable`, advice }]
      }
      const other = await findOtherBroker(cluster, id, timeoutMs)
      if (other === null) return []
      const advice = 'each broker needs its own forwarded port'
      return [{ verdict: 'bad', text: `${broker}, which leads to broker ${other}`, advice }]
    }),
  )
  return { addresses, faults: faults.flat() }
}

async function findConnectionFault(
  cluster: Cluster,
  id: number,
  timeoutMs: number,
): Promise<string | null> {
  try {
    const { ended } = await within(cluster.settings.host.clock, timeoutMs, cluster.broker(id))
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
  const results = await describeConfigs(cluster, [resource], { timeoutMs, names: ['node.id'] })
  const result = results.get(resource)!
  if (result.ok) return null
  return /Unexpected broker id, expected (\d+)/.exec(result.error.message)?.[1] ?? null
}
