/** Prints a line for each skipped test, which `check-skips.ts` reads. */
import type { Reporter, TestModule } from 'vitest/node'

export default class SkipReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const { children, relativeModuleId } of modules) {
      for (const test of children.allTests()) {
        const result = test.result()
        if (result.state !== 'skipped') continue
        const reason = result.note ?? test.annotations()[0]?.message
        const note = reason === undefined ? '' : ` (${reason})`
        console.log(`SKIPPED: ${relativeModuleId}: ${test.fullName}${note}`)
      }
    }
  }
}
