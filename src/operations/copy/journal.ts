/**
 * The topic in which a cluster records what was copied into it. Each step is written in the
 * transaction of its records, so the journal covers exactly the records that readers can see. The
 * format is in docs/internals/formats.md.
 */

import { UserError } from '../../base/user-error.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { type Range, union } from '../../client/offset-ranges.ts'
import { readOffsets, readRange } from '../../client/read-committed.ts'
import { pause } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { journalTopic } from '../journal-topic.ts'
import { decodeEntry, type Entry, LinkHistory } from './link-history.ts'
import { Copied, type Step } from './offset-map.ts'
import type { Side, Sides } from './sides.ts'

/** The broker aborts the transaction of a killed copy after this time. */
export const transactionTimeoutMs = 60_000
/** Brokers look for expired transactions only every ten seconds. */
const waitMsMax = 2 * transactionTimeoutMs
/** A running copy commits sooner after it has written to the journal. */
const blockedMs = 2000
const checkMs = 20
const journalPartition = { topic: journalTopic, partitions: [0] }

/** A topic that is deleted and recreated has another key. */
const topicKey = ({ clusterId }: Side, { name, topicId }: TopicDescription): string =>
  `${clusterId}/${name}/${topicId ?? ''}`

/** The keys of the source's topic and the target's. */
export type Link = { readonly from: string; readonly to: string }

export const linkTopics = (
  sides: Sides,
  origin: TopicDescription,
  copy: TopicDescription,
): Link => ({ from: topicKey(sides.source, origin), to: topicKey(sides.target, copy) })

export const linkKey = ({ from, to }: Link): string => `${from} ${to}`
export const backwards = ({ from, to }: Link): Link => ({ from: to, to: from })

export type Waiting = {
  /** Called once if an open transaction holds up the journal. */
  readonly onBlocked: () => Promise<void> | void
  readonly isStopped: () => boolean
}

/** The source's journal tells which of its records came from the target. */
export type Journals = { readonly source: Journal; readonly target: Journal }

export function openJournals({ source, target }: Sides): Journals {
  const journals: Journals = {
    source: new Journal(source, () => journals.target),
    target: new Journal(target, () => journals.source),
  }
  return journals
}

/** The offsets of the source that were copied to the target, or came from there. */
export const presentOffsets = (journals: Journals, link: Link, partition: number): Range[] =>
  union(
    journals.target.copied(link, partition).read,
    journals.source.copied(backwards(link), partition).written,
  )

/** The offsets of the target that came from the source, or were copied to it. */
export const sharedOffsets = (journals: Journals, link: Link, partition: number): Range[] =>
  presentOffsets({ source: journals.target, target: journals.source }, backwards(link), partition)

export class Journal {
  /** The user may not read the topic, so it may exist and have any steps. */
  isHidden = false
  /** Retention or DeleteRecords has removed the journal's first records. */
  isTruncated = false
  readonly #side: Side
  readonly #findPeer: () => Journal
  /** By the key of the link. */
  readonly #links = new Map<string, LinkHistory>()
  #exists = false
  #position = 0n

  constructor(side: Side, findPeer: () => Journal) {
    this.#side = side
    this.#findPeer = findPeer
  }

  /** As of the last `catchUp`. */
  get exists(): boolean {
    return this.#exists
  }

  /** Null if the link has no entries, or a reset of the opposite direction has voided them. */
  history(link: Link): LinkHistory | null {
    const history = this.#links.get(linkKey(link))
    return history?.generation === this.generation(link) ? history : null
  }

  /** The current generation of the pair of topics, from either direction. */
  generation(link: Link): number {
    const opposite = this.#findPeer().#links.get(linkKey(backwards(link)))
    return Math.max(this.#links.get(linkKey(link))?.generation ?? 0, opposite?.generation ?? 0)
  }

  copied(link: Link, partition: number): Copied {
    return this.history(link)?.partitions.get(partition) ?? new Copied()
  }

  /** The keys of all topics that were copied into the link's target. */
  listSources({ to }: Link): string[] {
    const keys = [...this.#links.keys()].filter((key) => key.endsWith(` ${to}`))
    return keys.map((key) => key.slice(0, -to.length - 1))
  }

  /**
   * Reads the new entries. An open transaction hides all later ones, including committed ones. With
   * `waiting`, they aren't missed unless it is stopped.
   */
  async catchUp(waiting: Waiting | null): Promise<void> {
    try {
      if (this.isHidden || !(await this.#checkExists())) return
      const end = await this.#findStableEnd(waiting)
      await this.#read(this.#position, end, (key, entry, place) => {
        const history = this.#links.get(key) ?? new LinkHistory()
        this.#links.set(key, history)
        history.apply(entry, place)
      })
      this.#position = end
      const starts = await readOffsets(this.#side.cluster, journalPartition, 'earliest')
      this.isTruncated = starts.get(0)! > 0n
    } catch (error) {
      const isDenied = error instanceof KafkaError && error.error === 'TOPIC_AUTHORIZATION_FAILED'
      // Steps that were read earlier would be mistaken for all of them.
      if (!isDenied || this.#position > 0n) throw error
      this.isHidden = true
    }
  }

  /** Rereads the current steps of the links. Their runs are too many to keep in memory. */
  async replay(links: readonly Link[], visit: (key: string, step: Step) => void): Promise<void> {
    const starts = new Map<string, bigint>()
    for (const link of links) {
      const history = this.history(link)
      if (history !== null) starts.set(linkKey(link), history.firstOffset)
    }
    if (starts.size === 0) return
    await this.#read(0n, this.#position, (key, { step }, { offset }) => {
      if (step !== null && offset >= (starts.get(key) ?? this.#position)) visit(key, step)
    })
  }

  async #checkExists(): Promise<boolean> {
    if (this.#exists) return true
    const found = (await describeTopics(this.#side.cluster, [journalTopic])).get(journalTopic)!
    if (!found.ok && found.error.error !== 'UNKNOWN_TOPIC_OR_PARTITION') throw found.error
    this.#exists = found.ok
    return found.ok
  }

  async #findStableEnd(waiting: Waiting | null): Promise<bigint> {
    const { cluster, name } = this.#side
    const { clock } = cluster.settings.host
    const end = (await readOffsets(cluster, journalPartition, 'latest', 'read_uncommitted')).get(0)!
    if (end < this.#position) {
      throw new UserError(`${name} was rolled back during the copy\nRun the same command again.`)
    }
    const startedAt = clock.monotonic()
    for (let isBlocked = false; ; await pause(clock, isBlocked ? 10 * checkMs : checkMs)) {
      const stable = (await readOffsets(cluster, journalPartition, 'latest')).get(0)!
      if (stable >= end || waiting === null || waiting.isStopped()) return stable
      const waitedMs = clock.monotonic() - startedAt
      if (waitedMs > waitMsMax) {
        throw new UserError(`a transaction in ${journalTopic} of ${name} is still open`)
      }
      if (isBlocked || waitedMs < blockedMs) continue
      isBlocked = true
      await waiting.onBlocked()
    }
  }

  async #read(
    start: bigint,
    end: bigint,
    visit: (key: string, entry: Entry, place: { offset: bigint; timestamp: number }) => void,
  ): Promise<void> {
    if (start >= end) return
    const { cluster, name } = this.#side
    await readRange(cluster, { topic: journalTopic, partition: 0, start, end }, (run) => {
      const { bytes, keyStart, keyEnd, valueStart, valueEnd } = run.cursor
      const text = (from: number, to: number) =>
        from < 0 ? '' : Buffer.from(bytes.subarray(from, to)).toString()
      const entry = decodeEntry(text(valueStart, valueEnd))
      if (entry === null) {
        throw new UserError(
          `offset ${run.offset()} of ${journalTopic} in ${name} was not written by this release ` +
            'of jackdaw copy, so the progress of earlier copies is unknown',
        )
      }
      const place = { offset: run.offset(), timestamp: Number(run.timestamp()) }
      visit(text(keyStart, keyEnd), entry, place)
      return true
    })
  }
}
