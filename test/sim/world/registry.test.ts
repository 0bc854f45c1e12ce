import { test } from 'vitest'
import { playRegistrySeed } from './registry-play.ts'
import { playSample } from './sample.ts'

test('a schema ID never changes its meaning', () =>
  playSample(playRegistrySeed, {
    seeds: 4,
    reaches: [
      'the registry restarted during a registration',
      'the schemas were read from a compacted log',
    ],
  }))
