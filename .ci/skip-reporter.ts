/** Prints a line for each skipped test, or for each sampled file. `check-skips.ts` reads them. */
import type { Reporter, TestModule } from 'vitest/node'

export default class SkipReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const { children, relativeModuleId } of modules) {
      let unsampled = 0
      for (const test of children.allTests()) {
        const result = test.result()
        if (result.state !== 'skipped') continue
        const reason = result.note ?? test.annotations()[0]?.message
        const note = reason === undefined ? '' : ` (${reason})`
        if (reason === 'not in the sample') unsampled++
        else console.log(`SKIPPED: ${relativeModuleId}: ${test.fullName}${note}`)
      }
      if (unsampled > 0)
        console.log(`SKIPPED: ${relativeModuleId}: ${unsampled} of its tests (not in the sample)`)
    }
  }
}
