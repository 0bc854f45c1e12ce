import { listOffsets } from '../../../client/admin/offsets.ts'
import type { FirstWait } from './first-wait.ts'

/**
 * True for a missing topic, and false if the user may not find out. With `mayBeEmptied`, it's also
 * true if all records have been deleted.
 */
export async function isEmptyTopic(
  wait: FirstWait,
  { mayBeEmptied } = { mayBeEmptied: false },
): Promise<boolean> {
  const { cluster, topic } = wait
  const { partitions = [] } = (await wait.findTopic()) ?? {}
  if (partitions.some(({ leaderId }) => leaderId < 0)) return false
  const list = async (spec: 'earliest' | 'latest') => {
    const asked = partitions.map((_, partition) => ({ topic, partition, spec }))
    const results = await wait.tryCall((limit) => listOffsets(cluster, asked, limit))
    return asked.map((at) => results?.get(at)).map((end) => (end?.ok ? end.value.offset : null))
  }
  const ends = await list('latest')
  if (ends.every((end) => end === 0n)) return true
  if (!mayBeEmptied || ends.includes(null)) return false
  return (await list('earliest')).every((start, partition) => start === ends[partition])
}
