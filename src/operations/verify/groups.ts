/** Checks that each group has the same next record on both sides. */
import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { lastWhere } from '../../base/last-where.ts'
import { groupOffsets } from '../../client/admin/group-offsets.ts'
import { listGroups } from '../../client/admin/list-groups.ts'
import { shareGroupOffsets } from '../../client/admin/share-groups.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import type { Side, Sides } from '../copy/sides.ts'
import type { Findings, TopicPair } from './findings.ts'
import type { Alignment } from './records.ts'

type Position = TopicPartition & {
  readonly group: string
  readonly isShare: boolean
  /** `end`: a share group has finished all records, whatever its stored start offset is. */
  readonly offset: bigint | 'end'
  readonly metadata: string
  /** The number of records that a share group hasn't finished. */
  readonly lag?: bigint | null
}

/** By partition. */
export type Positions = Readonly<Record<keyof Sides, Map<string, Position[]>>>

export async function readPositions(
  sides: Sides,
  topics: readonly TopicPair[],
  findings: Findings,
): Promise<Positions> {
  const names = new Set(topics.map(({ topic }) => topic))
  const all = await listPositions(sides.source, () => true, findings)
  const source = all.filter(({ topic }) => names.has(topic))
  const groups = new Set(source.map(({ group }) => group))
  const target =
    groups.size === 0 ? [] : await listPositions(sides.target, (id) => groups.has(id), findings)
  return { source: groupBy(source, keyOf), target: groupBy(target, keyOf) }
}

export const listGroupIds = ({ source }: Positions): string[] => [
  ...new Set([...source.values()].flat().map(({ group }) => group)),
]

async function listPositions(
  { cluster, name }: Side,
  isWanted: (group: string) => boolean,
  findings: Findings,
): Promise<Position[]> {
  const fail = (what: string, { message }: { message: string }) =>
    findings.differences.add(`${what} in ${name} can't be read: ${message}`)
  const { groups, errors } = await listGroups(cluster)
  for (const error of errors) fail('the groups', error)
  const listIds = (isShare: boolean) =>
    groups
      .filter(
        ({ groupId, type }) => isWanted(groupId) && (type?.toLowerCase() === 'share') === isShare,
      )
      .map(({ groupId }) => groupId)
  const positions: Position[] = []
  const everything = new Map(listIds(false).map((group) => [group, null]))
  for (const [group, offsets] of await groupOffsets(cluster, everything)) {
    if (!offsets.ok) fail(`the offsets of group ${group}`, offsets.error)
    for (const { topic, partition, result } of offsets.ok ? offsets.value : []) {
      if (!result.ok) fail(`the offsets of group ${group}`, result.error)
      else if (result.value.offset >= 0n) {
        const { offset, metadata } = result.value
        positions.push({ topic, partition, group, isShare: false, offset, metadata })
      }
    }
  }
  for (const [group, offsets] of await shareGroupOffsets(cluster, listIds(true), {
    needsAll: true,
  })) {
    if (!offsets.ok) fail(`the offsets of group ${group}`, offsets.error)
    for (const { topic, partition, startOffset, lag } of offsets.ok ? offsets.value : []) {
      if (startOffset === null || startOffset < 0n) continue
      const offset = lag === 0n ? 'end' : startOffset
      positions.push({ topic, partition, group, isShare: true, offset, metadata: '', lag })
    }
  }
  return positions
}

export function comparePositions(
  positions: Positions,
  { sides, topic, name, partition }: TopicPair & { sides: Sides; partition: number },
  alignment: Alignment,
  findings: Findings,
): void {
  const there = positions.target.get(keyOf({ topic: name, partition })) ?? []
  const copies = new Map(there.map((position) => [position.group, position]))
  for (const original of positions.source.get(keyOf({ topic, partition })) ?? []) {
    const problem = describeProblem(original, copies.get(original.group), alignment)
    if (problem === null) continue
    const subject = `${topic}-${partition}: in ${sides.target.name}, group ${original.group}`
    if (typeof problem === 'string') findings.differences.add(`${subject} ${problem}`)
    else findings.notes.add(`${subject} ${problem.note}`)
  }
}

function describeProblem(
  original: Position,
  copy: Position | undefined,
  alignment: Alignment,
): string | { note: string } | null {
  if (copy === undefined) return 'has no offset'
  if (copy.isShare !== original.isShare) return `is ${copy.isShare ? '' : 'not '}a share group`
  const resolve = ({ offset }: Position, side: keyof Sides) =>
    offset === 'end' ? alignment.highWatermarks[side] : offset
  const offset = resolve(copy, 'target')
  if (offset > alignment.highWatermarks.target)
    return `has offset ${offset}, beyond the end of the log`
  const ahead =
    countBefore(alignment.target, offset) -
    countBefore(alignment.source, resolve(original, 'source'))
  if (ahead > 0 && original.offset !== 'end' && typeof original.lag === 'bigint') {
    const finished = alignment.highWatermarks.source - original.offset - original.lag
    if (ahead <= finished) {
      // An idle share group's start offset trails its acknowledgements, and no copy can fix that.
      const note =
        `is ${plural(ahead, 'record')} past its start offset in the source, where it has ` +
        "acknowledged at least as many; the source doesn't tell which ones"
      return { note }
    }
  }
  if (ahead > 0) return `is past ${plural(ahead, 'record')} that it hasn't consumed in the source`
  if (ahead < 0) return `would consume ${plural(-ahead, 'record')} again`
  return copy.metadata === original.metadata ? null : 'has different offset metadata'
}

const countBefore = (offsets: Float64Array, limit: bigint): number =>
  lastWhere(offsets.length, (index) => offsets[index]! < limit) + 1
