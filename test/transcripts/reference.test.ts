/**
 * Runs the recorded sessions of Apache Kafka's tools with our tools and our broker. Sessions with
 * missing tools are skipped.
 */
import { describe } from 'vitest'
import { testScenarios } from '../support/scenario-tests.ts'
import { scenariosIn } from '../support/scenarios.ts'
import { type Combination, Verdicts } from '../support/session-results.ts'
import { transcriptsFolder } from '../support/transcripts-main.ts'

describe('transcripts', () => {
  const verdicts = new Verdicts()
  const ours: Combination = { tools: 'jackdaw', broker: 'jackdaw' }
  testScenarios(scenariosIn(transcriptsFolder), (name, verdict) =>
    verdicts.note(ours, name, verdict),
  )
})
