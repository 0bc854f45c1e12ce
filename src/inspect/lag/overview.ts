/** The members and the lag of many groups, as extras for a list that must not wait for them. */
import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { readsTopics } from '../../client/admin/list-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Result } from '../../client/result.ts'
import { within } from '../../client/within.ts'
import { isErrorIn, KafkaError } from '../../protocol/errors.ts'
import { isUpperBound } from './compute.ts'
import { findDenseTopics } from './dense-topics.ts'
import { type Figure, sumFigure } from './figure.ts'
import { type LagRow, LagSampler, type SampledGroup } from './sampler.ts'

export interface GroupOverview {
  /** Null if it was late or denied. */
  readonly description: GroupDescription | null
  /** Null if the group has no partitions. An unknown lag is a lower bound of 0. */
  readonly lag: Figure<bigint> | null
}

interface Findings {
  described?: Map<string, Result<GroupDescription>>
  sampled?: readonly SampledGroup[]
  dense?: ReadonlySet<string>
}

const unknown: Figure<bigint> = { value: 0n, isLowerBound: true }

/** Returns what the brokers have answered within the time. It stops at the first denial. */
export async function readOverview(
  cluster: Cluster,
  groupIds: readonly string[],
  timeoutMs: number,
): Promise<Map<string, GroupOverview>> {
  const findings: Findings = {}
  const reading = read(cluster, groupIds, findings).catch((error) => {
    if (!(error instanceof KafkaError)) throw error
  })
  await within(cluster.settings.host.clock, timeoutMs, reading)
  const { described, dense = new Set<string>() } = findings
  const sampled = new Map(findings.sampled?.map((group) => [group.group, group]))
  return new Map(
    groupIds.map((id) => {
      const found = described?.get(id)
      const description = found?.ok ? found.value : null
      const hasOffsets = description === null || readsTopics(description)
      return [id, { description, lag: hasOffsets ? sumLag(sampled.get(id), dense) : null }]
    }),
  )
}

async function read(cluster: Cluster, ids: readonly string[], findings: Findings): Promise<void> {
  const described = await describeAnyGroups(cluster, ids, { allowsAnyProtocol: true })
  findings.described = described
  const results = [...described.values()]
  if (results.some((result) => !result.ok && isDenial(result.error))) return
  const readers = results.flatMap((result) =>
    result.ok && readsTopics(result.value) ? result.value.groupId : [],
  )
  const describe = async () => described
  const sampler = new LagSampler({ cluster }, { describe, readsOnlyOffsets: true })
  const { groups } = await sampler.sample(readers)
  findings.sampled = groups
  const rows = groups.flatMap((group) => group.rows)
  if ([...groups, ...rows].some(({ error }) => error !== null && isDenial(error))) return
  const lagging = new Set(rows.flatMap(({ topic, unread }) => (unread ? topic : [])))
  findings.dense = await findDenseTopics(cluster, [...lagging])
}

const isDenial = ({ error }: KafkaError): boolean => isErrorIn(error, 'denied')

/** Only in a dense topic is a count of offsets sure to be what `jackdaw lag` measures. */
function sumLag(
  group: SampledGroup | undefined,
  dense: ReadonlySet<string>,
): Figure<bigint> | null {
  if (group === undefined || group.error !== null) return unknown
  const { rows } = group
  if (rows.length === 0) return null
  const mayBeLess = (row: LagRow) =>
    isUpperBound(row) || (Boolean(row.unread) && !row.position && !dense.has(row.topic))
  const all = sumFigure(rows.map(({ unread }) => unread))
  if (!all.isLowerBound) return { ...all, isUpperBound: rows.some(mayBeLess) }
  return sumFigure(rows.map((row) => (mayBeLess(row) ? null : row.unread)))
}
