import { test } from 'vitest'
import { playBundledSample } from './sample.ts'

test('a share group works on every record, and gets no acknowledged one again', () =>
  playBundledSample('shares', {
    seeds: 4,
    reaches: ["a coordinator's write timed out", 'a load waited for the high watermark'],
  }))
