/**
 * Plays one seed of a share group. Brokers fail, so that leaders and coordinators change. Workers
 * come, leave, die and hang with records in hand. No acknowledged record may be delivered again, no
 * other record may be lost, and at the end the group has no lag.
 */
import { incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { shareGroupOffsets } from '../../../src/client/admin/share-groups.ts'
import type { Trace } from '../trace.ts'
import { ensure } from './history.ts'
import { LedgerWorld, soonMs } from './ledger-world.ts'
import { faultOf } from './play.ts'
import { chooseShape } from './shape.ts'
import { deliveryCountMax, ShareLedger } from './share-ledger.ts'
import { CarelessWorker, groupId, lockMs, Worker } from './share-workers.ts'
import { topic } from './topics.ts'

const partitions = [0, 1, 2]
const workersMax = 5
const everyMs = 800

const properties = {
  'group.share.min.session.timeout.ms': '1000',
  'group.share.session.timeout.ms': '3000',
  'group.share.min.heartbeat.interval.ms': '100',
  'group.share.heartbeat.interval.ms': '500',
  'group.share.min.record.lock.duration.ms': String(lockMs),
  'group.share.record.lock.duration.ms': String(lockMs),
  'group.share.delivery.count.limit': String(deliveryCountMax),
  'group.share.partition.max.record.locks': '100',
  'share.coordinator.state.topic.num.partitions': '2',
  'share.coordinator.state.topic.replication.factor': '3',
  'share.coordinator.snapshot.update.records.per.snapshot': '20',
  'share.coordinator.state.topic.prune.interval.ms': '1000',
}

class Crew {
  readonly #world: LedgerWorld
  readonly #ledger: ShareLedger
  #workers: Worker[] = []
  #count = 0
  #isOver = false

  constructor(world: LedgerWorld, ledger: ShareLedger) {
    this.#world = world
    this.#ledger = ledger
    for (let i = 0; i < 3; i++) this.#hire()
  }

  /** Lets workers come and go until `end`. */
  begin(): void {
    const { time, random } = this.#world
    time.after(random.number() * 2 * everyMs, () => {
      if (this.#isOver) return
      this.#happen()
      this.begin()
    })
  }

  end(): void {
    this.#isOver = true
  }

  #hire(): void {
    if (this.#workers.length === workersMax) return
    this.#workers.push(new Worker(`worker${++this.#count}`, this.#world, this.#ledger).start())
  }

  #happen(): void {
    const { random, time, trace } = this.#world
    const victim = random.pick(this.#workers)
    const fate = random.pick(['gets help', 'leaves', 'dies', 'pauses', 'hangs'] as const)
    trace.add(victim.machine.name, fate)
    if (fate === 'gets help') return this.#hire()
    if (fate === 'leaves') victim.leave()
    else if (fate === 'dies') victim.kill()
    else victim.machine.pause()
    if (fate === 'pauses') {
      return void time.after(random.number() * 4 * lockMs, () => victim.machine.resume())
    }
    this.#workers = this.#workers.filter((each) => each !== victim)
    this.#hire()
  }
}

/** Asks again and again whether the share state has no lag. */
function watchLag({ client: { admin, machine }, trace }: LedgerWorld): () => boolean {
  let isDone = false
  const ask = async () => {
    const found = (await shareGroupOffsets(admin, [groupId])).get(groupId)
    const offsets = found?.ok ? found.value : []
    trace.add(
      'client',
      'sees the lags',
      offsets.map(({ partition, startOffset, lag }) => ({ partition, startOffset, lag })),
    )
    isDone = offsets.filter(({ lag }) => lag === 0n).length === partitions.length
    if (!isDone) machine.after(200, ask)
  }
  void ask()
  return () => isDone
}

/** The group has chosen its start, and has not acknowledged anything yet. */
async function killLeaderOfFirstRecord(world: LedgerWorld, ledger: ShareLedger): Promise<void> {
  const partition = partitions.find((each) => ledger.firstDelivered(each) !== null)!
  const leader = world.brokers.find(({ node }) => node?.replicas.get(topic, partition)?.leading)!
  leader.kill()
  await world.run(100)
  leader.start()
}

async function play(world: LedgerWorld, startsAt: 'earliest' | 'latest'): Promise<void> {
  const { client, random, trouble } = world
  const until = (what: string, condition: () => boolean) => world.until(soonMs, what, condition)
  await world.prepare(partitions.length, async () => {
    const change = { operation: 'set', name: 'share.auto.offset.reset', value: startsAt } as const
    await incrementalAlterConfigs(
      client.admin,
      new Map([[{ type: 'group', name: groupId }, [change]]]),
    )
    await client.open(topic)
  })
  await world.run(1000)
  let isWriting = true
  const writing = () => {
    if (!isWriting) return
    client.write(random.below(partitions.length))
    client.machine.after(random.number() * 50, writing)
  }
  writing()
  const ledger = new ShareLedger(world, partitions.length)
  const crew = new Crew(world, ledger)
  await until('a worker gets a record', () =>
    partitions.some((p) => ledger.firstDelivered(p) !== null),
  )
  if (startsAt === 'latest') await killLeaderOfFirstRecord(world, ledger)
  const careless = new CarelessWorker('careless', world, ledger).start()
  trouble.begin()
  crew.begin()
  await world.run(8000)
  await trouble.outlast()
  trouble.end()
  crew.end()
  careless.leave()
  await until('all partitions are read', () =>
    partitions.every((p) => ledger.firstDelivered(p) !== null),
  )
  isWriting = false
  await until('all is written', () => client.acknowledged.size === client.written.length)
  await until('all replicas are in sync', () => world.inSync())
  await until('the group has no lag', watchLag(world))
  // Only the share state can tell the next leaders what is acknowledged.
  for (const broker of world.brokers) broker.node?.shareLeader?.clear()
  await world.run(3 * lockMs)
  await until('all partitions have leaders', () => world.inSync())
  for (const partition of partitions) {
    const from = startsAt === 'earliest' ? 0 : ledger.firstDelivered(partition)!
    const to = Number(world.leading(topic, partition)!.logEndOffset)
    const lost = ledger.firstLost(partition, { from, to })
    ensure(lost === null, `nobody has worked on record ${lost} of partition ${partition}`)
  }
  ensure(ledger.confirmations > 0, 'no acknowledgement was confirmed')
  ensure(ledger.redeliveries > 0, 'no record was delivered again')
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playSharesSeed(seed: number, trace?: Trace): Promise<string | null> {
  const options = {
    seed,
    shape: chooseShape(seed),
    voters: 3,
    others: seed % 2,
    troubleMs: 0,
    properties,
    trace,
  }
  const world = new LedgerWorld(options)
  return faultOf(seed, world, play(world, seed % 3 === 0 ? 'latest' : 'earliest'))
}
