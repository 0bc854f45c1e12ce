/** The further sessions of the smaller tools, on simulated clusters. */
import { expect, test } from 'vitest'
import { replaySimulated } from '../cli/simulated/replay.ts'
import { report } from '../support/scenarios.ts'
import { simulatedSessions } from './simulated-sessions.ts'

test.for(simulatedSessions)('$name: $transcript.title', async (scenario) => {
  expect(report(scenario.name, await replaySimulated(scenario))).toBe('')
})
