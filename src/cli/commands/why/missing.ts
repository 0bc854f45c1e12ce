import type { Gap } from '../../../inspect/why/facts.ts'
import type { Missing } from '../../output/gaps.ts'

/** The `missing` field of JSON output, as other commands have it. */
export function listMissing(gaps: readonly Gap[]): { missing?: Missing[] } {
  const missing = gaps.map(({ subject, name, reason, brokers, message }): Missing => {
    const gap = { reason, brokers, message }
    if (subject === 'group') return { group: name, ...gap }
    if (subject === 'topic') return { topic: name, ...gap }
    if (subject === 'name' || name === '') return { part: subject, ...gap }
    const [topic = '', partition] = name.split(' ')
    return { part: subject, topic, ...(partition && { partition: Number(partition) }), ...gap }
  })
  return missing.length === 0 ? {} : { missing }
}
