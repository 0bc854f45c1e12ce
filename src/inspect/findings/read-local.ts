/** Reads the evidence that the status files, disks and reports of a local cluster hold. */
import { durationText } from '../../base/duration.ts'
import { nameBrokers } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import type { InjectedFault, LocalEvidence } from '../../client/local-evidence.ts'
import { describeAdditions, listAbandoned } from '../../cluster/addition-notes.ts'
import type { BrokerProcess, BrokerStatus } from '../../cluster/brokers.ts'
import { listFullDirectories, listReports } from '../../cluster/incidents.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { listIsolated } from '../../cluster/majority.ts'

type ActiveFaults = NonNullable<BrokerProcess['faults']>

export function readLocalEvidence(
  { host, home }: LocalCluster,
  brokers: readonly BrokerStatus[],
  target: LocalEvidence['target'],
): LocalEvidence {
  return {
    ...describeProcesses(brokers),
    target,
    fullDisks: listFullDirectories(host.disk, brokers),
    reports: listReports(host.disk, home, brokers),
    unfinishedAddition: describeAdditions(listAbandoned({ host, home })),
  }
}

export function describeProcesses(
  brokers: readonly BrokerStatus[],
): Pick<LocalEvidence, 'brokers' | 'isolated' | 'faults'> {
  return {
    brokers: brokers.map(({ id, state, brokerProcess }) => ({
      id,
      state,
      servesClients: Boolean(brokerProcess?.socket) && brokerProcess!.roles.includes('broker'),
      lacksController: brokerProcess?.standing !== undefined,
    })),
    isolated: listIsolated(brokers),
    faults: listFaults(brokers),
  }
}

/** Every broker has its own copy of a fault, and counts the hits for itself. */
function listFaults(brokers: readonly BrokerStatus[]): InjectedFault[] {
  const running = brokers.filter(({ state }) => state === 'running')
  const ids = running.map(({ id }) => id)
  const requests = running.flatMap(({ id, brokerProcess }) =>
    (brokerProcess?.faults?.requests ?? []).map((fault) => ({ brokerId: id, fault })),
  )
  const network = running.flatMap(({ brokerProcess }) => brokerProcess?.faults?.network ?? [])
  return [
    ...[...groupBy(requests, ({ fault }) => fault.id).values()].map((copies) => {
      const holders = copies.map(({ brokerId }) => brokerId)
      return describeRequestFault(copies[0]!.fault, holders, holders.length === ids.length)
    }),
    ...[...groupBy(network, ({ id }) => id).values()].map(([fault]) =>
      describeNetworkFault(fault!, ids),
    ),
  ]
}

function describeRequestFault(
  fault: ActiveFaults['requests'][number],
  brokers: readonly number[],
  isEverywhere: boolean,
): InjectedFault {
  const { id, api, action, error, delayMs, times, topic, clientId, followers } = fault
  const isOne = times === 1
  const subject = [
    isOne ? `one ${api} request` : `${api} requests`,
    topic !== null && `for ${topic}`,
    followers && 'from followers',
    clientId !== null && `from client ${clientId}`,
    !isEverywhere && `to ${nameBrokers(brokers)}`,
  ]
  const [is, s] = isOne ? ['is', 's'] : ['are', '']
  const effects = [
    action === 'hold' && `${is} held`,
    delayMs > 0 && `${is} delayed by ${durationText(delayMs)}`,
    error !== null && `fail${s} with ${error}`,
    action === 'drop-response' && `get${s} no response`,
  ]
  const effect = `${subject.filter(Boolean).join(' ')} ${effects.filter(Boolean).join(' and ')}`
  return { id, type: 'request', effect, brokers, api, error, topic, client: clientId }
}

function describeNetworkFault(
  { id, brokerId, cutFrom, delayMs }: ActiveFaults['network'][number],
  running: readonly number[],
): InjectedFault {
  const brokers = brokerId < 0 ? running : [brokerId]
  const scope = { brokers, api: null, error: null, topic: null, client: null }
  if (cutFrom === 'none') {
    const source = brokerId < 0 ? 'the brokers' : `broker ${brokerId}`
    const effect = `traffic from ${source} is delayed by ${durationText(delayMs)}`
    return { id, type: 'slow', effect, ...scope }
  }
  const peers = cutFrom === 'brokers' ? 'the other brokers' : 'everybody'
  const effect = `broker ${brokerId} is cut off from ${peers}`
  return { id, type: 'cut-off', effect, from: cutFrom, ...scope }
}
