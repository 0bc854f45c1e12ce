/**
 * More sessions of Apache Kafka's tools, recorded with `npm run transcripts -- --record` (see
 * test/kafka/transcripts/README.md).
 */
import { describe } from 'vitest'
import { testScenarios, withoutRepeats } from '../support/scenario-tests.ts'
import { type Scenario, scenariosIn } from '../support/scenarios.ts'
import { splitSlow } from '../support/slow.ts'
import { furtherFolder, simulatedFurther } from './simulated-sessions.ts'

const simulated = new Set(simulatedFurther.map(({ name }) => name))

/** Long sessions of tools of which this file or `reference.test.ts` plays others. */
const slow = [
  /^kafka-(configs|consumer-perf-test|get-offsets|streams-\S+|transactions)\//,
  /^kafka-(delegation-tokens\/(owners|wrong-use)|groups\/command-lines)$/,
]
const isSlow = ({ name }: Scenario) => slow.some((pattern) => pattern.test(name))

describe('recorded', () => {
  const sessions = withoutRepeats(scenariosIn(furtherFolder), ({ name }) => simulated.has(name))
  for (const { rows, tags } of splitSlow(sessions, isSlow))
    describe(tags.length > 0 ? 'long sessions' : 'sessions', { tags }, () => testScenarios(rows))
})
