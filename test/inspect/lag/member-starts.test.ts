import { expect, test } from 'vitest'
import {
  findMemberStart,
  findPastStart,
  mayBeStranger,
} from '../../../src/inspect/lag/member-starts.ts'

const member = { consumerId: 'm', clientId: 'app', host: '/127.0.0.1' }
const client = { clientId: 'app', clientHost: '/127.0.0.1' }
const events = [
  { kind: 'joined', memberId: 'm', timestamp: 1000n, ...client },
  { kind: 'assigned', memberId: null, timestamp: 2000n, ...client },
]
const fetch = (timestamp: number, offset: number, clientId = 'app') => ({
  topic: 't',
  partition: 0,
  clientId,
  clientHost: '127.0.0.1',
  timestamp: BigInt(timestamp),
  offset: BigInt(offset),
})

test("a member's start stays known after it has left", () => {
  const gone = ['left', 'emptied'].map((kind) => ({ ...events[0]!, kind, timestamp: 9000n }))
  const evidence = { events: [...events, ...gone], now: 60_000 }
  expect(findPastStart({ ...evidence, fetches: [fetch(2100, 50)] })).toBe(50n)
  expect(findPastStart({ ...evidence, fetches: [fetch(2100, 50, 'other')] })).toBeNull()
})

test.each([
  ['its first fetch follows its assignment', [fetch(2100, 50)], 60_000, 50n],
  ['it has not fetched', [], 60_000, null],
  ['only another client has fetched', [fetch(2100, 50, 'other')], 60_000, null],
  ['a consumer with its client ID fetched before it joined', [fetch(500, 50)], 60_000, null],
  ['two connections could be its own', [fetch(2100, 50), fetch(2200, 0)], 60_000, 0n],
  ['its own first fetch may still be on the way', [fetch(2100, 50)], 2500, null],
  ['it reconnected in the middle of the partition', [fetch(40_000, 50)], 60_000, null],
  ['it reconnected after its first fetch', [fetch(2100, 0), fetch(40_000, 50)], 60_000, 0n],
  ['the only fetch came before its assignment', [fetch(1500, 50)], 60_000, null],
  ['the fetch came from another host', [{ ...fetch(2100, 50), clientHost: 'b' }], 60_000, null],
])('the start of a member without a commit, if %s', (_, fetches, now, start) => {
  expect(findMemberStart(member, { events, fetches, now })).toBe(start)
})

test.each([
  ['a later connection starts further back', [fetch(2100, 100), fetch(5000, 0)], 0n, true],
  ['a later connection resumes further on', [fetch(2100, 0), fetch(5000, 100)], 0n, false],
  ['the reader further on came before it', [fetch(500, 100), fetch(2100, 0)], 0n, false],
  ['that reader has another ID', [fetch(2100, 100, 'other'), fetch(2200, 0)], 0n, false],
])("whether a member's start is only a bound, if %s", (_, fetches, start, isBound) => {
  expect(mayBeStranger(start, { events, fetches, now: 60_000 })).toBe(isBound)
})

const joinLater = (memberId: string, at: bigint) =>
  events.map((event) => ({
    ...event,
    memberId,
    clientId: memberId,
    timestamp: event.timestamp + at,
  }))
const emptied = { ...events[0]!, kind: 'emptied', timestamp: 9000n }

test.each([
  ['a later member starts further on', [], 80, 50n],
  ['a later member starts further back', [], 20, 20n],
  ['it was empty before the later member', [emptied], 80, 80n],
])("a group's start, if %s", (_, between, offset, start) => {
  const all = [...events, ...between, ...joinLater('n', 20_000n)]
  const fetches = [fetch(2100, 50), fetch(22_100, offset, 'n')]
  expect(findPastStart({ events: all, fetches, now: 60_000 })).toBe(start)
})
