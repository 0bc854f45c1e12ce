/**
 * More sessions of Apache Kafka's tools, recorded with `npm run transcripts -- --record` (see
 * test/kafka/transcripts/README.md).
 */
import { join } from 'node:path'
import { describe } from 'vitest'
import { projectRoot } from '../support/project.ts'
import { testScenarios } from '../support/scenario-tests.ts'
import { scenariosIn } from '../support/scenarios.ts'

describe('recorded', () => {
  testScenarios(scenariosIn(join(projectRoot, 'test', 'transcripts', 'kafka')))
})
