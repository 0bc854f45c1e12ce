import { listOffsets } from '../../../client/admin/offsets.ts'
import type { FirstWait } from './first-wait.ts'

/** True for a missing topic, and false if the user may not find out. */
export async function isEmptyTopic(wait: FirstWait): Promise<boolean> {
  const { cluster, topic } = wait
  const { partitions = [] } = (await wait.findTopic()) ?? {}
  if (partitions.some(({ leaderId }) => leaderId < 0)) return false
  const asked = partitions.map((_, partition) => ({ topic, partition, spec: 'latest' as const }))
  const results = await wait.tryCall((limit) => listOffsets(cluster, asked, limit))
  return asked.map((at) => results?.get(at)).every((end) => end?.ok && end.value.offset === 0n)
}
