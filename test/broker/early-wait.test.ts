import { expect, test } from 'vitest'
import { chooseWaitMs, isFromMember } from '../../src/broker/fetching/early-wait.ts'

const usual = { maxWaitMs: 5000, minBytes: 1, idleMs: 0, hasHadRecords: true, isRestricted: false }

test.each([
  ['follows a record', {}, 20],
  ['is the first of its connection', { hasHadRecords: false }, 100],
  ['comes after 80 idle ms', { idleMs: 79.5 }, 80],
  ['comes after 300 ms without any record', { idleMs: 300, hasHadRecords: false }, 300],
  ['comes after an idle second', { idleMs: 1000 }, 500],
  ['asks for half a second', { maxWaitMs: 500 }, 500],
  ['asks for a second', { maxWaitMs: 1000 }, 1000],
  ['asks for over a second', { maxWaitMs: 1001 }, 20],
  ['asks for a minute', { maxWaitMs: 60_000 }, 20],
  ['asks for over a minute', { maxWaitMs: 60_001 }, 60_001],
  ['asks for two bytes', { minBytes: 2 }, 5000],
  ['may meet a quota or a fault', { isRestricted: true }, 5000],
])('the wait of a fetch that %s', (_, facts, waitMs) => {
  expect(chooseWaitMs({ ...usual, ...facts })).toBe(waitMs)
})

const readBy = (members: number, connections: number) => ({ members, connections })

test.each([
  ['one member and its connection', [readBy(1, 1)], true],
  ['members of two groups and their connections', [readBy(2, 2)], true],
  ['members of two groups that share a connection', [readBy(2, 1)], true],
  ['no member', [readBy(0, 1)], false],
  ['more connections than members', [readBy(1, 2)], false],
  ['a member for only one of its partitions', [readBy(1, 1), readBy(0, 1)], false],
  ['no partitions', [], false],
])("whether a fetch is a member's, with %s", (_, partitions, expected) => {
  expect(isFromMember(partitions)).toBe(expected)
})
