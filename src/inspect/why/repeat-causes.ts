/** The last stage: records arrive, but does any reader get them twice? */
import { groupBy } from '../../base/group-by.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { type Finding, kcatAdvice, secondsText, timesText } from './cause.ts'
import { type Clients, describeClient, isOpen, isOwnTool } from './clients.ts'
import type { Facts } from './facts.ts'
import { listNames } from './gaps.ts'
import type { GroupCase } from './group-case.ts'
import {
  findOverlap,
  isGeneratedId,
  listGroupReplays,
  listReplays,
  listSeries,
  type Replay,
  selectRestarts,
} from './repeats.ts'
import { namesOf } from './why-lag.ts'

/** Earlier replays are history. */
const recentMs = 15 * 60_000
/** A client may need several fetches to settle on a position. */
const episodeMs = 3000
const replacedMs = 2 * 60_000

const stage = { kind: 'read-twice', stage: 'read-twice' } as const

const describeReplay = (replay: Replay, now: number): string =>
  `${describeClient(replay.connection)} fetched ${namesOf([replay])} from offset ${replay.from} again ${secondsText(now - replay.at)} ago, after offsets up to ${replay.reached - 1} had been delivered.`

/** The recent replays of the partition that has most of them. */
function selectEpisodes(replays: readonly Replay[], now: number): Replay[] {
  const recent = replays.filter(({ at }) => at > now - recentMs)
  const episodes = [...groupBy(recent, keyOf).values()].map((own) => {
    let lastAt = Number.NEGATIVE_INFINITY
    return own.filter(({ at }) => {
      if (at - lastAt <= episodeMs) return false
      lastAt = at
      return true
    })
  })
  return episodes.sort((a, b) => b.length - a.length)[0] ?? []
}

function findTwoReaders(group: GroupCase): Finding[] {
  const { id, about, evidence, showHistory } = group
  const overlaps = evidence.flatMap((at) => findOverlap(group, at) ?? [])
  const [first] = overlaps
  if (first === undefined) return []
  const [a, b] = first.connections.map(describeClient)
  return [
    {
      ...about,
      ...stage,
      text: `Two clients of group ${id} fetch the same offsets of ${namesOf(overlaps)}, so records are read twice.`,
      evidence: [
        `${a === b ? `Two instances of ${a}` : `${a} and ${b}`} have both fetched offsets ${first.from} to ${first.to - 1} of ${namesOf([first])}, and both are still fetching.`,
        'A group only divides partitions between consumers that subscribe. With assign(), give each instance its own partitions.',
      ],
      command: showHistory,
    },
  ]
}

function findGroupReplays(group: GroupCase): Finding[] {
  const { id, about, evidence, facts, showHistory } = group
  const replays = evidence.flatMap((at) => listGroupReplays(group, at))
  const episodes = selectEpisodes(replays, facts.now)
  const last = episodes.at(-1)
  if (last === undefined) return []
  const at = evidence.find((known) => keyOf(known) === keyOf(last))!
  const hasCommits = at.committed !== null && !at.hasOwnOffsets
  // Until a group commits, every rebalance and restart sends it back to where it started.
  if (!hasCommits && episodes.length < 2) return []
  // A program that has been replaced since may have been fixed.
  const isRunning = isOpen(last.connection) || facts.now - last.at < replacedMs
  // Somebody who resets the offsets wants the replay.
  const resets = group
    .clients!.listCommits(id, at)
    .filter(({ connection }) => isOwnTool(connection) && connection.memberships.length === 0)
  const isRequested = ({ from }: Replay) => resets.some(({ steps }) => steps.at(-1)?.to === from)
  const isCause = hasCommits
    ? episodes.filter((replay) => !isRequested(replay)).length > 1
    : episodes.filter(({ isSeek }) => isSeek).length > 2
  const partitions = [...new Map(replays.map((replay) => [keyOf(replay), replay])).values()]
  return [
    {
      ...about,
      ...stage,
      text: `The fetch position of group ${id} has moved back ${timesText(episodes.length)}, so records of ${namesOf(partitions)} are read twice.`,
      evidence: [
        describeReplay(last, facts.now),
        hasCommits
          ? 'The group had already committed past that offset.'
          : 'The group has no committed offset to resume from.',
      ],
      candidates: isCause
        ? [
            {
              text: 'The application seeks back when it gets its partitions, or after an error.',
              check: 'Look for a seek or a fixed start offset, especially in a rebalance callback.',
            },
            {
              text: "Something resets the group's offsets.",
              check: 'The timeline shows each commit and its client.',
            },
          ]
        : [],
      command: showHistory,
      isNote: !isCause || !isRunning,
    },
  ]
}

/** Like other findings about readers without a group, it's only a note beside a group. */
function findReaderReplays(
  facts: Facts,
  clients: Clients,
  groups: readonly GroupCase[],
): Finding[] {
  const { asked, now } = facts
  const ofGroups = new Set(groups.flatMap(({ id }) => [...clients.listClientIds(id)]))
  const fetches = clients
    .list('fetch')
    .filter(
      ({ topic, connection }) =>
        (asked === null || topic === asked) &&
        isOpen(connection) &&
        !ofGroups.has(connection.clientId),
    )
  return [...groupBy(fetches, ({ connection }) => connection).values()].flatMap((own) => {
    const replays = own.flatMap((fetch) => selectRestarts(listReplays([fetch]), [fetch]))
    const episodes = selectEpisodes(replays, now)
    const last = episodes.at(-1)
    // The first one may be a client that discards what it has fetched ahead.
    if (last === undefined || episodes.length < 2) return []
    return {
      ...stage,
      topic: last.topic,
      group: null,
      text: `${describeClient(last.connection)} reads ${last.topic} without a group, and its position has moved back ${timesText(episodes.length)}, so records are read twice.`,
      evidence: [describeReplay(last, now)],
      command: ['get-offsets', '--topic', last.topic],
      isNote: episodes.length < 3 || groups.some(({ group }) => group.topics.includes(last.topic)),
    }
  })
}

/** `former` are the groups that a client has left behind, which its finding stands for. */
export function findRepeats(
  facts: Facts,
  clients: Clients | null,
  groups: readonly GroupCase[],
): { findings: Finding[]; former: string[] } {
  if (clients === null) return { findings: [], former: [] }
  const { asked, topics, now } = facts
  const series = topics
    .flatMap((topic) => (topic.isInternal ? [] : listSeries(clients, topic)))
    .filter(
      ({ groups: ids, replays }) =>
        replays.at(-1)!.at > now - recentMs &&
        (asked === null || asked === replays[0]!.topic || ids.includes(asked)),
    )
  const distinct = [...new Map(series.map((found) => [found.groups.join('\n'), found])).values()]
  const ofSeries = distinct.map(({ groups: ids, replays, certainCount }): Finding => {
    const last = replays.at(-1)!
    const isNote = ids.length < 3
    const isAmbiguous = certainCount < Math.min(3, ids.length)
    return {
      ...stage,
      topic: last.topic,
      group: ids.at(-1)!,
      text: `The same client ${isNote ? 'has come back under a new group ID, and read' : 'keeps coming back under new group IDs, and reads'} ${last.topic} again.`,
      evidence: [
        `It has used ${ids.length} groups, most recently ${listNames(ids.toReversed())}.`,
        describeReplay(last, now),
        'A new group has no committed offsets. To resume where it stopped, use a fixed group.id.',
        ...(isAmbiguous
          ? [
              `It may be an application, or somebody who runs kcat with different groups. ${kcatAdvice}`,
            ]
          : []),
      ],
      command: ['consumer-groups', '--list'],
      // Nobody puts a random part into a group ID by accident.
      isNote: isNote || isAmbiguous || ids.every(isGeneratedId),
    }
  })
  const ofGroups = groups
    .filter(({ group }) => group.type !== 'share')
    .flatMap((group) => {
      const twoReaders = findTwoReaders(group)
      return twoReaders.length > 0 ? twoReaders : findGroupReplays(group)
    })
  return {
    findings: [...ofSeries, ...ofGroups, ...findReaderReplays(facts, clients, groups)],
    former: series.flatMap(({ groups: ids, certainCount }) => (certainCount < 3 ? [] : ids)),
  }
}
