/**
 * Threads of a few processes come, go, die and lose messages, while the coordinator moves and the
 * topics grow. No task is ever active twice or twice in one process, and in the end all tasks run.
 */
import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import {
  forEachRole,
  noTasks,
  roles,
  sameTasks,
  type Tasks,
} from '../../../src/groups/streams/tasks.ts'
import { SeededRandom } from '../../sim/random.ts'
import { GroupHarness, streamsDefaults } from '../harness.ts'
import {
  durable,
  joining,
  reporting,
  stateIn,
  streamsHeartbeat,
  tasksIn,
} from './streams-client.ts'
import { listed, topology } from './topologies.ts'

beforeAll(() => loadGroupType('streams'))

const seeds = Number(process.env.JACKDAW_STREAMS_SEEDS ?? 40)
const stepsPerSeed = 300
const application = topology({
  0: { reads: ['t'], writes: ['by-key'] },
  1: { rereads: ['by-key'], changelogs: ['log'] },
})

/** Like a thread of Kafka Streams, it needs time to give up a task, and reports only changes. */
class SlowThread {
  epoch = 0
  /** What the last response has told. */
  wanted: Tasks = noTasks
  owned: Tasks = noTasks
  /** Null after a failure: the coordinator may not know the tasks. */
  reported: Tasks | null = null
  readonly id: string
  readonly processId: string

  constructor(id: string, processId: string) {
    this.id = id
    this.processId = processId
  }

  beat(harness: GroupHarness, { losesResponse = false } = {}): void {
    const { id: memberId, epoch: memberEpoch, owned, processId } = this
    const isKnown = this.reported !== null && sameTasks(this.reported, owned)
    const fields =
      memberEpoch === 0
        ? { ...joining, topology: application, processId }
        : isKnown
          ? {}
          : reporting(owned)
    const { error, accepted } = streamsHeartbeat(harness, { ...fields, memberId, memberEpoch })
    this.reported = losesResponse ? null : owned
    if (losesResponse) return
    if (accepted === null) {
      expect(['FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID']).toContain(error)
      Object.assign(this, { epoch: 0, wanted: noTasks, owned: noTasks })
      return
    }
    this.epoch = accepted.memberEpoch
    if (accepted.tasks !== null) this.wanted = tasksIn(accepted.tasks)
    this.owned = union(owned, this.wanted)
  }

  giveUpTasks(): void {
    this.owned = this.wanted
  }
}

const union = (a: Tasks, b: Tasks): Tasks =>
  forEachRole((role) => {
    const both = new Map(a[role])
    for (const [id, more] of b[role]) both.set(id, new Set([...(both.get(id) ?? []), ...more]))
    return both
  })

const namesOf = (tasks: Tasks['active']) => listed(tasks).split(' ').filter(Boolean)

class Run {
  readonly threads = new Set<SlowThread>()
  readonly log: string[] = []
  readonly harness: GroupHarness
  readonly #random: SeededRandom
  standbyReplicas = 1
  partitions = 3

  constructor(seed: number) {
    this.#random = new SeededRandom(seed)
    const delays = { initialRebalanceDelayMs: 3000 * (seed % 2), assignmentIntervalMs: 1000 }
    this.harness = new GroupHarness({
      streams: () => ({ ...streamsDefaults, ...delays, standbyReplicas: this.standbyReplicas }),
    })
    this.resize(['t', 'by-key', 'log'])
  }

  resize(topics: readonly string[]): void {
    for (const name of topics) this.harness.topic(name, this.partitions)
  }

  add(): void {
    const thread = new SlowThread(`m${this.log.length}`, `p${this.#random.below(3)}`)
    this.threads.add(thread)
    this.log.push(`${thread.id} starts in ${thread.processId}`)
  }

  step(): void {
    const { harness, threads } = this
    const random = this.#random
    if (threads.size === 0 || (threads.size < 6 && random.chance(0.05))) return this.add()
    const thread = random.pick([...threads])
    const leave = { memberId: thread.id, memberEpoch: -1 }
    const actions: [weight: number, what: string, act: () => unknown][] = [
      [45, 'sends a heartbeat', () => thread.beat(harness)],
      [12, 'loses a response', () => thread.beat(harness, { losesResponse: true })],
      [20, 'gives up tasks', () => thread.giveUpTasks()],
      [2, 'leaves', () => threads.delete(thread) && streamsHeartbeat(harness, leave)],
      [1, 'dies', () => threads.delete(thread)],
      [14, 'waits', () => harness.advance(random.below(random.chance(0.1) ? 40_000 : 2000))],
      [2, 'sees the coordinator move', () => this.#failover()],
      [1, 'sees other standbys', () => Object.assign(this, { standbyReplicas: random.below(3) })],
      [1, 'sees the source grow', () => this.#grow()],
      [2, 'sees the internal topics grow', () => this.resize(['by-key', 'log'])],
    ]
    let drawn = random.below(100)
    const [, what, act] = actions.find(([weight]) => {
      drawn -= weight
      return drawn < 0
    })!
    this.log.push(`${thread.id} ${what}`)
    act()
  }

  #grow(): void {
    this.partitions++
    this.resize(['t'])
  }

  #failover(): void {
    const { group } = this.harness
    this.harness.failover()
    if (group.streams !== null) expect(durable(this.harness.group)).toEqual(durable(group))
  }

  /** A thread that has timed out may still run its tasks. Its commits are refused. */
  copiesTooMany(): string[] {
    const members = this.harness.group.streams?.members
    const claims = [...this.threads]
      .filter(({ id }) => members?.has(id))
      .flatMap(({ owned, processId }) => [
        ...namesOf(owned.active).map((task) => `${task} active`),
        ...roles.flatMap((role) => namesOf(owned[role])).map((task) => `${task} in ${processId}`),
      ])
    return claims.filter((claim, index) => claims.indexOf(claim) < index)
  }

  /** Nothing fails any more, for longer than the session of a dead thread. */
  calmDown(): void {
    this.add()
    this.resize(['by-key', 'log'])
    for (let round = 0; round < 20; round++) {
      for (const thread of this.threads) {
        thread.beat(this.harness)
        thread.giveUpTasks()
      }
      this.harness.advance(5000)
    }
  }
}

test.each(Array.from({ length: seeds }, (_, index) => index + 1))('seed %i', (seed) => {
  const run = new Run(seed)
  const story = () => `after: ${run.log.slice(-30).join(', ')}`
  for (let step = 0; step < stepsPerSeed; step++) {
    run.step()
    const wrong = run.copiesTooMany()
    if (wrong.length > 0) expect(wrong, story()).toEqual([])
  }
  run.calmDown()
  expect([stateIn(run.harness), run.copiesTooMany()], story()).toEqual(['Stable', []])
  const threads = [...run.threads]
  const count = (role: keyof Tasks) => threads.flatMap(({ owned }) => namesOf(owned[role])).length
  const processes = new Set(threads.map(({ processId }) => processId)).size
  expect([count('active'), count('standby')], story()).toEqual([
    2 * run.partitions,
    Math.min(run.standbyReplicas, processes - 1) * run.partitions,
  ])
})
