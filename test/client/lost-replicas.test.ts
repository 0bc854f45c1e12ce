import { expect, test } from 'vitest'
import { describeLostReplicas } from '../../src/client/checkpoints/lost-replicas.ts'

const withCounts = (counts: number[]) => [
  { name: 'orders', partitions: counts.map((length) => ({ replicas: Array(length).fill(1) })) },
]

// biome-ignore format: one row per line
test.each([
  { saved: [2, 2, 2], now: [2, 1, 1], brokers: 2, said: /^left 2 partitions of orders .* orders -r 2"/, why: 'a removed broker had replicas' },
  { saved: [3, 2], now: [3, 1], brokers: 3, said: /^left 1 partition .* -r 3"/, why: 'the repair takes no replica away' },
  { saved: [3, 2], now: [2, 1], brokers: 2, said: /^left 1 partition .* -r 2"/, why: 'the repair fits the cluster' },
  { saved: [3, 3], now: [2, 2], brokers: 2, said: /^$/, why: 'the cluster is too small for the saved factor' },
  { saved: [2, 2], now: [2, 2], brokers: 3, said: /^$/, why: 'every replica is back' },
])('the warning after a rollback: $why', ({ saved, now, brokers, said }) => {
  expect(describeLostReplicas(withCounts(saved), withCounts(now), brokers).join()).toMatch(said)
})
