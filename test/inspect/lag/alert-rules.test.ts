/** Runs the alert rules of the guide to consumer groups through `promtool test rules`. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { projectRoot } from '../../support/project.ts'

/** A value for each minute, in promtool's notation. Without `offset`, there is no commit. */
type Partition = { lag: string; offset?: string; age?: string }

const healthy = { lag: '600x40', offset: '0+600x40' }
const idle = { lag: '0x40', offset: '50x40' }

// biome-ignore format: one case per line
const cases: [string, Record<string, Partition[]>, string[]][] = [
  ['healthy groups, whose lags add up to over 1000', { billing: [healthy], audit: [healthy] }, []],
  ['a dead group with many records', { billing: [{ ...idle, lag: '0+100x40' }], audit: [healthy] }, ['ConsumerBehind']],
  ['a dead group with one old record', { billing: [{ ...idle, lag: '1x40', age: '0+60x40' }], audit: [healthy] }, ['ConsumerBehind']],
  ['a dead group whose records are in a partition without a commit', { billing: [idle, { lag: '0+5x40' }] }, ['PartitionNotConsumed']],
  ['a group that never commits', { billing: [healthy], audit: [{ lag: '0+100x40', age: '0+60x40' }] }, []],
  ['a group that started at the end', { billing: [idle, { lag: '5000x40', age: '9000+60x40' }] }, []],
  ['a first commit within five minutes', { billing: [idle, { lag: '0x26 1 2 3 0x10', offset: '_x30 3x10' }] }, []],
  ['a group without offsets', { audit: [healthy] }, ['ConsumerMissing']],
]

/** Prometheus renames a metric's label if the scraped target has one of the same name. */
function listSeries(groups: Record<string, Partition[]>, hasGroupLabel: boolean) {
  return Object.entries(groups).flatMap(([group, partitions]) =>
    partitions.flatMap(({ lag, offset, age = '1x40' }, partition) => {
      const name = hasGroupLabel ? 'group="production",exported_group' : 'group'
      const labels = `${name}="${group}",topic="orders",partition="${partition}"`
      return [
        [`lag{${labels},consumergroup="${group}"}`, lag],
        [`current_offset{${labels},consumergroup="${group}"}`, offset],
        [`time_lag_seconds{${labels}}`, age],
      ].flatMap(([name, values]) =>
        values ? { series: `kafka_consumergroup_${name}`, values } : [],
      )
    }),
  )
}

test("the guide's alerts fire for dead groups only, whatever the target's labels", ({ skip }) => {
  const directory = mkdtempSync(join(tmpdir(), 'alert-rules-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const guide = readFileSync(join(projectRoot, 'docs/guides/consumer-groups.md'), 'utf8')
  writeFileSync(join(directory, 'rules.yaml'), /```yaml\n(groups:\n.*?)```/s.exec(guide)![1]!)
  const tests = [false, true].flatMap((hasGroupLabel) =>
    cases.map(([name, groups, alerts]) => ({
      name: `${name}${hasGroupLabel ? ', with a group label' : ''}`,
      interval: '1m',
      input_series: listSeries(groups, hasGroupLabel),
      promql_expr_test: [
        {
          expr: 'count by (alertname) (max_over_time(ALERTS{alertstate="firing"}[40m]))',
          eval_time: '40m',
          exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
        },
      ],
    })),
  )
  writeFileSync(
    join(directory, 'tests.yaml'),
    JSON.stringify({ rule_files: ['rules.yaml'], tests }),
  )
  const result = spawnSync('promtool', ['test', 'rules', 'tests.yaml'], { cwd: directory })
  if (result.error !== undefined) skip('no promtool on the PATH')
  expect(result.status, `${result.stdout}${result.stderr}`).toBe(0)
})
