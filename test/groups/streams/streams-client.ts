/** Requests of the members of a streams group. */
import type {
  ListedTasks,
  StreamsHeartbeatEvent,
  StreamsHeartbeatOutcome,
} from '../../../src/groups/streams/events.ts'
import { stateOf } from '../../../src/groups/streams/state.ts'
import {
  forEachRole,
  noTasks,
  type Tasks,
  taskIdsOf,
  tasksFrom,
} from '../../../src/groups/streams/tasks.ts'
import type { StreamsConfig } from '../../../src/groups/world.ts'
import { GroupHarness, streamsDefaults } from '../harness.ts'
import { listed, topology } from './topologies.ts'

export type Given = Partial<StreamsHeartbeatEvent>

/** Three tasks with a state. */
export const counting = topology({ 0: { reads: ['t'], changelogs: ['log'] } })

/** Has all topics of `counting`. */
export function streamsHarness(config: Partial<StreamsConfig> = {}): GroupHarness {
  const harness = new GroupHarness({ streams: () => ({ ...streamsDefaults, ...config }) })
  harness.topic('log', 3)
  return harness
}

export const reporting = (tasks: Tasks): Given => ({
  reported: forEachRole((role) => taskIdsOf(tasks[role])),
})

export const joining: Given = {
  memberEpoch: 0,
  rebalanceTimeoutMs: 30_000,
  topology: counting,
  ...reporting(noTasks),
}

export function streamsHeartbeat(harness: GroupHarness, given: Given): StreamsHeartbeatOutcome {
  return harness.request({
    kind: 'streams-heartbeat',
    apiVersion: 0,
    client: { clientId: 'c', clientHost: '/127.0.0.1' },
    memberId: 'm',
    memberEpoch: 0,
    endpointEpoch: 0,
    rebalanceTimeoutMs: -1,
    instanceId: null,
    rackId: null,
    topology: null,
    reported: { active: null, standby: null, warmup: null },
    processId: null,
    endpoint: null,
    tags: null,
    taskOffsets: null,
    taskEndOffsets: null,
    shutdownApplication: false,
    ...given,
  }).outcome
}

export const tasksIn = (tasks: ListedTasks): Tasks =>
  forEachRole((role) => tasksFrom(tasks[`${role}Tasks`]))

/** A member that takes and gives up tasks as soon as it is told to. */
export class Thread {
  epoch = 0
  tasks: Tasks = noTasks
  readonly id: string
  readonly #harness: GroupHarness
  readonly #joining: Given

  constructor(harness: GroupHarness, id: string, given: Given = {}) {
    this.#harness = harness
    this.id = id
    this.#joining = { ...joining, processId: id, ...given }
  }

  get active(): string {
    return listed(this.tasks.active)
  }

  /** Throws if the heartbeat is refused. */
  beat(given: Given = {}): NonNullable<StreamsHeartbeatOutcome['accepted']> {
    const usual = this.epoch === 0 ? this.#joining : reporting(this.tasks)
    const request = { ...usual, memberId: this.id, memberEpoch: this.epoch, ...given }
    const { error, message, accepted } = streamsHeartbeat(this.#harness, request)
    if (accepted === null) throw new Error(`${error}: ${message}`)
    this.epoch = accepted.memberEpoch
    if (accepted.tasks !== null) this.tasks = tasksIn(accepted.tasks)
    return accepted
  }

  leave(given: Given = {}): void {
    this.beat({ memberEpoch: -1, ...given })
  }
}

export const stateIn = ({ group }: GroupHarness) => stateOf(group.streams!)

/** The threads send heartbeats until the group is stable. */
export function settle(harness: GroupHarness, threads: readonly Thread[]): void {
  for (let round = 0; round < 10; round++) {
    for (const thread of threads) thread.beat()
    if (stateIn(harness) === 'Stable') return
  }
  throw new Error(`the group stays ${stateIn(harness)}`)
}

export function stableThreads(harness: GroupHarness, ...ids: string[]): Thread[] {
  const threads = ids.map((id) => new Thread(harness, id))
  settle(harness, threads)
  return threads
}

/** What must be the same after a load. */
export function durable({ streams }: GroupHarness['group']) {
  const {
    configured,
    seenTopicsVersion,
    awaitsMembers,
    shutdownBy,
    endpointEpoch,
    membersBehind,
    offsets,
    ...rest
  } = streams!
  return rest
}
