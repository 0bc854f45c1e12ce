/** Lag in the text format of OpenMetrics 1.0, for Prometheus. */
import { countDeleted, sumDeleted } from '../../../../inspect/lag/compute.ts'
import type { Figure } from '../../../../inspect/lag/figure.ts'
import type { LagReport } from '../../../../inspect/lag/tracker.ts'

type Sample = { readonly labels: string; readonly value: number | bigint | null }
type Metric = { name: string; help: string; unit?: string; samples: Sample[] }

/** `unlistedCount` is the number of errors in listing the groups. */
export function prometheusText(report: LagReport, unlistedCount = 0): string {
  const rows = report.groups
    .flatMap((group) => group.rows)
    .map((row) => {
      const labels = { group: row.group, topic: row.topic, partition: String(row.partition) }
      // kafka_exporter has two of these metrics, and its dashboards select by `consumergroup`.
      const exporterLabels = formatLabels({ ...labels, consumergroup: row.group })
      return { row, labels: formatLabels(labels), exporterLabels }
    })
  const groups = report.groups.filter(({ state }) => state !== 'Dead')
  const metrics: Metric[] = [
    {
      name: 'kafka_consumergroup_lag',
      help: 'The number of records of a partition that the group has not read, including deleted ones.',
      samples: rows.map(({ row, exporterLabels: labels }) => ({
        labels,
        value: row.unread === null ? null : row.unread + countDeleted(row),
      })),
    },
    {
      name: 'kafka_consumergroup_deleted_records',
      help: 'The number of records of a partition that were deleted before the group read them.',
      samples: rows.map(({ row, labels }) => ({
        labels,
        value: row.unread === null ? null : countDeleted(row),
      })),
    },
    {
      name: 'kafka_consumergroup_time_lag_seconds',
      help: 'Age of the oldest record of a partition that the group has not read.',
      unit: 'seconds',
      samples: rows.map(({ row, labels }) => ({ labels, value: inSeconds(row.timeLagMs) })),
    },
    {
      name: 'kafka_consumergroup_current_offset',
      help: 'The committed offset of the group.',
      samples: rows.map(({ row, exporterLabels: labels }) => ({
        labels,
        value: row.currentOffset,
      })),
    },
    {
      name: 'kafka_consumergroup_log_end_offset',
      help: 'The end offset of a partition.',
      samples: rows.map(({ row, labels }) => ({ labels, value: row.logEndOffset })),
    },
    {
      name: 'kafka_consumergroup_total_lag',
      help: 'Lag of all partitions of a group.',
      samples: groups.map(({ group, lag, rows }) => ({
        labels: formatLabels({ group }),
        value: getExact({ ...lag, value: lag.value + sumDeleted(rows) }),
      })),
    },
    {
      name: 'kafka_consumergroup_time_lag_max_seconds',
      help: 'The largest time lag of the partitions of a group.',
      unit: 'seconds',
      samples: groups.map(({ group, timeLagMs }) => ({
        labels: formatLabels({ group }),
        value: inSeconds(getExact(timeLagMs)),
      })),
    },
    {
      name: 'kafka_consumergroup_unmeasured_partitions',
      help: 'The number of partitions of a group whose lag is unknown.',
      samples: groups.map(({ group, error, rows }) => ({
        labels: formatLabels({ group }),
        value: error === null ? rows.filter(({ unread }) => unread === null).length : null,
      })),
    },
    {
      name: 'kafka_consumergroup_unmeasured_groups',
      help: 'The number of groups whose offsets could not be read.',
      samples: [{ labels: '', value: groups.filter(({ error }) => error !== null).length }],
    },
    {
      name: 'kafka_consumergroup_listing_errors',
      help: 'The number of errors in listing the groups. Above 0, groups may be missing.',
      samples: [{ labels: '', value: unlistedCount }],
    },
    ...deliveryMetrics(report),
  ]
  return `${metrics.map(metricText).join('')}# EOF\n`
}

const getExact = <T extends number | bigint>({ value, isLowerBound }: Figure<T>) =>
  isLowerBound ? null : value

const inSeconds = (ms: number | null) => (ms === null ? null : ms / 1000)

function metricText({ name, help, unit, samples }: Metric): string {
  const head = [
    `# TYPE ${name} gauge`,
    ...(unit === undefined ? [] : [`# UNIT ${name} ${unit}`]),
    `# HELP ${name} ${help}`,
  ]
  // Unknown values are left out, because a gauge cannot express them.
  const lines = samples.flatMap(({ labels, value }) =>
    value === null ? [] : [`${name}${labels} ${value}`],
  )
  return `${[...head, ...lines].join('\n')}\n`
}

function formatLabels(labels: Record<string, string>): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escaped(value)}"`)
  return `{${pairs.join(',')}}`
}

const escaped = (text: string) =>
  text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')

/** The delivery metrics of share groups. Empty unless a broker reports them. */
function deliveryMetrics({ groups }: LagReport): Metric[] {
  const told = groups.filter(({ deliveries }) => deliveries?.isKnown)
  if (told.length === 0) return []
  const samplesOf = (count: 'acquiredCount' | 'givenUpCount') =>
    told.map(({ group, deliveries }) => ({
      labels: formatLabels({ group }),
      value: deliveries![count],
    }))
  return [
    {
      name: 'kafka_sharegroup_acquired_records',
      help: 'The number of records that members of a share group have and did not acknowledge yet.',
      samples: samplesOf('acquiredCount'),
    },
    {
      name: 'kafka_sharegroup_given_up_records',
      help: 'The number of records that are listed as given up by a share group.',
      samples: samplesOf('givenUpCount'),
    },
  ]
}
