// @module-tag slow-file
/**
 * A quorum of five voters survives the loss of two, even if both die at once and one of them is the
 * active controller.
 */
import { afterEach, expect, test } from 'vitest'
import { activeController } from '../../../src/client/admin/cluster.ts'
import { describeQuorum } from '../../../src/client/admin/quorum.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { flowing, inSync, judged } from '../../chaos/chaos.ts'
import { readAll } from '../../chaos/reading.ts'
import { Gaps, libraryWriter, pipeWriter } from '../../chaos/writers.ts'
import { type Jackdaw, jackdawCommand, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { runChecked } from '../../support/processes.ts'
import { retryUntil } from '../../support/retry-until.ts'

const [topic, partitions] = ['kept', 10]
const writeEveryMs = 5
const all = [1, 2, 3, 4, 5]

let jackdaw: Jackdaw
let admin: Cluster
const begin = async (brokers: number) => {
  jackdaw = await startJackdaw({ brokers })
  admin = new Cluster({ bootstrap: parseBootstrap(jackdaw.bootstrap) })
}
afterEach(async () => {
  admin.close()
  await jackdaw.stop()
})

/**
 * The voters, and those whose log reaches the high watermark. The high watermark alone needs only a
 * majority.
 */
const votersWithAll = async () => {
  const { voters, highWatermark } = await describeQuorum(admin)
  const complete = voters.filter(({ logEndOffset }) => logEndOffset >= highWatermark)
  return { voters: ids(voters), complete: ids(complete) }
}

const ids = (of: readonly { id: number }[]) => of.map(({ id }) => id).sort((a, b) => a - b)

const allVoteWithAll = () =>
  retryUntil(votersWithAll, (seen) =>
    Object.values(seen).every((each) => each.join() === all.join()),
  )

test('five voters accept writes after two were killed at once, and then two others', async () => {
  await begin(5)
  await allVoteWithAll()
  await twoDie(2)
}, 300_000)

test('a cluster grows from three voters to five, and survives the loss of two', async () => {
  await begin(3)
  for (const _ of [4, 5])
    await runChecked(jackdawCommand('jackdaw', ['broker', 'add'], jackdaw.env)!)
  await allVoteWithAll()
  await twoDie(1)
}, 300_000)

/**
 * Kills the active controller and another voter, `times` times, while two producers write. Then
 * starts all again and checks that no record is lost.
 */
async function twoDie(times: number): Promise<void> {
  await createTopics(admin, [{ name: topic, partitions, replicationFactor: 3 }])
  await inSync(admin)
  const gaps = new Gaps()
  const writers = [await libraryWriter(jackdaw, topic, gaps), pipeWriter(jackdaw, topic)]
  let written = 0
  const timer = setInterval(() => {
    for (const writer of writers) writer.write()
    written += writers.length
  }, writeEveryMs)
  try {
    for (let time = 0; time < times; time++) {
      await flowing(gaps)
      const controller = (await activeController(admin))!
      // One of the two brokers that were added to the cluster of three.
      const other = all.filter((id) => id !== controller).at(-1 - time)!
      await jackdaw.kill(controller, other)
      await flowing(gaps)
      const name = `while-two-are-away-${time}`
      await createTopics(admin, [{ name, partitions: 3, replicationFactor: 3 }])
      await retryUntil(
        () => activeController(admin),
        (now) => now !== controller,
      )
      await jackdaw.startBrokers(controller, other)
      await inSync(admin)
      await allVoteWithAll()
    }
  } finally {
    clearInterval(timer)
  }
  const finished = await Promise.all(writers.map((writer) => writer.finish()))
  const acknowledged = finished.flatMap((each) => each.acknowledged)
  expect(acknowledged).toHaveLength(written)
  const found = await readAll(jackdaw, topic, partitions)
  expect(judged(found, acknowledged)).toEqual({ lost: [], duplicated: [], reordered: [] })
}
