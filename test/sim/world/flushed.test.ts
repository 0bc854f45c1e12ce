import { test } from 'vitest'
import { playBundledSample } from './sample.ts'

test('flushed records and commits survive a power failure during or after a move or a rollback', () =>
  playBundledSample('power', {
    seeds: 10,
    reaches: [
      'the power failed while a replica was catching up',
      'the power failed just after a replica had joined the ISR',
      'the power failed after a rollback',
    ],
  }))
