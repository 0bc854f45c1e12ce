/** Finds a group that fetches the same records again and again. */
import { isDeparture } from '../groups/churn.ts'
import { type Candidate, type Finding, secondsText, timesText, waitText } from './cause.ts'
import { describeClient, type Fetcher, type Step } from './clients.ts'
import { type GroupCase, type PartitionCase, sumWaiting } from './group-case.ts'
import { namesOf } from './why-lag.ts'

/** A rebalance or a restart explains a second delivery. */
const attemptsMin = 3
/**
 * A program that fails and is restarted is back within this time, or within a few of its cycles.
 */
const backMs = 30_000
/** A consumer that resumes from its committed offset fetches within this time. */
const resumeMs = 3000

type Delivery = Step & { readonly fetcher: Fetcher }

type Loop = {
  readonly at: PartitionCase
  readonly attempts: readonly Delivery[]
  /** How often a member left between the attempts. 0: it seeks back without leaving. */
  readonly departures: number
}

function findLoop({ id, events, clients, facts }: GroupCase, at: PartitionCase): Loop | null {
  if (at.waiting === 0) return null
  const deliveries = at.fetchers
    .flatMap((fetcher) => fetcher.steps.map((step) => ({ ...step, fetcher })))
    .filter(
      ({ from, to, fetcher }) =>
        to > from && (fetcher.isCertain || from === Number(at.committed ?? Number.NaN)),
    )
    .sort((a, b) => a.firstAt - b.firstAt)
  let [reached, offset] = [-1, -1]
  for (const { from, to } of deliveries) {
    if (from < reached) offset = from
    reached = Math.max(reached, to)
  }
  if (offset < Number(at.committed ?? 0)) return null
  // Attempts before the last change of the offset were followed by progress, or by a reset.
  const movedAt = at.commits.findLast((commit) => commit.offset > offset)?.at ?? 0
  const attempts = deliveries.filter(({ from, firstAt }) => from === offset && firstAt > movedAt)
  if (attempts.length < attemptsMin) return null
  const [firstAt, lastAt] = [attempts[0]!.firstAt, attempts.at(-1)!.firstAt]
  if (facts.now - lastAt > Math.max(backMs, 3 * (lastAt - attempts.at(-2)!.firstAt))) return null

  const resumes = clients!
    .list('resume', at)
    .flatMap(({ name, steps }) => (name === id ? steps : []))
  const seeks = attempts.filter(
    (attempt, index) =>
      attempt.fetcher === attempts[index - 1]?.fetcher &&
      !resumes.some(
        ({ lastAt: at }) =>
          at <= attempt.firstAt &&
          at > Math.max(attempts[index - 1]!.firstAt, attempt.firstAt - resumeMs),
      ),
  )
  const since = events.filter((event) => event.at > firstAt)
  const departures = since.filter(isDeparture)
  // In a rolling restart, the members that replace the old ones stay.
  const hasReplacementLeft = departures.some(({ memberId }) =>
    since.some((event) => event.kind === 'joined' && event.memberId === memberId),
  )
  if (seeks.length < attemptsMin - 1 && !hasReplacementLeft) return null
  return { at, attempts, departures: departures.length }
}

export function findRetryLoops(group: GroupCase): Finding[] {
  const { id, about, evidence, facts } = group
  const loops = evidence
    .flatMap((at) => findLoop(group, at) ?? [])
    .sort((a, b) => b.attempts.length - a.attempts.length)
  if (loops.length === 0) return []
  const { at, attempts, departures } = loops[0]!
  const { fetcher, to, from } = attempts.at(-1)!
  const offset = Math.max(from, at.nextOffset)
  const hasEverCommitted = evidence.some(({ committed }) => committed !== null)
  const candidates: Candidate[] = [
    {
      text: `The handler fails on the record at offset ${offset}${departures > 0 && to > offset + 1 ? ', or on a later one before it commits' : ''}.`,
      check:
        "The consumer's log shows the same error each time. The command below prints the record.",
    },
    {
      text: 'The handler fails on every record, for example because a database is down.',
      check: "The error in its log has nothing to do with the record's content.",
    },
  ]
  if (!hasEverCommitted && departures > 0) {
    candidates.push({
      text: 'The consumer never commits, so it starts over whenever it is restarted.',
      check: 'Its log shows no error, and enable.auto.commit is false.',
    })
  }
  return [
    {
      ...about,
      kind: 'fails-on-record',
      text: `Group ${id} is stuck at offset ${offset} of ${at.topic} ${at.partition}: it keeps fetching the same records without committing them.`,
      evidence: [
        `${describeClient(fetcher.connection)} fetched offset ${from} ${timesText(attempts.length)} in the last ${secondsText(facts.now - attempts[0]!.firstAt)}${departures > 0 ? ` and left the group ${timesText(departures)}` : ' without leaving the group'}. ${waitText(sumWaiting(evidence))}.`,
        ...(loops.length > 1
          ? [
              `It also keeps refetching ${namesOf(loops.slice(1).map((loop) => loop.at))}, so the record may be there.`,
            ]
          : []),
      ],
      candidates,
      command: printRecord(at, offset),
    },
  ]
}

export const printRecord = ({ topic, partition }: PartitionCase, offset: number): string[] => [
  ...['consume', topic, '--partition', String(partition)],
  ...['--offset', String(offset), '--max-messages', '1'],
]
