/** Recorded sessions of the smaller tools, on simulated clusters. */
import { describe, expect, test } from 'vitest'
import { replaySimulated } from '../cli/simulated/replay.ts'
import { report } from '../support/scenarios.ts'
import { simulatedFurther, simulatedReference } from './simulated-sessions.ts'

describe.each([
  ['the reference', simulatedReference],
  ['further sessions', simulatedFurther],
])('%s', (_, sessions) => {
  test.for(sessions)('$name: $transcript.title', async (scenario) => {
    expect(report(scenario.name, await replaySimulated(scenario))).toBe('')
  })
})
