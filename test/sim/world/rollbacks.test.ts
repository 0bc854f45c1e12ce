import { test } from 'vitest'
import { playBundledSample } from './sample.ts'

test('a rollback or a revert does nothing after its client has left, and can be repeated', () =>
  playBundledSample('rollbacks', {
    seeds: 6,
    reaches: ['a broker was fenced', 'a rollback stopped halfway'],
  }))
