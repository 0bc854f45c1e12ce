/** Compares what a topic's readers ask for with what its producers write. */
import { type Finding, secondsText } from './cause.ts'
import { type Activity, type Clients, describeClient, isOpen } from './clients.ts'
import type { Facts, TopicFacts } from './facts.ts'
import { listNames } from './gaps.ts'
import type { GroupCase } from './group-case.ts'
import { noticeMs } from './progress.ts'
import { namesOf } from './why-lag.ts'

const describeAll = (fetches: readonly Activity[]): string =>
  listNames([...new Set(fetches.map(({ connection }) => describeClient(connection)))])

export function findFetchCauses(
  facts: Facts,
  clients: Clients | null,
  groups: readonly GroupCase[],
): Finding[] {
  if (clients === null) return []
  return facts.topics.flatMap((topic) => {
    if (topic.isInternal) return []
    const fetches = topic.partitions
      .flatMap(({ partition }) => clients.list('fetch', { topic: topic.name, partition }))
      .filter(({ connection }) => isOpen(connection))
    if (fetches.length === 0) return []
    const isAskedGroup = facts.asked !== null && facts.asked !== topic.name
    const own = groups.flatMap(({ evidence }) => evidence.flatMap(({ fetchers }) => fetchers))
    const readers = fetches.filter(
      ({ connection }) => !isAskedGroup || own.some((known) => known.connection === connection),
    )
    // A group accounts for its own partitions.
    const hasGroup =
      groups.some(({ group }) => group.topics.includes(topic.name)) ||
      clients.memberships.some(
        ({ topics, connection }) => topics.includes(topic.name) && isOpen(connection),
      )
    return [
      ...findAbortedReads(topic, readers, clients),
      ...(hasGroup ? [] : findUnfetched(topic, fetches, facts, clients)),
    ]
  })
}

function findAbortedReads(
  { name: topic }: TopicFacts,
  fetches: readonly Activity[],
  clients: Clients,
): Finding[] {
  const aborts = clients
    .list('end-transaction')
    .flatMap(({ name, steps }) => steps.flatMap((step) => (step.to === 0 ? { name, ...step } : [])))
  if (aborts.length === 0) return []
  const hasAborted = (fetch: Activity) =>
    clients
      .list('produce', fetch)
      .some(({ connection, steps }) =>
        steps.some(
          ({ from, to, firstAt }) =>
            to > (fetch.steps[0]?.from ?? to) &&
            from < (fetch.steps.at(-1)?.to ?? 0) &&
            aborts.some(
              ({ name, lastAt }) => name === connection.transactionalId && lastAt >= firstAt,
            ),
        ),
      )
  const readers = fetches.filter((fetch) => !fetch.connection.isReadCommitted && hasAborted(fetch))
  if (readers.length === 0) return []
  return [
    {
      kind: 'aborted',
      topic,
      group: null,
      text: `Consumers of ${topic} also receive the records of aborted transactions, because their isolation.level is read_uncommitted.`,
      evidence: [
        `That applies to ${describeAll(readers)}, and is the default in many libraries.`,
        'To skip those records, set isolation.level to read_committed.',
      ],
      command: ['transactions', 'list'],
      isNote: true,
      leavesDoubt: true,
    },
  ]
}

/** Partitions with records, beside others that consumers have assigned themselves. */
function findUnfetched(
  { name: topic, partitions }: TopicFacts,
  fetches: readonly Activity[],
  { now }: Facts,
  clients: Clients,
): Finding[] {
  const since = Math.min(...fetches.map(({ firstAt }) => firstAt))
  if (!clients.isComplete || now - since < noticeMs / 2) return []
  const unfetched = partitions
    .filter(({ start, end, leader }) => leader !== null && (end ?? 0n) > (start ?? 0n))
    .map(({ partition }) => ({ topic, partition }))
    .filter((at) => !clients.list('fetch', at).some(({ lastAt }) => lastAt >= since))
  if (unfetched.length === 0) return []
  const fetched = [...new Map(fetches.map((fetch) => [fetch.partition, fetch])).values()]
  const hasReceived = fetches.some(({ steps }) => steps.some(({ from, to }) => to > from))
  return [
    {
      kind: 'no-partition',
      stage: 'no-owner',
      topic,
      group: null,
      text: `Records go to ${namesOf(unfetched)}, but nobody fetches them there.`,
      evidence: [
        `${describeAll(fetches)} has only fetched ${namesOf(fetched)} in the last ${secondsText(now - since)}${hasReceived ? '' : ', and has received nothing'}.`,
        'Subscribe to the topic, or assign all of its partitions.',
      ],
      command: ['get-offsets', '--topic', topic],
      // A reader that gets records may have chosen its partitions on purpose.
      isNote: hasReceived,
    },
  ]
}
