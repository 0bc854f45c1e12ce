/** What the processes of a local cluster prove about its metadata quorum. */
import type { BrokerProcess, BrokerStatus } from './brokers.ts'

export type AbsentBroker = { readonly id: number; readonly state: 'stopped' | 'paused' }

export const listAbsent = (brokers: readonly BrokerStatus[]): AbsentBroker[] =>
  brokers.flatMap(({ id, state }) =>
    state === 'stopped' || state === 'paused' ? { id, state } : [],
  )

/** The cuts that `jackdaw fail` has made between brokers, or between a broker and everybody. */
export const listCutIds = (running: readonly BrokerStatus[]): number[] =>
  running
    .flatMap(({ brokerProcess }) => brokerProcess?.faults?.network ?? [])
    .flatMap(({ brokerId, cutFrom }) => (cutFrom === 'none' ? [] : brokerId))

/** Why a broker can't take part in a change of the cluster. */
export type Absence = AbsentBroker | { readonly id: number; readonly state: 'cut off' }

/**
 * Unlike `listIsolated`, this doesn't depend on who has a controller, so an election doesn't change
 * it. A broker that is stopped or paused, and also cut off, has an entry for each.
 */
export function listAbsences(brokers: readonly BrokerStatus[]): Absence[] {
  const running = brokers.filter(({ state }) => state === 'running')
  // A paused broker keeps the cuts that the others have ended, and applies them once it resumes.
  const cut = brokers.filter(({ id, state }) =>
    listCutIds(state === 'running' ? running : brokers).includes(id),
  )
  return [...listAbsent(brokers), ...cut.map(({ id }) => ({ id, state: 'cut off' }) as const)]
}

/** The running brokers that aren't cut off. */
export function listPresent(brokers: readonly BrokerStatus[]): BrokerProcess[] {
  const absent = listAbsences(brokers).map(({ id }) => id)
  return brokers.flatMap(({ id, state, brokerProcess }) =>
    state === 'running' && !absent.includes(id) ? brokerProcess! : [],
  )
}

/**
 * The running brokers that have lost a controller which others have, so that their metadata is
 * outdated. An injected cut proves that before the broker has noticed.
 */
export function listIsolated(brokers: readonly BrokerStatus[]): number[] {
  const running = brokers.filter(({ state }) => state === 'running')
  const cutIds = listCutIds(running)
  const isolated = running.filter(({ id, brokerProcess }) => {
    const { standing, voters = [] } = brokerProcess ?? {}
    if (standing !== undefined) return true
    // The only voter stays the controller, so it's the others that lose it.
    if (voters.length === 1)
      return id !== voters[0] && [id, ...voters].some((at) => cutIds.includes(at))
    return cutIds.includes(id)
  })
  return isolated.length === running.length ? [] : isolated.map(({ id }) => id)
}

/** The running nodes to take metadata from. If only controllers are left, any broker has to do. */
export function listConnected(brokers: readonly BrokerStatus[]): BrokerStatus[] {
  const isolated = listIsolated(brokers)
  const running = brokers.filter(({ state }) => state === 'running')
  const connected = running.filter(({ id }) => !isolated.includes(id))
  const hasBroker = connected.some(({ brokerProcess }) => brokerProcess?.roles.includes('broker'))
  return hasBroker ? connected : running
}

/**
 * Whether brokers run, but at least half of the voters that they name are stopped or paused. A
 * voter that is starting, or that isn't in this home, may vote. False doesn't prove a majority.
 */
export function isMajorityLost(brokers: readonly BrokerStatus[]): boolean {
  const absent = new Set(listAbsent(brokers).map(({ id }) => id))
  const voterSets = brokers.flatMap(({ state, brokerProcess }) => {
    const voters = brokerProcess?.voters
    return state === 'running' && voters?.length ? [voters] : []
  })
  return (
    voterSets.length > 0 &&
    voterSets.every((voters) => 2 * voters.filter((id) => absent.has(id)).length >= voters.length)
  )
}

/** Like `isMajorityLost`, but a broker that is cut off neither votes nor knows today's voters. */
export function isMajorityAbsent(brokers: readonly BrokerStatus[]): boolean {
  const present = listPresent(brokers).map(({ id }) => id)
  const isCut = ({ id, state }: BrokerStatus) => state === 'running' && !present.includes(id)
  if (present.length === 0) return brokers.some(isCut)
  return isMajorityLost(
    brokers.map((broker) => (isCut(broker) ? { ...broker, state: 'paused' } : broker)),
  )
}
