import { expect, test } from 'vitest'
import { Progress, type Total } from '../../../src/cli/output/progress.ts'
import { scriptedMachine } from '../machine.ts'

test.each<{ total: Total; columns: number; shown: string; why: string }>([
  {
    total: { bytes: 4_000_000 },
    columns: 100,
    shown: '[#####---------------] 25 %  10,000 records  976.6 KiB  488.3 KiB/s, 5,000 records/s',
    why: 'a file of known size has a percentage',
  },
  {
    total: { records: 5000 },
    columns: 100,
    shown: '[####################] 100 %  10,000 records  976.6 KiB  488.3 KiB/s, 5,000 records/s',
    why: 'the percentage is at most 100',
  },
  {
    total: null,
    columns: 100,
    shown: '10,000 records  976.6 KiB  488.3 KiB/s, 5,000 records/s',
    why: 'a pipe of unknown size has no percentage',
  },
  { total: null, columns: 8, shown: '10,000 ', why: 'the text is cut to one line' },
  { total: null, columns: 1, shown: '', why: 'a terminal of one column shows nothing' },
])('$why', ({ total, columns, shown }) => {
  let now = 0
  const scripted = scriptedMachine({ terminal: true, columns })
  const machine = { ...scripted, clock: { ...scripted.clock, monotonic: () => now } }
  const progress = new Progress(machine, total)
  progress.add(4000, 400_000)
  expect(machine.err()).toBe('')
  now = 2000
  progress.add(6000, 600_000)
  expect(machine.err()).toBe(`\r\x1b[K${shown}`)
  progress.clear()
  expect(machine.err()).toBe(`\r\x1b[K${shown}\r\x1b[K`)
})
