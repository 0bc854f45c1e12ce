/** Our own sessions, in the format of the recorded ones. */
import { join } from 'node:path'
import { describe } from 'vitest'
import { projectRoot } from '../support/project.ts'
import { testScenarios } from '../support/scenario-tests.ts'
import { scenariosIn } from '../support/scenarios.ts'

describe('scripts', () => {
  testScenarios(scenariosIn(join(projectRoot, 'test', 'transcripts', 'jackdaw')))
})
