import type { HistoryEvent } from '../../client/admin/history.ts'

const movedLinesMax = 20

/**
 * Describes the partitions that moved. Partitions of one topic that moved between the same two
 * members share a line.
 */
export function movedLines(
  { moved, movedCount }: Pick<HistoryEvent, 'moved' | 'movedCount'>,
  nameOf: (memberId: string) => string = (memberId) => memberId,
): string[] {
  const member = (memberId: string | null) => (memberId === null ? 'nobody' : nameOf(memberId))
  const ways = new Map<string, { topic: string; way: string; partitions: number[] }>()
  for (const { topic, partition, from, to } of moved) {
    const way = `from ${member(from)} to ${member(to)}`
    const known = ways.get(`${topic} ${way}`) ?? { topic, way, partitions: [] }
    known.partitions.push(partition)
    ways.set(`${topic} ${way}`, known)
  }
  const shown = [...ways.values()].slice(0, movedLinesMax)
  const lines = shown.map(({ topic, way, partitions }) => `${topic} ${partitions.join(',')} ${way}`)
  const listed = shown.reduce((sum, { partitions }) => sum + partitions.length, 0)
  return listed < movedCount ? [...lines, `and ${movedCount - listed} more`] : lines
}
