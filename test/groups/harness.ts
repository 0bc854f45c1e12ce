/**
 * Runs the core of the group coordinator for one group, with a clock that tests move. Keeps the
 * outcomes, timers, records and history that the core produces.
 */
import type { GroupEvent, OutcomeOf, RequestEvent } from '../../src/groups/events.ts'
import { type Group, newGroup } from '../../src/groups/group.ts'
import type { HistoryEvent } from '../../src/groups/history-events.ts'
import { decodeRecord, encodeRecord, type GroupRecord } from '../../src/groups/records.ts'
import { completeReplay, replay } from '../../src/groups/replay.ts'
import { step } from '../../src/groups/step.ts'
import { topicHash } from '../../src/groups/topic-hash.ts'
import type { CoordinatorConfig, Topic, World } from '../../src/groups/world.ts'

const memberDefaults = {
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 5000,
  assignmentIntervalMs: 0,
}

export const streamsDefaults = {
  ...memberDefaults,
  standbyReplicas: 0,
  initialRebalanceDelayMs: 0,
  rackAwareTags: [],
}

export const defaults: CoordinatorConfig = {
  groupMinSessionTimeoutMs: 6000,
  groupMaxSessionTimeoutMs: 1_800_000,
  groupMaxSize: 2_147_483_647,
  groupInitialRebalanceDelayMs: 0,
  offsetMetadataMaxBytes: 4096,
  recordMaxBytes: 1_048_588,
  offsetsRetentionMs: 7 * 24 * 3600 * 1000,
  groupConsumerMaxSize: 2_147_483_647,
  groupConsumerAssignors: ['uniform', 'range'],
  groupConsumerMigrationPolicy: 'bidirectional',
  groupShareMaxSize: 200,
  groupShareInitializeRetryIntervalMs: 30_000,
  consumer: () => memberDefaults,
  share: () => memberDefaults,
  groupStreamsMaxSize: 2_147_483_647,
  streams: () => streamsDefaults,
}

export class PendingRequest<E extends RequestEvent> {
  #outcome: OutcomeOf<E> | undefined

  get isAnswered(): boolean {
    return this.#outcome !== undefined
  }

  get outcome(): OutcomeOf<E> {
    if (this.#outcome === undefined) throw new Error('there is no answer yet')
    return this.#outcome
  }

  answer(outcome: OutcomeOf<E>): void {
    if (this.#outcome !== undefined) throw new Error('answered twice')
    this.#outcome = outcome
  }
}

export class GroupHarness {
  now = 1_000_000
  topicsVersion = 0
  group: Group
  readonly records: GroupRecord[] = []
  readonly history: HistoryEvent[] = []
  readonly topics = new Map<string, Topic>()
  readonly timers = new Map<string, number>()
  config: CoordinatorConfig
  #requests = new Map<number, PendingRequest<RequestEvent>>()
  #uuids = 0

  constructor(config: Partial<CoordinatorConfig> = {}, id = 'g') {
    this.config = { ...defaults, ...config }
    this.group = newGroup(id)
    this.topic('t', 3)
    this.topic('u', 2)
  }

  /**
   * Creates the topic or adds partitions. With another `id`, the topic is deleted and recreated.
   */
  topic(name: string, partitionCount: number, id = topicId(name)): Topic {
    const racks = Array.from({ length: partitionCount }, () => [])
    const topic = { name, partitionCount, id, hash: topicHash({ id, name, racks }) }
    this.topics.set(name, topic)
    this.topicsVersion++
    return topic
  }

  get world(): World {
    return {
      now: this.now,
      config: this.config,
      topics: {
        byName: (name) => this.topics.get(name),
        byId: (id) => [...this.topics.values()].find((each) => each.id === id),
        names: () => this.topics.keys(),
        version: this.topicsVersion,
        namesVersion: this.topicsVersion,
        offset: 77n,
      },
    }
  }

  uuid(): string {
    return `u${++this.#uuids}`
  }

  request<E extends RequestEvent>(event: E): PendingRequest<E> {
    const request = new PendingRequest<E>()
    const requestId = this.#requests.size + 1
    this.#requests.set(requestId, request as unknown as PendingRequest<RequestEvent>)
    this.play({ ...event, requestId } as unknown as GroupEvent)
    return request
  }

  play(event: GroupEvent): void {
    for (const effect of step(this.group, event, this.world)) {
      switch (effect.kind) {
        case 'persist':
          this.records.push(throughBytes(effect.record))
          break
        case 'reply':
          this.#requests.get(effect.requestId)!.answer(effect.outcome as never)
          break
        case 'arm':
          if (effect.onlyIfIdle && this.timers.has(effect.timer)) break
          this.timers.set(effect.timer, effect.at)
          break
        case 'disarm':
          this.timers.delete(effect.timer)
          break
        case 'history':
          this.history.push(effect.event)
      }
    }
  }

  /** Moves the clock and fires the timers that are due, in their order. */
  advance(ms: number): void {
    const until = this.now + ms
    for (;;) {
      const [next] = [...this.timers].sort((a, b) => a[1] - b[1])
      if (next === undefined || next[1] > until) break
      this.timers.delete(next[0])
      this.now = Math.max(this.now, next[1])
      this.play({ kind: 'timeout', timer: next[0] })
    }
    this.now = until
  }

  deleteTopic(name: string): void {
    this.topics.delete(name)
    this.topicsVersion++
  }

  /** A new coordinator loads the group from its records. Waiting requests are lost. */
  failover(): void {
    this.group = this.replayed()
    this.timers.clear()
    this.#requests = new Map(
      [...this.#requests].map(([requestId]) => [requestId, new PendingRequest()]),
    )
    this.play({ kind: 'topics-deleted', topics: null })
    this.play({ kind: 'loaded' })
  }

  replayed(): Group {
    const groups = new Map<string, Group>()
    for (const record of this.records) replay(groups, record)
    completeReplay(groups)
    return groups.get(this.group.id) ?? newGroup(this.group.id)
  }

  kinds(): string[] {
    return this.records.map(({ kind, value }) => (value === null ? `${kind} deleted` : kind))
  }
}

function throughBytes(record: GroupRecord): GroupRecord {
  const { key, value } = encodeRecord(record)
  return decodeRecord(key, value)!
}

export function topicId(name: string): string {
  return Buffer.from(name.padEnd(16, '.')).toString('base64url')
}
