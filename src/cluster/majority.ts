/** What the processes of a local cluster prove about its metadata quorum. */
import type { BrokerStatus } from './brokers.ts'

export type AbsentBroker = { readonly id: number; readonly state: 'stopped' | 'paused' }

export const listAbsent = (brokers: readonly BrokerStatus[]): AbsentBroker[] =>
  brokers.flatMap(({ id, state }) =>
    state === 'stopped' || state === 'paused' ? { id, state } : [],
  )

/**
 * Whether brokers run, but at least half of the voters that they name are stopped or paused. A
 * voter that is starting, or that isn't in this home, may vote. False doesn't prove a majority.
 */
export function isMajorityLost(brokers: readonly BrokerStatus[]): boolean {
  const absent = new Set(listAbsent(brokers).map(({ id }) => id))
  const voterSets = brokers.flatMap(({ state, brokerProcess }) => {
    // A broker of an earlier release only names the voters while there is no leader.
    const voters = brokerProcess?.voters ?? brokerProcess?.standing?.voters.map(({ id }) => id)
    return state === 'running' && voters?.length ? [voters] : []
  })
  return (
    voterSets.length > 0 &&
    voterSets.every((voters) => 2 * voters.filter((id) => absent.has(id)).length >= voters.length)
  )
}
