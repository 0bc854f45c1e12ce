/** Decides whether a copy can go on although a cluster or a registry has refused its schemas. */
import { readRange } from '../../client/read-committed.ts'
import type { CurrentRecord } from '../../protocol/batch/cursor.ts'
import type { Side } from './sides.ts'
import type { TopicPlan } from './topics.ts'

/** Without a source registry, this many offsets of each range are checked in advance. */
export const sampledOffsets = 1000n
/** A zero byte, and an ID of four. */
const idBytes = 5

/** Whether one of the first records seems to have a schema ID that `--keep-ids` doesn't cover. */
export async function seemsToUseSchemas(
  source: Side,
  topics: readonly TopicPlan[],
  keepIds: readonly string[],
): Promise<boolean> {
  for (const topic of topics) if (await hasIds(source, topic, keepIds)) return true
  return false
}

async function hasIds(
  { cluster }: Side,
  { origin, records }: TopicPlan,
  keepIds: readonly string[],
): Promise<boolean> {
  const [keepsKey, keepsValue] = ['key', 'value'].map((part) =>
    keepIds.includes(`${origin.name}-${part}`),
  )
  const hasId = ({ bytes, keyStart, keyEnd, valueStart, valueEnd }: CurrentRecord) =>
    (!keepsKey && keyEnd - keyStart >= idBytes && bytes[keyStart] === 0) ||
    (!keepsValue && valueEnd - valueStart >= idBytes && bytes[valueStart] === 0)
  let isFound = false
  for (const range of records.ranges) {
    const end = range.end - range.start > sampledOffsets ? range.start + sampledOffsets : range.end
    await readRange(cluster, { ...range, end }, ({ cursor }) => {
      isFound ||= hasId(cursor)
      return !isFound
    })
    if (isFound) return true
  }
  return false
}
