/** Prints a line for each skipped test, and one for a file's slow tests. `check-skips.ts` reads them. */
import type { Reporter, TestModule, Vitest } from 'vitest/node'

export default class SkipReporter implements Reporter {
  #leavesOutSlow = false

  onInit({ config }: Vitest): void {
    this.#leavesOutSlow = config.tagsFilter?.includes('!slow') ?? false
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const { children, relativeModuleId } of modules) {
      let slow = 0
      for (const test of children.allTests()) {
        const result = test.result()
        if (result.state !== 'skipped') continue
        const note = result.note === undefined ? '' : ` (${result.note})`
        if (this.#leavesOutSlow && test.tags.includes('slow')) slow++
        else console.log(`SKIPPED: ${relativeModuleId}: ${test.fullName}${note}`)
      }
      if (slow > 0) console.log(`SKIPPED: ${relativeModuleId}: ${slow} of its tests (tagged slow)`)
    }
  }
}
