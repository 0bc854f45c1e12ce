/** A reset at a terminal: the current offsets, the new ones, and what that means in records. */
import { compareNames } from '../../../base/compare-names.ts'
import { plural } from '../../../base/format.ts'
import { groupBy } from '../../../base/group-by.ts'
import { groupOffsets } from '../../../client/admin/group-offsets.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { distinctPartitions } from '../../../client/partition-map.ts'
import { comparePartitions, keyOf } from '../../../client/topic-partition.ts'
import { within } from '../../../client/within.ts'
import { readOffsets } from '../../../inspect/lag/offsets.ts'
import {
  describeEffect,
  describeTotalEffect,
  type FindGaps,
  measureReset,
  type ResetEffect,
  readLogGaps,
} from '../../../operations/groups/reset-effect.ts'
import {
  measureShareReset,
  readShareStates,
  type UnfinishedRecords,
} from '../../../operations/groups/share-reset.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import { type Sheet, sheetOf, toned } from '../../output/sheet.ts'
import { formatNotes, formatTable } from '../../output/table.ts'
import type { Run } from '../requests.ts'
import type { GroupTarget } from './scenarios.ts'

/** The figures never decide whether a reset runs, and mustn't hold it up for long. */
const timeoutMs = 2000
/** With more partitions, those that stay are only counted. */
const listedPartitionsMax = 20

/** Undefined stands for a figure that was late or denied, and null for no commit. */
export type PreviewRow = GroupTarget & {
  readonly current: bigint | null | undefined
  readonly effect: ResetEffect | undefined
}

type Position = bigint | null | UnfinishedRecords

interface Findings {
  /** By group, and then by partition. */
  readonly positions: Map<string, (key: string) => Position | undefined>
  starts?: ReadonlyMap<string, bigint>
  ends?: ReadonlyMap<string, bigint>
  findGaps?: FindGaps
}

/** Call this before the offsets are committed. */
export async function measurePlan(
  cluster: Cluster,
  plan: readonly GroupTarget[],
  { isShared = false } = {},
): Promise<PreviewRow[]> {
  if (plan.length === 0) return []
  const partitions = distinctPartitions([plan])
  const source = { cluster, acceptGap: () => true }
  const findings: Findings = { positions: new Map() }
  const requests = [
    (isShared ? readSharePositions : readCommits)(cluster, plan, findings),
    readOffsets(source, partitions, 'earliest').then((starts) =>
      Object.assign(findings, { starts }),
    ),
    readOffsets(source, partitions, 'latest').then((ends) => Object.assign(findings, { ends })),
    readLogGaps(cluster, partitions).then((findGaps) => Object.assign(findings, { findGaps })),
  ]
  const all = Promise.all(requests.map((request) => request.catch(ignoreKafkaError)))
  await within(cluster.settings.host.clock, timeoutMs, all)
  return plan.map((target) => measureTarget(target, findings))
}

async function readCommits(
  cluster: Cluster,
  plan: readonly GroupTarget[],
  { positions }: Findings,
): Promise<void> {
  for (const [group, found] of await groupOffsets(
    cluster,
    groupBy(plan, ({ group }) => group),
  )) {
    if (!found.ok) continue
    const results = new Map(found.value.map((at) => [keyOf(at), at.result]))
    positions.set(group, (key) => {
      const result = results.get(key)
      if (!result?.ok) return undefined
      return result.value.offset < 0n ? null : result.value.offset
    })
  }
}

async function readSharePositions(
  cluster: Cluster,
  plan: readonly GroupTarget[],
  { positions }: Findings,
): Promise<void> {
  for (const group of new Set(plan.map((target) => target.group))) {
    const states = await readShareStates(cluster, group)
    positions.set(group, (key) => states.get(key) ?? null)
  }
}

function measureTarget(
  target: GroupTarget,
  { positions, starts, ends, findGaps }: Findings,
): PreviewRow {
  const key = keyOf(target)
  const position = positions.get(target.group)?.(key)
  const isShared = typeof position === 'object' && position !== null
  const current = isShared ? position.start : position
  const [start, end] = [starts?.get(key), ends?.get(key)]
  if (position === undefined || start === undefined || end === undefined)
    return { ...target, current, effect: undefined }
  const log = { start, end, isDense: false, ...findGaps?.(target) }
  const effect = isShared
    ? measureShareReset(position, target.offset, log)
    : measureReset(position, target.offset, log)
  return { ...target, current, effect }
}

export function formatPreview(
  rows: readonly PreviewRow[],
  { options, machine }: Pick<Run, 'options' | 'machine'>,
): string {
  if (rows.length === 0) return ''
  const isDone = options.has('execute')
  const groups = [...groupBy(rows, ({ group }) => group)].sort(([a], [b]) => compareNames(a, b))
  const isOne = groups.length === 1
  const tables = groups.map(([group, own]) => {
    const title = { name: group, details: `${isDone ? 'will' : 'would'} ${describeTotal(own)}` }
    return formatTable({ ...toSheet(own), ...(!isOne && { title }) }, machine)
  })
  const subject = isOne ? groups[0]![0] : plural(groups.length, 'group')
  const next = options.has('dry-run') ? 'Replace --dry-run with --execute' : 'Add --execute'
  const verdict = isDone
    ? `Reset ${subject}: ${isOne ? 'it' : 'they'} will ${describeTotal(rows)}.`
    : `${subject} would ${describeTotal(rows)}. ${next} to apply this.`
  return tables.join('\n') + formatNotes([verdict], machine)
}

function describeTotal(rows: readonly PreviewRow[]): string {
  const known = rows.flatMap(({ effect }) => effect ?? [])
  if (known.length === rows.length) return describeTotalEffect(known)
  const unknown = `move by an unknown number of records in ${plural(rows.length - known.length, 'partition')}`
  return known.some(({ isMoved }) => isMoved)
    ? `${unknown}, and elsewhere ${describeTotalEffect(known)}`
    : unknown
}

function toSheet(all: readonly PreviewRow[]): Sheet {
  const stays = ({ effect }: PreviewRow) => effect?.isMoved === false
  const rows = all
    .filter((row) => all.length <= listedPartitionsMax || !stays(row))
    .sort(comparePartitions)
  const folded = all.length - rows.length
  const formatChange = (row: PreviewRow) => {
    if (row.effect === undefined) return '?'
    return toned(
      describeEffect(row.effect),
      stays(row) ? 'dim' : row.effect.skipped > 0n ? 'warning' : 'plain',
    )
  }
  const rest = `${plural(folded, rows.length === 0 ? 'partition' : 'more partition')} ${folded === 1 ? 'stays' : 'stay'}.`
  return sheetOf(
    rows,
    [
      ['TOPIC', 'heading', ({ topic }) => topic],
      ['PARTITION', 'right', ({ partition }) => partition],
      ['CURRENT', 'right', ({ current }) => (current === undefined ? '?' : current)],
      ['NEW', 'right', ({ offset }) => offset],
      ['CHANGE', 'prose', formatChange],
    ],
    { notes: folded > 0 ? [toned(rest, 'dim')] : [] },
  )
}
