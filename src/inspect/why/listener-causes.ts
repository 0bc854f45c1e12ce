/** Reports advertised addresses that clients can't use, although the local tools work. */
import type { Finding } from './cause.ts'
import { type Clients, describeClient } from './clients.ts'
import type { ListenerFacts } from './facts.ts'

export function describeListener({ brokerId, address, verdict, reason }: ListenerFacts): string {
  return verdict !== 'unreachable'
    ? `broker ${brokerId} advertises ${address}, which ${verdict === 'elsewhere' ? 'is' : 'may be'} meant for another network: ${reason}`
    : `broker ${brokerId} advertises ${address}, where clients on this machine can't reach it: ${reason}`
}

/** From outside, a wrong address looks like a broker that has just stopped or hangs. */
const describeSilentBroker = ({ brokerId, address, reason }: ListenerFacts): Finding => ({
  kind: 'unreachable',
  topic: null,
  group: null,
  text: `Broker ${brokerId} is unreachable at ${address}: ${reason.replace(`broker ${brokerId} (${address})`, 'it')}.`,
  evidence: [
    'Other brokers respond at their addresses, and still list it as a member of the cluster.',
  ],
  candidates: [
    {
      text: 'The broker is restarting, paused or overloaded, or has just stopped.',
      check: 'Check its process, and try again in a moment.',
    },
    {
      text: "The address doesn't lead to the broker from this machine.",
      check: 'Check its advertised.listeners and any firewall in between.',
    },
  ],
  command: ['doctor', address],
})

export function findListenerCauses(
  listeners: readonly ListenerFacts[],
  clients: Clients | null,
): Finding[] {
  const overTcp = clients?.connections.filter(({ isUnixSocket }) => !isUnixSocket) ?? []
  const working = overTcp.filter(
    ({ activities, memberships }) =>
      memberships.length > 0 ||
      activities.some(({ kind }) => kind === 'fetch' || kind === 'produce'),
  )
  return listeners.flatMap((listener): Finding[] => {
    const { name, verdict, brokerId } = listener
    if (verdict === 'reachable') return []
    // If no address works, that includes the address of the broker that has just sent them.
    if (name === null && listeners.some((other) => other.verdict === 'reachable'))
      return [describeSilentBroker(listener)]
    // Behind a port mapping, the address works for clients but not from here.
    const isUsed = working.some(
      (connection) => connection.listener === name && connection.brokerId === brokerId,
    )
    if (isUsed) return []
    const stranded = overTcp.filter(
      (connection) =>
        connection.listener === name &&
        connection.metadataAt >= 0 &&
        connection.clientId !== probeClientId &&
        !working.some(
          ({ clientId, host }) => clientId === connection.clientId && host === connection.host,
        ),
    )
    const isSpare =
      working.length > 0 &&
      !overTcp.some(
        (connection) =>
          connection.listener === name &&
          connection.clientId !== probeClientId &&
          connection.metadataAt >= 0,
      )
    // A client on this machine can't resolve the name either.
    const isLocalFailure =
      verdict === 'unresolved' &&
      stranded.some(({ host }) => host.startsWith('127.') || host === '::1')
    const seen = isLocalFailure ? { ...listener, verdict: 'unreachable' as const } : listener
    const names = [...new Set(stranded.map(describeClient))].slice(0, 3)
    return [
      {
        kind: 'advertised-address',
        topic: null,
        group: null,
        text: `B${describeListener(seen).slice(1)}.`,
        evidence: [
          ...(names.length === 0
            ? []
            : [
                `${names.join(', ')} got this address from the broker, and never came back to produce or consume.`,
              ]),
          `After the first connection, clients use the address in advertised.listeners${name === null ? '' : ` for ${name}`}.`,
        ],
        command: name === null ? ['doctor', listener.address] : ['doctor'],
        isNote: seen.verdict !== 'unreachable' || isSpare,
      },
    ]
  })
}

export const probeClientId = 'jackdaw-probe'
