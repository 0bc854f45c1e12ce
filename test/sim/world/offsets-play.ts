/**
 * Plays one seed of committed offsets. Topics are deleted and created again while transactions with
 * offsets for them are open, and while coordinators move.
 */
import type { Trace } from '../trace.ts'
import { ensure } from './history.ts'
import { Keeper } from './keeper.ts'
import { LedgerWorld, soonMs } from './ledger-world.ts'
import { faultOf } from './play.ts'
import { chooseShape } from './shape.ts'
import { partitions } from './topics.ts'

async function play(world: LedgerWorld): Promise<void> {
  const { brokers, time, net, random, trouble } = world
  await world.prepare(partitions)
  const keepers = ['a', 'b', 'c'].map(
    (name) =>
      new Keeper({
        name,
        transactionalId: name,
        brokers: brokers.map(({ id }) => id),
        time,
        net,
        random,
      }),
  )
  const until = (what: string, condition: () => boolean) =>
    world.until(soonMs, what, () => {
      for (const { failure } of keepers) if (failure !== null) throw failure
      return condition()
    })
  for (const each of keepers) void each.run()
  await until('offsets are committed', () => keepers.every(({ commits }) => commits > 0))
  world.aimedApis.push('OffsetCommit', 'DeleteTopics')
  trouble.begin()
  await world.run(8000)
  // About half of the clients stop and delete their topic while there are still failures.
  for (const each of keepers) each.isOver = random.chance(0.5)
  await world.run(2000)
  await trouble.outlast()
  trouble.end()
  for (const each of keepers) each.isOver = true
  await until('all have ended', () => keepers.every(({ isIdle }) => isIdle))
  const left: string[] = []
  let asked = 0
  for (const each of keepers) {
    void each.leftovers().then((names) => {
      left.push(...names)
      asked++
    })
  }
  await until('all clients have listed their offsets', () => asked === keepers.length)
  ensure(left.length === 0, `deleted topics have offsets: ${left}`)
  ensure(
    keepers.some(({ late }) => late > 0),
    'no transaction outlived its topic',
  )
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playOffsetsSeed(seed: number, trace?: Trace): Promise<string | null> {
  const world = new LedgerWorld({
    seed,
    shape: chooseShape(seed),
    voters: 3,
    others: seed % 2,
    troubleMs: 0,
    trace,
  })
  return faultOf(seed, world, play(world))
}
