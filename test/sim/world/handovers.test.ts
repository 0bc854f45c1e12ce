import { test } from 'vitest'
import { playHandoversSeed } from './handovers-play.ts'
import { playSample } from './sample.ts'

test('a broker answers only what it knows, and split batches arrive once', () =>
  playSample(playHandoversSeed, {
    seeds: 5,
    reaches: ['a load waited for the high watermark', 'a follower truncated its log'],
  }))
