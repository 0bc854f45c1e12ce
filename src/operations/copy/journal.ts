/**
 * The topic in which a cluster notes what was copied into it. Each step is written in the
 * transaction of its records, so the journal has exactly the records that readers can see.
 *
 *   key    SOURCE TARGET, each as CLUSTER_ID/TOPIC/TOPIC_ID
 *   value  JSON: a step (`encodeStep`), or {"forget":true} for all earlier steps with the key
 */

import { UserError } from '../../base/user-error.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { pause } from '../../host/clock.ts'
import { journalTopic } from '../journal-topic.ts'
import { Copied, decodeStep, encodeStep, type Step } from './offset-map.ts'
import { readOffsets } from './plan.ts'
import { readRange } from './read-range.ts'
import type { Side } from './sides.ts'

/** The broker aborts the transaction of a killed copy after this time. */
export const transactionTimeoutMs = 60_000
/** Brokers look for expired transactions only every ten seconds. */
const waitMsMax = 2 * transactionTimeoutMs
/** A running copy commits sooner after it has written to the journal. */
const blockedMs = 2000
const checkMs = 20

/** A topic that is deleted and created again has another key. */
export const topicKey = (
  { clusterId }: Side,
  { name, topicId }: Pick<TopicDescription, 'name' | 'topicId'>,
): string => `${clusterId}/${name}/${topicId ?? ''}`

/** The keys of the source's topic and the target's. */
export type Link = { readonly from: string; readonly to: string }

export const linkKey = ({ from, to }: Link): string => `${from} ${to}`
export const backwards = ({ from, to }: Link): Link => ({ from: to, to: from })

/** Null forgets the earlier steps. */
export const journalValue = (step: Step | null): Buffer =>
  Buffer.from(JSON.stringify(step === null ? { forget: true } : encodeStep(step)))

export type Waiting = {
  /** Called once if an open transaction holds up the journal. */
  readonly onBlocked: () => Promise<void> | void
  readonly isStopped: () => boolean
}

export class Journal {
  readonly #side: Side
  /** By the key of the link, and by partition. */
  readonly #links = new Map<string, Map<number, Copied>>()
  #exists = false
  #isIgnored = false
  #position = 0n

  constructor(side: Side) {
    this.#side = side
  }

  /** False also if the user may not see the topic. */
  async exists(): Promise<boolean> {
    if (this.#exists) return true
    const found = (await describeTopics(this.#side.cluster, [journalTopic])).get(journalTopic)!
    const absent = ['UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED']
    if (!found.ok && !absent.includes(found.error.error)) throw found.error
    this.#exists = found.ok
    return found.ok
  }

  /** For a journal that the user may not read. */
  ignore(): void {
    this.#isIgnored = true
  }

  has(link: Link): boolean {
    return this.#links.has(linkKey(link))
  }

  copied(link: Link, partition: number): Copied {
    return this.#links.get(linkKey(link))?.get(partition) ?? new Copied()
  }

  /** Whether the target has records of a deleted topic that had the name of the source. */
  hasNamesake({ from, to }: Link): boolean {
    const name = from.slice(0, from.lastIndexOf('/') + 1)
    return [...this.#links.keys()].some(
      (key) => key.startsWith(name) && key.endsWith(` ${to}`) && !key.startsWith(`${from} `),
    )
  }

  /**
   * Reads the new steps. An open transaction hides all later ones, also committed ones. With
   * `waiting` they are not missed, unless it is stopped.
   */
  async catchUp(waiting: Waiting | null): Promise<void> {
    if (this.#isIgnored || !(await this.exists())) return
    const end = await this.#stableEnd(waiting)
    await this.#read(this.#position, end, (key, step) => {
      if (step === null) return void this.#links.delete(key)
      const partitions = this.#links.get(key) ?? new Map<number, Copied>()
      const copied = partitions.get(step.partition) ?? new Copied()
      this.#links.set(key, partitions.set(step.partition, copied))
      copied.add(step)
    })
    this.#position = end
  }

  /** Reads the steps again that `catchUp` has read. Their runs are too many to keep. */
  replay(visit: (key: string, step: Step | null) => void): Promise<void> {
    return this.#read(0n, this.#position, visit)
  }

  async #stableEnd(waiting: Waiting | null): Promise<bigint> {
    const { cluster, name } = this.#side
    const { clock } = cluster.settings.host
    const at = { topic: journalTopic, partitions: [0] }
    const end = (await readOffsets(cluster, at, 'latest', 'read_uncommitted')).get(0)!
    const startedAt = clock.monotonic()
    for (let isBlocked = false; ; await pause(clock, isBlocked ? 10 * checkMs : checkMs)) {
      const stable = (await readOffsets(cluster, at, 'latest')).get(0)!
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
    visit: (key: string, step: Step | null) => void,
  ): Promise<void> {
    if (start >= end) return
    const { cluster, name } = this.#side
    await readRange(cluster, { topic: journalTopic, partition: 0, start, end }, (run) => {
      const { bytes, keyStart, keyEnd, valueStart, valueEnd } = run.cursor
      const text = (from: number, to: number) =>
        from < 0 ? '' : Buffer.from(bytes.subarray(from, to)).toString()
      const value = parseObject(text(valueStart, valueEnd))
      const step = decodeStep(value)
      if (step === null && value.forget !== true) {
        throw new UserError(
          `offset ${run.offset()} of ${journalTopic} in ${name} was not written by this release ` +
            'of jackdaw copy, so the progress of earlier copies is unknown',
        )
      }
      visit(text(keyStart, keyEnd), step)
      return true
    })
  }
}

function parseObject(text: string): { readonly [name: string]: unknown } {
  try {
    return JSON.parse(text) ?? {}
  } catch {
    return {}
  }
}
