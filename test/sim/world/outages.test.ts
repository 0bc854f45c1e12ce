import { test } from 'vitest'
import { playOutagesSeed } from './outages-play.ts'
import { playSample } from './sample.ts'

test('a consumer reads each record once, and its commits never go back', () =>
  playSample(playOutagesSeed, { seeds: 6, reaches: ['a broker was fenced'] }))
