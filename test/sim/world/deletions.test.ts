// @module-tag slow-file
import { test } from 'vitest'
import { playDeletionsSeed } from './deletions-play.ts'
import { playSample } from './sample.ts'

test('readers and a writer that outlive their topic account for every record', () =>
  playSample(playDeletionsSeed, {
    seeds: 8,
    reaches: [
      'a reader went on in a recreated topic',
      'a topic was deleted behind the back of a broker',
      'a purge overtook a reader',
      'a record was left without its partition',
    ],
  }))
