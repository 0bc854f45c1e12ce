import { stripVTControlCharacters } from 'node:util'
import { expect, test } from 'vitest'
import { durationText } from '../../../../src/base/duration.ts'
import { groupBy } from '../../../../src/base/group-by.ts'
import { durationMs } from '../../../../src/cli/time/duration.ts'
import { lagJson } from '../../../../src/cli/tools/consumer-groups/lag/json.ts'
import { prometheusText } from '../../../../src/cli/tools/consumer-groups/lag/prometheus.ts'
import { lagText, lagTextWithin } from '../../../../src/cli/tools/consumer-groups/lag/text.ts'
import { computeLag } from '../../../../src/inspect/lag/compute.ts'
import { listExcesses } from '../../../../src/inspect/lag/limits.ts'
import { isEndangered } from '../../../../src/inspect/lag/retention.ts'
import type { LagRow } from '../../../../src/inspect/lag/sampler.ts'
import { type LagReport, LagTracker } from '../../../../src/inspect/lag/tracker.ts'
import { KafkaError } from '../../../../src/protocol/errors.ts'
import { buildGroup, buildRow as row } from '../../../inspect/lag/samples.ts'
import { scriptedMachine } from '../../machine.ts'
import { openMetricsFaults } from './open-metrics.ts'

/** The report after these samples, which are a second apart. */
function report(...samples: LagRow[][]): LagReport {
  const tracker = new LagTracker()
  const reports = samples.map((rows, second) => {
    const groups = [...groupBy(rows, ({ group }) => group).values()].map((own) => buildGroup(own))
    return tracker.add({ at: second * 1000, groups })
  })
  return reports.at(-1)!
}

const leaderless = {
  ...{ logEndOffset: null, logStartOffset: null, timeLagMs: null },
  error: new KafkaError('LEADER_NOT_AVAILABLE', 'no leader'),
}

test.each([
  ['what lies between', { currentOffset: 3n, logStartOffset: 0n, logEndOffset: 10n }, 7n],
  [
    'deleted records are not to be read any more',
    { currentOffset: 3n, logStartOffset: 5n, logEndOffset: 10n },
    5n,
  ],
  [
    'without a commit all that is there',
    { currentOffset: null, logStartOffset: 5n, logEndOffset: 10n },
    5n,
  ],
  [
    'a commit beyond the end is no credit',
    { currentOffset: 12n, logStartOffset: 0n, logEndOffset: 10n },
    0n,
  ],
  [
    'unknown without a leader',
    { currentOffset: 3n, logStartOffset: null, logEndOffset: null },
    null,
  ],
] as const)('unread: %s', (_, ends, unread) => {
  expect(computeLag(ends)).toBe(unread)
})

test('rates appear with the second sample, before there is a trend', () => {
  const first = [row({ currentOffset: 0n, logEndOffset: 100n })]
  const unrated = { produced: null, consumed: null, trend: null, drainedInMs: null }
  expect(report(first).groups).toMatchObject([unrated])
  expect(report(first, [row({ currentOffset: 50n, logEndOffset: 120n })]).groups).toMatchObject([
    { ...unrated, produced: 20, consumed: 50 },
  ])
})

test('a reset gives a rate of 0', () => {
  const samples = [50n, 10n].map((currentOffset) => [row({ currentOffset, logEndOffset: 50n })])
  expect(report(...samples).groups).toMatchObject([{ consumed: 0, produced: 0 }])
})

test('a warning appears if retention by time is faster than the group, after half of the retention time', () => {
  const danger = (given: Partial<LagRow>, consumed: number) => {
    const at = { logEndOffset: 1000n, retentionMs: 60_000, currentOffset: BigInt(consumed) }
    return isEndangered(row({ ...at, ...given }), { produced: 0, consumed, trend: 'draining' })
  }
  // 990 records at 10 a second take 99 s.
  expect(danger({ timeLagMs: 40_000 }, 10)).toBe(true)
  expect(danger({ timeLagMs: 20_000 }, 10)).toBe(false)
  // 900 records at 100 a second take 9 s.
  expect(danger({ timeLagMs: 40_000 }, 100)).toBe(false)
  expect(danger({ timeLagMs: 59_000 }, 100)).toBe(true)
  expect(danger({ timeLagMs: 59_000, retentionMs: null }, 100)).toBe(false)
  // Retention has already deleted unread records.
  expect(danger({ logStartOffset: 500n, timeLagMs: 1 }, 10)).toBe(true)
})

test('a warning appears if retention by size is faster than the group', () => {
  // 1000 records of 10 bytes each, of which 900 are unread. The producer writes 100 a second.
  const danger = (given: Partial<LagRow>, consumed: bigint, written = 100n) => {
    const at = { sizeBytes: 10_000, retentionBytes: 12_000, logStartOffset: 0n, ...given }
    const ends = { currentOffset: 100n, logEndOffset: 1000n }
    const rates = { produced: Number(written), consumed: Number(consumed), trend: 'steady' }
    return isEndangered(row({ ...at, ...ends, ...given }), rates)
  }
  // Retention starts after 3000 more bytes, at 1000 a second. The group needs 9 s for 900 records
  // at 100 a second, and 2.25 s at 400 a second.
  expect(danger({}, 100n)).toBe(true)
  expect(danger({}, 400n)).toBe(false)
  // A partition that does not grow loses no records.
  expect(danger({}, 1n, 0n)).toBe(false)
  // The partition has reached less than half of retention.bytes.
  expect(danger({ retentionBytes: 20_000 }, 1n)).toBe(false)
  expect(danger({ retentionBytes: null }, 1n)).toBe(false)
  expect(danger({ sizeBytes: null }, 1n)).toBe(false)
})

test('limits report each group that exceeds them, and unknown values exceed them', () => {
  const { groups } = report([
    row({ group: 'a', logEndOffset: 5n, timeLagMs: 10 }),
    row({ group: 'a', partition: 1, logEndOffset: 6n, timeLagMs: 30 }),
    row({ group: 'b', ...leaderless }),
    row({ group: 'c', logEndOffset: 1n, timeLagMs: null }),
    row({ group: 'c', partition: 1, logEndOffset: 1n, timeLagMs: 1 }),
  ])
  expect(groups.flatMap((group) => listExcesses(group, { lag: 11n }))).toEqual([
    'group b: 1 partition has no leader',
  ])
  expect(groups.flatMap((group) => listExcesses(group, { lag: 10n, timeLagMs: 29 }))).toEqual([
    'group a has a lag of 11',
    'group a is 30 ms behind',
    'group b: 1 partition has no leader',
    'group c: the age of its oldest unconsumed record is unknown',
  ])
  expect(listExcesses({ ...groups[0]!, state: 'Dead' }, {})).toEqual(['there is no group a'])
})

test.each([
  [81n, 'g  lag at least 81, 2m 10s behind or more, 2 partitions, Stable'],
  [0n, 'g  lag unknown, 2 partitions, Stable'],
])('a lag of %i beside an unknown one is no exact total', (logEndOffset, summary) => {
  const known = row({ logEndOffset, timeLagMs: logEndOffset === 0n ? 0 : 130_000 })
  const { groups } = report([known, row({ partition: 1, ...leaderless })])
  expect(lagText(groups, { top: 3, machine: scriptedMachine() }).split('\n')[0]).toBe(summary)
})

test('the JSON report has every field that docs/reference/json-output.md names', () => {
  const { groups, ...rest } = lagJson(
    report([row({ currentOffset: 1n, logEndOffset: 5n, timeLagMs: 1500 })]),
  )
  expect(rest).toEqual({ version: 1, at: '1970-01-01T00:00:00.000Z' })
  expect(groups).toEqual([
    {
      group: 'g',
      type: 'classic',
      state: 'Stable',
      lag: 4n,
      timeLagMs: 1500,
      isLagLowerBound: false,
      isTimeLagLowerBound: false,
      trend: null,
      drainedInMs: null,
      partitions: [
        {
          topic: 't',
          partition: 0,
          currentOffset: 1n,
          logStartOffset: 0n,
          lastStableOffset: 5n,
          logEndOffset: 5n,
          lag: 4n,
          timeLagMs: 1500,
          retentionMs: null,
          retentionBytes: null,
          sizeBytes: null,
          producedPerSecond: null,
          consumedPerSecond: null,
          trend: null,
          drainedInMs: null,
          isEndangered: false,
          consumerId: null,
          host: null,
          clientId: null,
          note: null,
        },
      ],
    },
  ])
})

test('--output prometheus is valid OpenMetrics with any group name', () => {
  const text = prometheusText(
    report([
      row({ group: 'say "hi"\\\n', logEndOffset: 5n, timeLagMs: 2500 }),
      row({ group: 'plain', topic: 'u', ...leaderless }),
    ]),
  )
  expect(openMetricsFaults(text)).toEqual([])
  expect(text).toContain(
    'kafka_consumergroup_lag{group="say \\"hi\\"\\\\\\n",topic="t",partition="0",consumergroup="say \\"hi\\"\\\\\\n"} 5\n',
  )
  expect(text).toContain(
    'kafka_consumergroup_time_lag_max_seconds{group="say \\"hi\\"\\\\\\n"} 2.5\n',
  )
  expect(text).not.toContain('kafka_consumergroup_lag{group="plain"')
  expect(prometheusText({ at: 0, groups: [] })).toMatch(/# EOF\n$/)
})

test('the validator of the test above detects errors', () => {
  expect(openMetricsFaults('# TYPE a gauge\na{b="c"} 1\n')).not.toEqual([])
  expect(openMetricsFaults('a 1\n# EOF\n')).not.toEqual([])
  expect(openMetricsFaults('# TYPE a gauge\na{b="c} 1\n# EOF\n')).not.toEqual([])
  expect(openMetricsFaults('# TYPE a gauge\n# UNIT a seconds\na 1\n# EOF\n')).not.toEqual([])
  expect(openMetricsFaults('# TYPE a gauge\na 1\na 1\n# EOF\n')).not.toEqual([])
  expect(
    openMetricsFaults('# TYPE a gauge\na 1\n# TYPE b gauge\nb 1\na{x="y"} 1\n# EOF\n'),
  ).not.toEqual([])
})

test('of 10,000 partitions, those with the most lag are shown and the others are counted', () => {
  const rows = Array.from({ length: 10_000 }, (_, partition) =>
    row({ partition, logEndOffset: BigInt(partition), timeLagMs: partition }),
  )
  const { groups } = report(rows, rows)
  const text = lagText(groups, { top: 3, machine: scriptedMachine() })
  expect(text.split('\n').map((line) => line.trimEnd())).toEqual([
    'g  lag 49995000, 10s behind, written 0/s, read 0/s, 10000 partitions, Stable',
    'GROUP  TOPIC  PARTITION   LAG  BEHIND  WRITTEN  READ  TREND  DRAINED IN',
    'g      t           9999  9999     10s      0/s   0/s  -               -',
    'g      t           9998  9998     10s      0/s   0/s  -               -',
    'g      t           9997  9997     10s      0/s   0/s  -               -',
    'and 9,997 more partitions with equal or lower lag',
    '',
  ])
})

function drawHead(columns: number): string {
  const rows = [row({ group: 'billing', topic: 'shop.orders', logEndOffset: 1000n, timeLagMs: 5 })]
  const { groups } = report(rows, rows)
  const machine = scriptedMachine({ terminal: true, columns, env: { NO_COLOR: '1' } })
  const lines = lagText(groups, { top: 3, machine }).split('\n')
  return lines
    .slice(0, 3)
    .map((line) => line.trimEnd())
    .join('\n')
}

test('at a terminal of 80 columns, no column of the lag repeats the group', () => {
  expect(drawHead(80)).toMatchInlineSnapshot(`
    "billing  lag 1,000, 5ms behind, written 0/s, read 0/s, 1 partition, Stable
    shop.orders
    PARTITION    LAG  BEHIND  WRITTEN  READ  TREND  DRAINED IN"
  `)
})

test('at a terminal of 50 columns, those that the first line sums up are left out', () => {
  expect(drawHead(50)).toMatchInlineSnapshot(`
    "billing  lag 1,000, 5ms behind, read 0/s, Stable
    shop.orders
    PARTITION    LAG  BEHIND  READ  TREND  DRAINED IN"
  `)
})

test.each([
  { linesMax: 11, top: 20, tableLines: 8, why: 'as many as fit' },
  { linesMax: 40, top: 3, tableLines: 3, why: 'as many as --top allows' },
  { linesMax: 3, top: 20, tableLines: 1, why: 'at least one' },
])('10,000 partitions on a terminal of $linesMax lines: $why', ({ linesMax, top, tableLines }) => {
  const rows = Array.from({ length: 10_000 }, (_, partition) =>
    row({ partition, logEndOffset: BigInt(partition), timeLagMs: partition }),
  )
  const machine = scriptedMachine({ terminal: true, columns: 100 })
  const text = lagTextWithin(linesMax, report(rows).groups, { top, machine })
  const lines = stripVTControlCharacters(text).split('\n')
  expect(lines.pop()).toBe('')
  expect(lines.length).toBeLessThanOrEqual(linesMax)
  expect(lines[0]).toContain('g  lag 49,995,000')
  const shown = lines.filter((line) => /\b99\d\d .*\b9,9\d\d\b/.test(line.replaceAll('│', ' ')))
  expect(shown).toHaveLength(tableLines)
  if (tableLines > 1)
    expect(lines.at(-1)).toBe(`and 9,${1000 - tableLines} more partitions with equal or lower lag`)
})

test('of many groups, those with the most lag are shown and the others are counted', () => {
  const groups = ['a', 'b', 'c', 'd']
  const rows = groups.map((group, index) => row({ group, logEndOffset: BigInt(index) }))
  const text = lagText(report(rows).groups, { top: 2, machine: scriptedMachine() })
  expect(text).toMatch(
    /^d {2}lag 3.*\nc {2}lag 2.*\nand 2 more groups with equal or lower lag; up to 6 records unread in all 4\n/,
  )
})

test('the report counts records behind an open transaction, and partitions that lose unread records', () => {
  const rows = [
    row({ currentOffset: 2n, logStartOffset: 4n, lastStableOffset: 6n, logEndOffset: 9n }),
  ]
  const { groups } = report(rows)
  const text = lagText(groups, { top: 3, machine: scriptedMachine() })
  expect(text).toContain('up to 3 records are waiting for an open transaction\n')
  expect(text).toContain('group g: t-0: records were deleted before they were consumed\n')
  expect(text).not.toContain('retention will delete')
  const screen = lagText(groups, { top: 3, machine: scriptedMachine({ terminal: true }) })
  expect(screen).not.toContain('retention will delete')
})

test.each([
  ['500ms', 500],
  ['1.5s', 1500],
  ['5m', 300_000],
  ['2h', 7_200_000],
  ['7d', 604_800_000],
] as const)('%s is a duration', (text, ms) => {
  expect(durationMs(text, 'interval')).toBe(ms)
})

test('durations are formatted with at most two units', () => {
  expect(() => durationMs('soon', 'interval')).toThrow('--interval must be a duration such as')
  expect([0, 999, 1000, 61_000, 3_600_000, 90_061_000].map(durationText)).toEqual([
    ...['0ms', '999ms', '1s', '1m 1s', '1h', '1d 1h'],
  ])
})
