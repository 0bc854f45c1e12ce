/** Sends back the dead letters that a user has selected in the web UI. */

import { plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { findShownTopics } from '../../inspect/messages/existing-topic.ts'
import type { Positions, ResendRequest, ResendResult } from '../../inspect/messages/types.ts'
import { defaultMaxAttempts as maxAttempts, redrive } from './redrive.ts'
import { describeMissingHeaders, describeRefusal, listWarnings } from './summary.ts'

export async function sendBack(
  cluster: Cluster,
  chosen: Pick<ResendRequest, 'topic' | 'topicId' | 'targets'> & { readonly records: Positions },
  { signal, isDryRun = false }: { signal?: AbortSignal; isDryRun?: boolean } = {},
): Promise<ResendResult> {
  const { topic, topicId, records, targets } = chosen
  await findShownTopics(cluster, targets)
  const request = { topic, topicId, records, maxAttempts, isDryRun, isTransactional: true }
  const { summary, error, isPermanent } = await redrive(cluster, request, { signal })
  const { sentEarlier, skipped, withoutHeaders, total } = summary
  const isComplete = error === null && signal?.aborted !== true
  const skip = (count: number, why: string) =>
    count === 0 ? [] : [`Skipped ${plural(count, 'record')} that had ${why}.`]
  return {
    sent: [...summary.sent].map(([target, count]) => ({ topic: target, count })),
    problems: [
      ...skip(sentEarlier, 'been sent back earlier'),
      ...skip(skipped, `already come back ${maxAttempts} times`),
      ...summary.refusals.map(describeRefusal),
      ...(withoutHeaders === 0 ? [] : [describeMissingHeaders(withoutHeaders)]),
      ...listWarnings(summary),
    ],
    withoutTarget: 0,
    missing: isComplete ? records.length - total : 0,
    error,
    uncertain: summary.uncertain,
    // The journal keeps a second attempt from repeating the first.
    left: isComplete || isPermanent ? null : chosen,
  }
}
