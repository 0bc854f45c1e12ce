import { alterFaults, faultActions } from '../../protocol/apis/alter-faults.ts'
import type { Broker } from '../broker.ts'
import type { Fault, FaultyConnection } from '../faults/faults.ts'
import { type Call, handler } from './handler.ts'

const cuts = ['none', 'brokers', 'everybody'] as const

export default handler(alterFaults, (broker, { added: requested, removed, network }, call) => {
  const { faults, clock } = broker
  const added = requested.map((fault) => ({
    ...fault,
    action: faultActions[fault.action] ?? 'respond',
  }))
  faults.change({ added, removed }, clock)
  for (const fault of added) {
    if (fault.action !== 'disconnect') continue
    faults.disconnect(fault.id, findConnections(broker, fault, call))
  }
  for (const id of removed) broker.network.remove(id)
  for (const fault of network) {
    broker.network.add({ ...fault, cutFrom: cuts[fault.cutFrom] ?? 'none' })
  }
  const ofNetwork = broker.network.ids().map((id) => ({ id, hits: 0, held: 0 }))
  return { throttleTimeMs: 0, errorCode: 0, faults: [...faults.describe(), ...ofNetwork] }
})

/** With a topic, only the client's connections that have fetched from it or produced to it. */
function findConnections(
  broker: Broker,
  { clientId, topic }: Fault,
  call: Call,
): FaultyConnection[] {
  return [...broker.faults.connections].filter((connection) => {
    if (connection.clientId !== clientId || connection.disconnected === call.disconnected)
      return false
    if (topic === null) return true
    const history = broker.timeline.find(connection)
    return history !== undefined && (history.fetches.has(topic) || history.produces.has(topic))
  })
}
