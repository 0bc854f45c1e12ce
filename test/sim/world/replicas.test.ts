import { test } from 'vitest'
import { playReplicasSeed } from './replicas-play.ts'
import { playSample } from './sample.ts'

test('replicas keep acknowledged records, get in sync again, and complete their moves', () =>
  playSample(playReplicasSeed, {
    seeds: 6,
    reaches: ['a broker was fenced', 'the controller refused a change of the ISR'],
  }))
