/** When a consumer asks a leader whether its position is still in the log (KIP-320). */
import { expect, test } from 'vitest'
import type { Cluster } from '../../src/client/cluster.ts'
import { PartitionState } from '../../src/client/consumer/partition-state.ts'
import { needsValidation } from '../../src/client/consumer/validate.ts'

type Change = (state: PartitionState) => unknown

// biome-ignore format: a table
test.each<[string, leaderEpoch: number | null, isNeeded: boolean, Change]>([
  ['the leader is newer', 2, true, () => {}],
  ['the leader is the same', 1, false, () => {}],
  ['the leader has no epoch', -1, false, () => {}],
  ['there is no leader', null, false, () => {}],
  ['it was reset', 2, false, (state) => state.resetPosition(null)],
  ['a seek has replaced it', 2, false, (state) => state.setPosition(7n, null)],
  ['a fetch is in flight', 2, false, (state) => Object.assign(state, { isFetching: true })],
  ['it is already validated', 2, false, (state) => Object.assign(state, { validatedEpoch: 2 })],
])('a position from epoch 1, if %s (epoch %s), needs validation: %s', (_, epoch, needs, change) => {
  const cluster = { leaderOf: () => (epoch === null ? null : { id: 1, epoch }) }
  const state = new PartitionState('t', 0)
  state.setPosition(5n, null, { lookedUpEpoch: 1 })
  change(state)
  expect(needsValidation(cluster as unknown as Cluster, state)).toBe(needs)
})
