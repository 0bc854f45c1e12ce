import { test } from 'vitest'
import { playReadersSeed } from './readers-play.ts'
import { playSample } from './sample.ts'

test('a group reads every record and continues at committed offsets', () =>
  playSample(playReadersSeed, {
    seeds: 4,
    reaches: [
      'a load waited for the high watermark',
      'a broker was fenced',
      'a member continued the partition of another one',
    ],
  }))
