// Waits until the reader of standard output is gone, and says on standard error whether the output
// was ever non-blocking. It prints "checked" after the time of two checks. The test bundles it,
// because the loader of TypeScript would make the output non-blocking by itself.
import { constants, readFileSync, writeSync } from 'node:fs'
import { standardOutput } from '../../src/host/stdio.ts'

let wasNonBlocking = false
function sample() {
  const [, flags] = /flags:\s+(\d+)/.exec(readFileSync('/proc/self/fdinfo/1', 'utf8'))
  wasNonBlocking ||= (Number.parseInt(flags, 8) & constants.O_NONBLOCK) !== 0
}

const sampler = setInterval(sample, 10)
standardOutput.onReaderGone(() => {
  clearInterval(sampler)
  sample()
  writeSync(2, wasNonBlocking ? 'gone, non-blocking' : 'gone, blocking')
})
setTimeout(() => standardOutput.write('checked\n'), 1100)
