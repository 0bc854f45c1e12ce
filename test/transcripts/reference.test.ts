/**
 * Runs the recorded sessions of Apache Kafka's tools with our tools and our broker. Sessions with
 * missing tools are skipped.
 */
import { describe } from 'vitest'
import { testScenarios, withoutRepeats } from '../support/scenario-tests.ts'
import { scenariosIn } from '../support/scenarios.ts'
import { type Combination, Verdicts } from '../support/session-results.ts'
import { transcriptsFolder } from '../support/transcripts-main.ts'
import { realShareSessions, simulatedReference } from './simulated-sessions.ts'

const simulated = new Set(simulatedReference.map(({ name }) => name))
const isAmongQuick = (name: string) =>
  name.startsWith('kafka-share-groups/') && !realShareSessions.includes(name)

describe('transcripts', () => {
  const verdicts = new Verdicts()
  const ours: Combination = { tools: 'jackdaw', broker: 'jackdaw' }
  const sessions = withoutRepeats(
    scenariosIn(transcriptsFolder),
    ({ name }) => simulated.has(name) || isAmongQuick(name),
  )
  testScenarios(sessions, (name, verdict) => verdicts.note(ours, name, verdict))
})
