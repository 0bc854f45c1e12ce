/** What `jackdaw lag` says at a terminal about lags that aren't exact. */
import { expect, test } from 'vitest'
import { Options } from '../../../../src/cli/options/options.ts'
import { formatGroupLag } from '../../../../src/cli/tools/consumer-groups/describe/group-screen.ts'
import { formatLagOverview } from '../../../../src/cli/tools/consumer-groups/describe/overview-screen.ts'
import type { GroupDescription } from '../../../../src/client/admin/describe-groups.ts'
import type { LagRow } from '../../../../src/inspect/lag/sampler.ts'
import { GroupTracker } from '../../../../src/inspect/lag/tracker.ts'
import { KafkaError } from '../../../../src/protocol/errors.ts'
import { buildGroup, buildRow } from '../../../inspect/lag/samples.ts'
import { scriptedMachine } from '../../machine.ts'

const machine = scriptedMachine({ terminal: true, env: { NO_COLOR: '1' }, columns: 200 })
const leaderless = {
  logEndOffset: null,
  unread: null,
  timeLagMs: null,
  error: new KafkaError('LEADER_NOT_AVAILABLE'),
}
const behind = (lag: number) => ({
  currentOffset: 0n,
  logEndOffset: BigInt(lag),
  timeLagMs: lag && 60_000,
})

/** A member's ID is its client ID, a dash and more. */
function measure(
  group: string,
  partitions: readonly Partial<LagRow>[],
  memberIds: readonly string[] = [],
) {
  const rows = partitions.map((row, partition) =>
    buildRow({ group, topic: 'orders', partition, ...row }),
  )
  const members = memberIds.map((memberId) => ({
    memberId,
    clientId: memberId.split('-')[0],
    host: '/::1',
    assignment: [],
  }))
  const description = { members, coordinator: { id: 1 } } as unknown as GroupDescription
  return new GroupTracker().add(0, {
    ...buildGroup(rows),
    group,
    state: members.length > 0 ? 'Stable' : 'Empty',
    description,
  })
}

const show = (group: ReturnType<typeof measure>, isBrief = true) =>
  formatGroupLag(group, { isBrief, mayHide: false, machine }).trimEnd().split('\n')

test.each([
  { rows: [behind(0)], verdict: 'g is caught up. It has no members.' },
  { rows: [behind(0), leaderless], verdict: 'The lag of g is unknown. It has no members.' },
  {
    rows: [behind(5), leaderless],
    verdict: 'g has a lag of at least 5 records, and is 1m behind or more. It has no members.',
  },
  {
    rows: [{ ...behind(1200), currentOffset: null }],
    verdict: 'g has a lag of up to 1,200 records, and is up to 1m behind. It has no members.',
  },
  { rows: [], verdict: 'g has no committed offsets or assigned partitions. It has no members.' },
])('the last line about a group is "$verdict"', ({ rows, verdict }) => {
  expect(show(measure('g', rows)).at(-1)).toBe(verdict)
})

test('past 20 partitions, those that are caught up are counted, unless they have a note', () => {
  const pastEnd = { ...behind(0), currentOffset: 9n }
  const group = measure('g', [behind(3), pastEnd, leaderless, ...Array(18).fill(behind(0))])
  const listPartitions = (lines: string[]) =>
    lines.flatMap((line) => /^ +(\d+) /.exec(line)?.[1] ?? [])
  expect(listPartitions(show(group))).toEqual(['0', '1', '2'])
  expect(show(group)).toContain('18 more partitions are caught up.')
  expect(show(group)).toContain('orders-1: the committed offset is past the end of the log')
  expect(listPartitions(show(group, false))).toHaveLength(21)
  expect(listPartitions(show(measure('g', Array(20).fill(behind(0)))))).toHaveLength(20)
})

test('members with one client ID stay distinct, and partitions without a member get a row', () => {
  const ids = ['app-11111111aaaa', 'app-22222222bbbb', 'idle-3']
  const rows = [
    { ...behind(2), consumerId: ids[0]! },
    { ...behind(70), consumerId: ids[1]! },
    behind(5),
  ]
  expect(show(measure('g', rows, ids)).slice(-6)).toEqual([
    'CONSUMER      HOST  PARTITIONS  LAG',
    'app-22222222  ::1            1   70',
    '(unassigned)  -              1    5',
    'app-11111111  ::1            1    2',
    'idle          ::1            0    0',
    'g has a lag of 77 records, and is 1m behind. app-22222222 has the most, 70 records.',
  ])
})

test("no member is called the slowest while another one's lag is unknown", () => {
  const rows = [
    { ...behind(9), consumerId: 'a-1' },
    { ...leaderless, consumerId: 'b-1' },
  ]
  expect(show(measure('g', rows, ['a-1', 'b-1'])).at(-1)).toBe(
    'g has a lag of at least 9 records, and is 1m behind or more.',
  )
})

test('an unknown lag sorts first, keeps its marks and notes, and never counts as caught up', () => {
  const groups = [
    measure('done', [behind(0)]),
    measure('far', [behind(9000)]),
    measure('new', [{ ...behind(70), currentOffset: null }]),
    measure('partly', [behind(5), leaderless]),
    measure('unknown', [behind(0), leaderless]),
  ]
  const scope = { groupIds: [], topics: [], includes: () => true, isTopicName: false, unlisted: [] }
  const text = formatLagOverview(groups, scope, {
    options: new Options(new Map(), []),
    machine,
    mayHide: false,
  })
  expect(text.trimEnd().split('\n')).toEqual([
    'GROUP      LAG  BEHIND  MEMBERS  TOPICS',
    'unknown      ?       ?        0  orders',
    'partly      5+     1m+        0  orders',
    'far      9,000      1m        0  orders',
    'new        ≤70     ≤1m        0  orders',
    'done         0       -        0  orders',
    'group new: orders-0: no committed offset, so the lag counts from the start of the log',
    '2 of 5 groups are behind, 1 may be behind, and 1 has an unknown lag (no leader). For partitions, run "jackdaw lag GROUP".',
  ])
})
