/** Takes the clients' route to the brokers. The local tools use the unix socket, which hides it. */

import { isSocketPath } from '../../base/socket-path.ts'
import type { BrokerTimeline } from '../../client/admin/timeline.ts'
import { addressText } from '../../client/bootstrap.ts'
import { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import type { Clock } from '../../host/clock.ts'
import { ownAddresses } from '../../host/machine-facts.ts'
import { lookUpAddresses } from '../../host/names.ts'
import { connectOnly } from '../../host/probe.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { securityProtocols } from '../../protocol/security-protocols.ts'
import { reasonOf } from '../../wire/reasons.ts'
import type { ListenerFacts } from './facts.ts'
import { probeClientId } from './listener-causes.ts'

type Listener = BrokerTimeline['listeners'][number]
type Verdict = Pick<ListenerFacts, 'verdict' | 'reason'>

const lookUpMs = 500
const timeoutMs = 1000
const reachable: Verdict = { verdict: 'reachable', reason: '' }
/** The names by which containers and virtual machines reach their host. */
const gatewayName = /^(host|gateway)\.[a-z0-9.-]*internal$/i

/** Tries each address that the local brokers advertise, unless it's for another network. */
export function checkListeners(
  timelines: readonly Pick<BrokerTimeline, 'brokerId' | 'listeners'>[],
  { clock, clusterId }: { readonly clock: Clock; readonly clusterId: string | null },
): Promise<ListenerFacts[]> {
  return Promise.all(
    timelines.flatMap(({ brokerId, listeners }) =>
      listeners
        .filter(({ host }) => !isSocketPath(host))
        .map(async (listener) => ({
          brokerId,
          name: listener.name,
          address: addressText({ host: listener.host, port: listener.port }),
          ...(await checkListener(listener, clock, clusterId)),
        })),
    ),
  )
}

async function checkListener(
  listener: Listener,
  clock: Clock,
  clusterId: string | null,
): Promise<Verdict> {
  const { host, port } = listener
  if (gatewayName.test(host))
    return { verdict: 'elsewhere', reason: 'containers use this name for their host' }
  const found = await within(clock, lookUpMs, lookUpAddresses(host))
  if (!found.ended) return { verdict: 'elsewhere', reason: 'looking up the name takes too long' }
  if (found.value.length === 0) {
    return { verdict: 'unresolved', reason: "this machine can't resolve the name" }
  }
  const own = ownAddresses()
  if (!found.value.some((address) => address.startsWith('127.') || own?.includes(address))) {
    if (own === null)
      return { verdict: 'elsewhere', reason: "this machine's addresses are unknown" }
    return { verdict: 'elsewhere', reason: "it isn't an address of this machine" }
  }
  try {
    await connectOnly({ host, port }, timeoutMs)
  } catch (error) {
    // On this machine, a closed port refuses at once. A timeout only means that it's busy.
    if ((error as NodeJS.ErrnoException).code === 'ETIMEDOUT') return reachable
    return { verdict: 'unreachable', reason: describeFailure(error as Error) }
  }
  // On a secured listener, any request without credentials would count as a failed login.
  if (listener.securityProtocol !== securityProtocols.PLAINTEXT) return reachable
  const answeredId = await askClusterId(listener, clock)
  if (answeredId === null || clusterId === null || answeredId === clusterId) return reachable
  return {
    verdict: 'unreachable',
    reason:
      answeredId === ''
        ? "the server there doesn't respond like a broker"
        : 'another Kafka cluster listens there',
  }
}

/** Without the advice to check whether the broker is running, because it is. */
const describeFailure = (error: Error): string =>
  reasonOf(error, { withQuestion: false }) ?? error.message

/** Empty if the server doesn't speak Kafka's protocol. Null if it's silent, as a busy broker is. */
async function askClusterId({ host, port }: Listener, clock: Clock): Promise<string | null> {
  const cluster = new Cluster({
    bootstrap: [{ host, port }],
    clientId: probeClientId,
    isReadOnly: true,
    warn: () => {},
  })
  try {
    const request = { topics: [], allowAutoTopicCreation: false }
    const response = await within(
      clock,
      timeoutMs,
      cluster.any().then((connection) => connection.call(metadata, request)),
    )
    return response.ended ? response.value.clusterId : null
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return error.error === 'REQUEST_TIMED_OUT' ? null : ''
  } finally {
    cluster.close()
  }
}

/** For a cluster that is reached over TCP: connects to each broker with the user's settings. */
export async function checkBrokers(cluster: Cluster, timeoutMs: number): Promise<ListenerFacts[]> {
  await cluster.metadata([])
  return Promise.all(
    [...cluster.cache.brokers.keys()].map(async (brokerId): Promise<ListenerFacts> => {
      const listener = {
        brokerId,
        name: null,
        address: addressText(cluster.cache.addressOf(brokerId)!),
      }
      try {
        const { ended } = await within(
          cluster.settings.host.clock,
          timeoutMs,
          cluster.broker(brokerId),
        )
        return {
          ...listener,
          ...(ended ? reachable : { verdict: 'unreachable', reason: "it doesn't respond" }),
        }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        return { ...listener, verdict: 'unreachable', reason: describeFailure(error) }
      }
    }),
  )
}
