/** Sends back the dead letters that a user has selected in the web UI. */

import { plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { findShownTopics } from '../../inspect/messages/existing-topic.ts'
import { readRecords } from '../../inspect/messages/records-at.ts'
import type { Match } from '../../inspect/messages/scan.ts'
import type { Positions, ResendRequest, ResendResult } from '../../inspect/messages/types.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { UncommittedRecords } from '../messages/uncommitted.ts'
import { formatPlace, type Letter } from './letters.ts'
import { defaultMaxAttempts as maxAttempts, redrive } from './redrive.ts'
import { describeMissingHeaders, describeRefusal, listWarnings } from './summary.ts'

type Chosen = Pick<ResendRequest, 'topic' | 'topicId' | 'targets'> & { readonly records: Positions }

export async function sendBack(
  cluster: Cluster,
  chosen: Chosen,
  { signal, isDryRun = false }: { signal?: AbortSignal; isDryRun?: boolean } = {},
): Promise<ResendResult> {
  const { topic, topicId, records, targets } = chosen
  await findShownTopics(cluster, targets)
  const request = { topic, topicId, records, maxAttempts, isDryRun, isTransactional: true }
  const unsettled = new Map(records.map((place) => [formatPlace(place), place]))
  const onSettled = (letter: Letter) => void unsettled.delete(formatPlace(letter))
  const { summary, error, isPermanent } = await redrive(cluster, request, { signal, onSettled })
  const { sentEarlier, skipped, withoutHeaders, uncertain } = summary
  const rest = [...unsettled.values()]
  const isComplete = error === null && signal?.aborted !== true
  const unseen = isComplete ? await explainUnseen(cluster, { topic, topicId, records: rest }) : null
  const left = unseen?.open ?? rest
  const unsent = isPermanent ? rest.length - uncertain : 0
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
      ...(unseen?.problems ?? []),
      ...(unsent > 0 ? [`The error left ${plural(unsent, 'record')} unsent.`] : []),
    ],
    withoutTarget: 0,
    missing: unseen?.missing ?? 0,
    error,
    uncertain,
    // The journal keeps a second attempt from repeating the first.
    left: isPermanent || left.length === 0 ? null : { ...chosen, records: left },
  }
}

/**
 * A redrive only reads committed records before the first open transaction. This finds out why it
 * hasn't seen these. Null if they can't be read, because the result must still say what was sent.
 */
async function explainUnseen(cluster: Cluster, { topic, topicId, records }: Chosen) {
  const uncommitted = new UncommittedRecords(cluster, { topic, topicId })
  const note = async (matches: readonly Match[]) => {
    const hidden = await uncommitted.leaveOut(matches)
    for (const { partition, offset } of hidden) uncommitted.open.push({ partition, offset })
    return true
  }
  const reading = readRecords(cluster, topic, records, note, topicId)
  if ((await reading.catch(ignoreKafkaError)) === null) return null
  const openPlaces = new Set(uncommitted.open.map(formatPlace))
  const open = records.filter((place) => openPlaces.has(formatPlace(place)))
  const { aborted, problems } = uncommitted
  return { open, problems, missing: records.length - open.length - aborted }
}
