/** Copies records to a topic without changes, for example dead letters. */

import { getOrCreate } from '../../base/get-or-create.ts'
import type { Cluster } from '../../client/cluster.ts'
import { findShownTopics } from '../../inspect/messages/existing-topic.ts'
import { readRecords } from '../../inspect/messages/records-at.ts'
import { type Match, messageOf } from '../../inspect/messages/scan.ts'
import type { Positions, ResendRequest, ResendResult } from '../../inspect/messages/types.ts'
import { deadLetterHeaders } from '../../protocol/dead-letters.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { originalTopic } from './original-topic.ts'
import { ensureWritable } from './produce.ts'
import { findMissingKey, refuseMissingKey } from './required-keys.ts'
import { ResentTombstones } from './resent-tombstones.ts'
import { RecordSender } from './sender.ts'
import { UncommittedRecords } from './uncommitted.ts'

interface ResendOptions {
  readonly signal?: AbortSignal
  /** Set if the request is one of several. The caller has looked these up, and reports on them. */
  readonly shared?: ResentTombstones
}

const nothingSent = { sent: [], withoutTarget: 0, missing: 0, error: null, uncertain: 0 }

/**
 * Stops at the first record that cannot be read or written. The result then has a request for the
 * rest, so that no record is written twice. That also has the records of open transactions.
 */
export async function resendMessages(
  cluster: Cluster,
  request: ResendRequest,
  { signal, shared }: ResendOptions = {},
): Promise<ResendResult> {
  const { topic, topicId, records, to, isDryRun = false } = request
  const target = to?.topic ?? null
  const topicOf = (match: Match) => target ?? findOrigin(topic, match)
  const own = new Map<string, ResentTombstones>()
  const note = (source: string, match: Match) => {
    const name = isDryRun || shared ? null : topicOf(match)
    if (name !== null && (match.valueStart < 0 || own.has(name)))
      getOrCreate(own, name, () => new ResentTombstones(name)).note(source, match)
  }
  await findShownTopics(cluster, request.targets)
  if (target !== null) {
    await ensureWritable(cluster, { topic: target })
    const problem = await findMissingKey(cluster, [{ topic, topicId, records }], target, note)
    if (problem !== null && !isDryRun) throw refuseMissingKey(problem)
    if (problem !== null) return { ...nothingSent, problems: [problem], left: request }
  }
  const sender = new RecordSender(cluster, {
    source: topic,
    topicOf,
    tombstones: shared ? new Map([[target!, shared]]) : own,
    isSingle: records.length === 1,
    isDryRun,
  })
  const uncommitted = new UncommittedRecords(cluster, { topic, topicId })
  let unread = new Set(records.map(idOf))
  const chosenCount = unread.size
  const send = async (matches: readonly Match[]): Promise<boolean> => {
    const committed = await uncommitted.leaveOut(matches)
    // Without a target, nothing has read the records before, so each chunk adds its keys.
    if (target === null) for (const match of committed) note(topic, match)
    await Promise.all([...own.values()].map((tombstones) => tombstones.lookUp(cluster)))
    for (const match of matches) unread.delete(idOf(match))
    await sender.send(committed)
    return sender.error === null && signal?.aborted !== true
  }
  let missing = 0
  let readError: KafkaError | null = null
  try {
    const rest = await readRecords(cluster, topic, records, send, topicId)
    missing = unread.size - rest.length
    unread = new Set(rest.map(idOf))
  } catch (error) {
    // If records were sent, return a result instead of throwing, because only the result says
    // which.
    if (!(error instanceof KafkaError) || unread.size === chosenCount) throw error
    readError = error
  } finally {
    await sender.close()
  }
  const kept = await Promise.all([...own.values()].map((tombstones) => tombstones.listProblems()))
  const leftIds = new Set([...unread, ...[...sender.failed, ...uncommitted.open].map(idOf)])
  const left = records.filter((place) => leftIds.has(idOf(place)))
  return {
    ...sender.progress,
    problems: [...sender.problems, ...kept.flat(), ...uncommitted.problems],
    ...(sender.placement !== null && { placement: sender.placement }),
    missing,
    error: (sender.error ?? readError)?.message ?? null,
    uncertain: sender.uncertain,
    left: left.length === 0 ? null : { ...request, records: left },
  }
}

const idOf = ({ partition, offset }: Positions[number]): string => `${partition}:${offset}`

function findOrigin(topic: string, match: Match): string | null {
  const { key, value, headers } = messageOf(topic, match)
  // By default, a share group's dead letter only points to its record. Sending it back would
  // write an empty record.
  const isPointer =
    key === null && value === null && originalTopic(headers, [deadLetterHeaders.topic]) !== null
  return isPointer ? null : originalTopic(headers)
}
