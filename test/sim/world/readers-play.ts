/**
 * Plays one seed of a group with real consumers of either protocol. Brokers fail, and members join,
 * leave, crash and pause. Every record must be read, no member may start before the committed
 * offset, and the group must settle.
 */
import { groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import type { ConsumerOptions } from '../../../src/client/consumer/settings.ts'
import { reached } from '../reach.ts'
import type { Trace } from '../trace.ts'
import { ensure } from './history.ts'
import { LedgerWorld, soonMs } from './ledger-world.ts'
import { faultOf } from './play.ts'
import { Ledger, Reader } from './reader.ts'
import { chooseShape } from './shape.ts'
import { topic } from './topics.ts'

const partitionCount = 6
const instanceIds = ['a', 'b', 'c', 'd']
const everyMs = 1200
const restartMs = 500
const askEveryMs = 200
const groupId = 'readers'

const classic = (...assignors: string[]): ConsumerOptions => ({
  groupProtocol: 'classic',
  assignors,
})
const ofKip848: ConsumerOptions = { groupProtocol: 'consumer' }

/** The seed chooses one of these rows. Each new member takes one of its entries. */
const crowds: readonly (readonly ConsumerOptions[])[] = [
  [ofKip848],
  [classic('range')],
  [classic('cooperative-sticky')],
  // The group changes its protocol with its members.
  [ofKip848, classic('range', 'cooperative-sticky')],
  [classic('roundrobin')],
  [classic('sticky')],
]
/**
 * In a third of the worlds the members are static. Cooperative members are never static: if one
 * crashes between giving partitions back and joining again, it is replaced without a rebalance, and
 * those partitions have no owner, in Apache Kafka too.
 */
const isStatic = (seed: number, kinds: readonly ConsumerOptions[]) =>
  Math.floor(seed / crowds.length) % 3 === 1 &&
  !kinds.some(({ assignors }) => assignors?.includes('cooperative-sticky'))

class Crowd {
  readonly ledger = new Ledger()
  readonly world: LedgerWorld
  readonly #kinds: readonly ConsumerOptions[]
  readonly #isStatic: boolean
  members: Reader[] = []
  #left: Reader[] = []
  #count = 0
  #isOver = false

  constructor(world: LedgerWorld, seed: number) {
    this.world = world
    this.#kinds = crowds[seed % crowds.length]!
    this.#isStatic = isStatic(seed, this.#kinds)
  }

  enter(): void {
    if (this.members.length === instanceIds.length) return
    const { brokers, time, net, random } = this.world
    const taken = new Set(this.members.map(({ instanceId }) => instanceId))
    const groupInstanceId = this.#isStatic ? instanceIds.find((id) => !taken.has(id))! : null
    const reader = new Reader({
      name: `reader${++this.#count}`,
      groupId,
      consumer: { ...random.pick(this.#kinds), groupInstanceId },
      ledger: this.ledger,
      brokers: brokers.map(({ id }) => id),
      time,
      net,
      random,
    })
    this.members.push(reader)
    reader.run()
  }

  /** Lets members come and go until `end`. */
  begin(): void {
    const { time, random } = this.world
    time.after(random.number() * 2 * everyMs, () => {
      if (this.#isOver) return
      this.#happen()
      this.begin()
    })
  }

  end(): void {
    this.#isOver = true
    while (this.members.length < 2) this.enter()
  }

  #happen(): void {
    this.check()
    if (this.members.length === 0) return this.enter()
    const { random, time } = this.world
    const victim = random.pick(this.members)
    switch (random.pick(['come', 'come', 'leave', 'die', 'stand still'] as const)) {
      case 'come':
        return this.enter()
      case 'leave':
        if (this.members.length > 1) this.leave(victim)
        return
      case 'die':
        this.#kill(victim)
        return this.enter()
      case 'stand still':
        victim.machine.pause()
        time.after(random.number() * 8000, () => victim.machine.resume())
    }
  }

  leave(reader: Reader): void {
    this.members = this.members.filter((each) => each !== reader)
    this.#left.push(reader)
    reader.close()
  }

  #kill(reader: Reader): void {
    this.members = this.members.filter((each) => each !== reader)
    reader.kill()
  }

  /**
   * Throws the failure of a member, if there is one. A member that was refused restarts after a
   * while, as a supervisor would restart it.
   */
  check(): void {
    for (const reader of this.members.filter(({ isRefused }) => isRefused)) {
      this.#kill(reader)
      this.world.time.after(restartMs, () => this.enter())
    }
    for (const { failure } of [...this.members, ...this.#left]) if (failure !== null) throw failure
  }

  /** True if every partition belongs to exactly one member. */
  get isSettled(): boolean {
    const owned = this.members.flatMap(({ consumer }) =>
      consumer.assignment().map(({ partition }) => partition),
    )
    return owned.length === partitionCount && new Set(owned).size === partitionCount
  }

  get isGone(): boolean {
    return this.#left.every(({ isGone }) => isGone)
  }
}

/**
 * The sum of the committed offsets, which is asked again and again. The coordinator may have taken
 * a commit whose response was lost.
 */
function committedOf({ client: { admin, machine } }: LedgerWorld): () => number {
  let total = 0
  const ask = async () => {
    const found = (await groupOffsets(admin, new Map([[groupId, null]]))).get(groupId)
    const results = found?.ok ? found.value.map(({ result }) => result) : []
    total = results.reduce((sum, result) => sum + (result.ok ? Number(result.value.offset) : 0), 0)
    machine.after(askEveryMs, ask)
  }
  void ask()
  return () => total
}

async function play(world: LedgerWorld, seed: number): Promise<void> {
  const { client, random, trouble } = world
  await world.prepare(partitionCount, () => client.open(topic))
  let isWriting = true
  const writing = () => {
    if (!isWriting) return
    client.write(random.below(partitionCount))
    client.machine.after(random.number() * 50, writing)
  }
  writing()
  const crowd = new Crowd(world, seed)
  for (let i = 0; i < 3; i++) crowd.enter()
  const until = (what: string, condition: () => boolean) =>
    world.until(soonMs, what, () => {
      crowd.check()
      return condition()
    })
  await until('a member commits', () => crowd.ledger.commits > 0)
  world.aimedApis.push('OffsetCommit')
  trouble.begin()
  crowd.begin()
  await world.run(8000)
  await trouble.outlast()
  trouble.end()
  crowd.end()
  isWriting = false
  await until('all is acknowledged', () => client.acknowledged.size === client.written.length)
  const written = () => client.written.length
  await until('all is read', () => crowd.ledger.read.size >= written())
  await until('the group settles', () => crowd.isSettled)
  const committed = committedOf(world)
  await until('all is committed', () => committed() === written())
  for (const each of [...crowd.members]) crowd.leave(each)
  await until('all have left', () => crowd.isGone)
  ensure(crowd.ledger.read.size === written(), 'records were read that were never written')
  if (crowd.ledger.handOvers > 0) reached.add('a member continued the partition of another one')
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playReadersSeed(seed: number, trace?: Trace): Promise<string | null> {
  const world = new LedgerWorld({
    seed,
    shape: chooseShape(seed),
    voters: 3,
    others: seed % 2,
    troubleMs: 0,
    trace,
  })
  return faultOf(seed, world, play(world, seed))
}
