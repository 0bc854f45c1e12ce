// Waits until the reader of standard output is gone, and says on standard error how many sets of
// flags the output has had. It prints "checked" after the time of two checks.
import { readFileSync, writeSync } from 'node:fs'

await import('../../scripts/ts.mjs')
const { standardOutput } = await import('../../src/host/stdio.ts')
const readFlags = () => /flags:\s+(\d+)/.exec(readFileSync('/proc/self/fdinfo/1', 'utf8'))[1]
const seen = new Set([readFlags()])
const sampler = setInterval(() => seen.add(readFlags()), 10)
standardOutput.onReaderGone(() => {
  clearInterval(sampler)
  writeSync(2, `gone, with ${seen.add(readFlags()).size} set of flags`)
})
setTimeout(() => standardOutput.write('checked\n'), 1100)
