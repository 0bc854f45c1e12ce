import { expect, test } from 'vitest'
import type { Sides } from '../../../src/operations/copy/sides.ts'
import { Findings } from '../../../src/operations/verify/findings.ts'
import { comparePositions } from '../../../src/operations/verify/groups.ts'

const offsets = Float64Array.from({ length: 401 }, (_, offset) => offset)
const alignment = {
  source: offsets,
  target: offsets,
  highWatermarks: { source: 401n, target: 401n },
}
const at = { topic: 't', partition: 0 }
const sides = { target: { name: 'new' } } as Sides
const position = (offset: bigint) =>
  new Map([['t-0', [{ ...at, group: 'g', isShare: true, offset, metadata: '', lag: 1n }]]])

test.each([
  { offset: 400n, notes: 1, differences: 0, why: 'it has acknowledged that many records' },
  { offset: 401n, notes: 0, differences: 1, why: 'it would skip its one unfinished record' },
])('an idle share group with a lag of 1 resumes at $offset of 401: $why', (row) => {
  const findings = new Findings()
  const positions = { source: position(0n), target: position(row.offset) }
  comparePositions(positions, { ...at, name: 't', sides }, alignment, findings)
  expect([findings.notes.size, findings.differences.size]).toEqual([row.notes, row.differences])
})
