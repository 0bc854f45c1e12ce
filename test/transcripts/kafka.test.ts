/**
 * More sessions of Apache Kafka's tools, recorded with `npm run transcripts -- --record` (see
 * test/kafka/transcripts/README.md).
 */
import { describe } from 'vitest'
import { testScenarios, withoutRepeats } from '../support/scenario-tests.ts'
import { scenariosIn } from '../support/scenarios.ts'
import { furtherFolder, simulatedFurther } from './simulated-sessions.ts'

const simulated = new Set(simulatedFurther.map(({ name }) => name))

describe('recorded', () => {
  testScenarios(withoutRepeats(scenariosIn(furtherFolder), ({ name }) => simulated.has(name)))
})
