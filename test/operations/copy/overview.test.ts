import { expect, test } from 'vitest'
import type { Group } from '../../../src/operations/copy/groups.ts'
import { describeOverview, type Overview } from '../../../src/operations/copy/overview.ts'
import type { Sides } from '../../../src/operations/copy/sides.ts'

const sides = { source: { name: 'old' }, target: { name: 'new' } } as Sides
const noChanges = {
  ...{ topics: [], skipped: [], createsJournal: false, journalConfigs: {} },
  schemas: { subjects: [], translated: [] },
  access: { change: null, leftOut: [] },
  settings: { changes: [], leftOut: [] },
} as unknown as Overview

test.each<[string, Partial<Group>, string]>([
  ['an idle group', {}, 'group g for t'],
  ['a share group', { isShare: true }, 'share group g for t'],
  [
    'a share group that has acknowledged records out of order',
    { isShare: true, repeated: 1n },
    'share group g for t; it will receive up to 1 record again that it has already acknowledged',
  ],
  [
    'an active group',
    { isActive: true },
    'group g for t; it still has active members in old, so copy again after they stop',
  ],
])('the plan says what happens to %s', (_, given, text) => {
  const offsets = [0, 1].map((partition) => ({ topic: 't', partition, offset: 0n, metadata: '' }))
  const group = { id: 'g', isShare: false, isActive: false, offsets, repeated: 0n, ...given }
  const groups = { groups: [group], ofTarget: new Map(), problems: [] }
  expect(describeOverview(sides, { ...noChanges, groups })).toEqual([
    'From old to new, this will:',
    `  translate the offsets of ${text}`,
  ])
})
