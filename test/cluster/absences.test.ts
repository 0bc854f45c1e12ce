/** Which brokers a change of the cluster counts as absent, from their status files. */
import { expect, test } from 'vitest'
import type { BrokerProcess, BrokerStatus } from '../../src/cluster/brokers.ts'
import { isMajorityAbsent, listAbsences } from '../../src/cluster/majority.ts'

function broker(
  id: number,
  state: BrokerStatus['state'],
  { cuts = [] as number[], voters = [1, 2, 3], isElecting = false } = {},
): BrokerStatus {
  const network = cuts.map((brokerId) => ({ brokerId, cutFrom: 'brokers' }))
  const standing = isElecting ? { voters: [] } : undefined
  const status = { id, voters, standing, faults: { network } } as unknown as BrokerProcess
  return { id, state, brokerProcess: state === 'stopped' ? null : status }
}

// biome-ignore format: one row per line
test.each([
  { brokers: [broker(1, 'running', { isElecting: true }), broker(2, 'running'), broker(3, 'stopped')], absent: '3 stopped', isLost: false, why: 'an election makes nobody absent' },
  { brokers: [broker(1, 'running', { cuts: [2] }), broker(2, 'running'), broker(3, 'stopped')], absent: '3 stopped,2 cut off', isLost: true, why: 'a stop and a cut add up' },
  { brokers: [broker(1, 'running'), broker(2, 'running'), broker(3, 'paused', { cuts: [2, 3] })], absent: '3 paused,3 cut off', isLost: false, why: "a paused broker's cuts only count for itself" },
  { brokers: [broker(1, 'running', { cuts: [3], voters: [2] }), broker(2, 'stopped'), broker(3, 'running', { voters: [1] })], absent: '2 stopped,3 cut off', isLost: true, why: "a cut-off broker's voters are outdated" },
  { brokers: [broker(1, 'running', { cuts: [4] }), broker(2, 'starting'), broker(3, 'stopped')], absent: '3 stopped', isLost: false, why: 'neither a starting nor a removed broker is absent' },
  { brokers: [broker(1, 'running', { cuts: [1], voters: [1] })], absent: '1 cut off', isLost: true, why: 'no broker is connected' },
])('$why', ({ brokers, absent, isLost }) => {
  expect(listAbsences(brokers).map(({ id, state }) => `${id} ${state}`).join()).toBe(absent)
  expect(isMajorityAbsent(brokers)).toBe(isLost)
})
