import { expect, test } from 'vitest'
import type { Answer } from '../../../src/inspect/why/cause.ts'
import { choosePauseMs } from '../../../src/inspect/why/finding-lines.ts'

test.each([
  ['a local cluster with a paused broker', true, 5000],
  ['a remote cluster', false, 30_000],
])('top and the web UI ask %s again after its pause', (_, isLocal, pauseMs) => {
  expect(choosePauseMs({ limits: ["It can't be checked."] } as unknown as Answer, isLocal)).toBe(
    pauseMs,
  )
})
