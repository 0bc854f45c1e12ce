/** The project's tests, with the hooks and the report that a mutation run needs. */
import { appendFileSync } from 'node:fs'
import { mergeConfig } from 'vitest/config'
import type { Reporter } from 'vitest/node'
import base from '../../vitest.config.ts'
import type { FileResult } from './scratch-copy.ts'

const reporter: Reporter = {
  onTestModuleEnd(module) {
    const result: FileResult = {
      id: module.id,
      path: module.relativeModuleId,
      hasFailed: module.state() === 'failed',
      durationMs: module.diagnostic().duration,
      tests: [...module.children.allTests()].map((test) => ({
        id: test.id,
        durationMs: test.diagnostic()?.duration ?? 0,
      })),
    }
    appendFileSync(process.env.JACKDAW_MUTANT_REPORT!, `${JSON.stringify(result)}\n`)
  },
}

export default mergeConfig(base, {
  test: {
    setupFiles: ['test/mutation/setup.ts'],
    reporters: [reporter],
    experimental: { fsModuleCache: true },
  },
})
