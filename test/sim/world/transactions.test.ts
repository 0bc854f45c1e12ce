// @module-tag slow-file
import { test } from 'vitest'
import { playOffsetsSeed } from './offsets-play.ts'
import { playSample } from './sample.ts'
import { playTransactionsSeed } from './transactions-play.ts'

test('each transaction is written as a whole or not at all, and ends', () =>
  playSample(playTransactionsSeed, {
    seeds: 4,
    reaches: [
      "a coordinator's write timed out",
      'a load waited for the high watermark',
      'a load ended with too few in-sync replicas',
      'a producer gave up on the end of a transaction',
      "a producer's stale epoch was refused",
      'an older client repeated a finished EndTxn',
    ],
  }))

test('a topic that is deleted and created again has no committed offsets', () =>
  playSample(playOffsetsSeed, {
    seeds: 4,
    reaches: ['a load waited for the high watermark', 'a follower truncated its log'],
  }))
