/**
 * Runs the recorded sessions of Apache Kafka's tools with our tools and our broker. Sessions with
 * missing tools are skipped.
 */
import { describe } from 'vitest'
import { testScenarios, withoutRepeats } from '../support/scenario-tests.ts'
import { scenariosIn } from '../support/scenarios.ts'
import { type Combination, Verdicts } from '../support/session-results.ts'
import { transcriptsFolder } from '../support/transcripts-main.ts'
import { simulatedReference } from './simulated-sessions.ts'

/** `test/cli/simulated/transcripts.test.ts` plays all but these two sessions of `share-groups`. */
const amongQuick = /^kafka-share-groups\/(?!delete-offsets$|describe-active$)/
const simulated = new Set(simulatedReference.map(({ name }) => name))

describe('transcripts', () => {
  const verdicts = new Verdicts()
  const ours: Combination = { tools: 'jackdaw', broker: 'jackdaw' }
  const sessions = withoutRepeats(
    scenariosIn(transcriptsFolder),
    ({ name }) => simulated.has(name) || amongQuick.test(name),
  )
  testScenarios(sessions, (name, verdict) => verdicts.note(ours, name, verdict))
})
