/** The groups of a scripted cluster: the broker's handlers and the core, but no log. */
import type { Broker } from '../../../src/broker/broker.ts'
import consumerGroupHeartbeat from '../../../src/broker/handlers/consumer-group-heartbeat.ts'
import type { Handler } from '../../../src/broker/handlers/handler.ts'
import heartbeat from '../../../src/broker/handlers/heartbeat.ts'
import joinGroup from '../../../src/broker/handlers/join-group.ts'
import leaveGroup from '../../../src/broker/handlers/leave-group.ts'
import offsetCommit from '../../../src/broker/handlers/offset-commit.ts'
import offsetFetch from '../../../src/broker/handlers/offset-fetch.ts'
import syncGroup from '../../../src/broker/handlers/sync-group.ts'
import type { GroupEvent, OutcomeOf, RequestEvent } from '../../../src/groups/events.ts'
import { type Group, newGroup } from '../../../src/groups/group.ts'
import { step } from '../../../src/groups/step.ts'
import { topicHash } from '../../../src/groups/topic-hash.ts'
import type { Topic, World } from '../../../src/groups/world.ts'
import type { Cancel } from '../../../src/host/clock.ts'
import { defaults } from '../../groups/harness.ts'
import type { ScriptedCluster } from './scripted-cluster.ts'
import { pass } from './time.ts'

const served: readonly Handler[] = [
  ...[joinGroup, syncGroup, heartbeat, leaveGroup, consumerGroupHeartbeat],
  ...[offsetCommit, offsetFetch],
]

type Timer = { readonly delayMs: number; readonly fire: () => void; cancel: Cancel }

export class ScriptedGroups {
  readonly groups = new Map<string, Group>()
  /** Called after every request: whether to lose its response. */
  isLost: (api: string, request: unknown) => boolean = () => false
  /** Called before every request: whether to close the connection instead of handling it. */
  refuses: (api: string, request: unknown) => boolean = () => false
  /** Called before every request: whether never to answer it. */
  isSilent: (api: string) => boolean = () => false
  readonly #cluster: ScriptedCluster
  readonly #timers = new Map<string, Timer>()
  readonly #asks = new Map<number, (outcome: never) => void>()
  #lastAsk = 0
  #ids = 0

  constructor(cluster: ScriptedCluster) {
    this.#cluster = cluster
    const groups = {
      request: <E extends RequestEvent>(id: string, event: E) => this.ask(id, event),
      memberId: () => `made-${++this.#ids}`,
      memberUuid: () => `${++this.#ids}`,
      heard: () => {},
    }
    const broker = {
      groups,
      rollback: { hasOccurred: false },
      image: { features: new Map([['group.version', 1]]) },
      settings: new Map([['group.coordinator.rebalance.protocols', ['classic', 'consumer']]]),
    } as unknown as Broker
    for (const { api, handle } of served) {
      cluster.brokers.get(cluster.coordinator)!.on(api, async (request, call) => {
        if (this.isSilent(api.name)) return new Promise(() => {})
        if (this.refuses(api.name, request)) {
          call.drop()
          return null
        }
        const context = {
          apiVersion: call.version,
          clientId: call.clientId,
          clientHost: '127.0.0.1',
          access: null,
        }
        const answer = await handle(broker, request, context as never)
        if (!this.isLost(api.name, request)) return answer
        call.drop()
        return null
      })
    }
  }

  ask<E extends RequestEvent>(groupId: string, event: E): Promise<OutcomeOf<E>> {
    return new Promise((resolve) => {
      const requestId = ++this.#lastAsk
      this.#asks.set(requestId, resolve as (outcome: never) => void)
      this.#play(groupId, { ...event, requestId } as GroupEvent)
    })
  }

  committed(groupId: string, topic: string): Map<number, bigint> {
    const partitions = this.groups.get(groupId)?.offsets.get(topic) ?? new Map()
    return new Map([...partitions].map(([partition, { offset }]) => [partition, offset]))
  }

  /** Stops the coordinator for a while. Its timers then start again, as after loading a group. */
  async away(ms: number): Promise<void> {
    const { net, brokers, coordinator, clock } = this.#cluster
    const address = `b${coordinator}:9092`
    for (const timer of this.#timers.values()) timer.cancel()
    net.unreachable.add(address)
    brokers.get(coordinator)!.dropAll()
    await pass(clock, ms)
    for (const timer of this.#timers.values()) {
      timer.cancel = clock.schedule(timer.delayMs, timer.fire)
    }
    net.unreachable.delete(address)
  }

  #play(groupId: string, event: GroupEvent): void {
    const group = this.groups.get(groupId) ?? newGroup(groupId)
    this.groups.set(groupId, group)
    for (const effect of step(group, event, this.#world())) {
      switch (effect.kind) {
        case 'reply':
          this.#asks.get(effect.requestId)!(effect.outcome as never)
          this.#asks.delete(effect.requestId)
          break
        case 'arm':
          this.#arm(groupId, effect)
          break
        case 'disarm':
          this.#timers.get(`${groupId} ${effect.timer}`)?.cancel()
          this.#timers.delete(`${groupId} ${effect.timer}`)
      }
    }
  }

  #arm(
    groupId: string,
    { timer, at, onlyIfIdle }: { timer: string; at: number; onlyIfIdle?: boolean },
  ): void {
    const { clock } = this.#cluster
    const key = `${groupId} ${timer}`
    if (onlyIfIdle && this.#timers.has(key)) return
    this.#timers.get(key)?.cancel()
    const fire = () => {
      this.#timers.delete(key)
      this.#play(groupId, { kind: 'timeout', timer })
    }
    const delayMs = at - clock.now()
    this.#timers.set(key, { delayMs, fire, cancel: clock.schedule(delayMs, fire) })
  }

  #world(): World {
    const topics = new Map<string, Topic>()
    for (const [name, { id, partitions }] of this.#cluster.topics) {
      const racks = partitions.map(() => [])
      const hash = topicHash({ id, name, racks })
      topics.set(name, { id, name, partitionCount: partitions.length, hash })
    }
    const all = [...topics.values()]
    return {
      now: this.#cluster.clock.now(),
      config: {
        ...defaults,
        groupMinSessionTimeoutMs: 1000,
        consumer: () => ({
          sessionTimeoutMs: 6000,
          heartbeatIntervalMs: 500,
          assignmentIntervalMs: 0,
        }),
      },
      topics: {
        byName: (name) => topics.get(name),
        byId: (wanted) => all.find(({ id }) => id === wanted),
        names: () => topics.keys(),
        namesVersion: all.reduce((sum, { partitionCount }) => sum + 1 + partitionCount, 0),
        version: all.reduce((sum, { partitionCount }) => sum + 1 + partitionCount, 0),
        offset: 1n,
      },
    }
  }
}
