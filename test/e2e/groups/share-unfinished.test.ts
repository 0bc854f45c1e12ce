// @module-tag slow-file
/** A share group's unfinished and archived records survive resets and changes of the cluster. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { describeTopics } from '../../../src/client/admin/describe-topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import { previewReset, resetOffsets } from '../../../src/operations/groups/reset.ts'
import { connect } from '../../support/one-broker.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { ack, RawShareSession } from '../../support/share-session.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let cluster: Cluster
beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw start --brokers 2')
  cluster = new Cluster({
    // As in the tools, which only count exactly on a cluster that they know to be the local one.
    findLocalCluster: async () => ({ hasAuthorizer: false }),
    bootstrap: parseBootstrap((await session.status()).brokers[0]!.address!),
  })
})
afterAll(async () => {
  cluster.close()
  await session.end()
})

/** A topic with 101 records, and a group of the same name that has accepted the first one. */
async function createQueue(name: string, replicas: string) {
  const { code, stderr } = await session.sh(
    `topics --create --topic ${name} --replica-assignment ${replicas} &&
    configs --alter --group ${name} --add-config share.auto.offset.reset=earliest &&
    echo first | console-producer --topic ${name} &&
    console-share-consumer --topic ${name} --group ${name} --max-messages 1 &&
    seq 100 | console-producer --topic ${name}`,
  )
  expect(code, stderr).toBe(0)
  const { topicId } = orThrow((await describeTopics(cluster, [name])).get(name)!)
  const { address } = (await session.status()).brokers.find(
    ({ id }) => id === Number.parseInt(replicas, 10),
  )!
  return async (memberId: string) => {
    const connection = await connect(address!)
    onTestFinished(() => connection.close())
    return new RawShareSession(connection, {
      groupId: name,
      memberId,
      topicId: topicId!,
      partitions: [0],
    })
  }
}

const acquireAll = async (member: RawShareSession) =>
  (
    await retryUntil(
      () => member.fetch({ maxWaitMs: 100 }),
      ({ acquired }) => acquired.length > 0,
    )
  ).acquired

test('a reset counts from the first unfinished record, and says what it drops', async () => {
  const anna = await (await createQueue('resets', '1'))('anna')
  expect(await acquireAll(anna)).toEqual(['1-100 #1'])
  expect(
    await anna.acknowledge([
      [1, 10, ack.accept],
      [11, 30, ack.release],
      [31, 100, ack.accept],
    ]),
  ).toBe('NONE')
  const preview = (target: Parameters<typeof previewReset>[1]['target']) =>
    previewReset(cluster, { group: 'resets', target })
  expect((await preview({ to: 'shift', by: -5n })).rows).toMatchObject([
    { committed: 11n, offset: 6n, text: 'replays 75 records' },
  ])
  expect((await preview({ to: 'offset', offset: 71n })).rows).toMatchObject([
    { text: 'drops 20 unfinished records, and replays 30 records' },
  ])
  await resetOffsets(cluster, await preview({ to: 'shift', by: 0n }))
  expect((await preview({ to: 'latest' })).rows).toMatchObject([
    { text: 'drops 90 unfinished records' },
  ])
})

test('a member keeps its locks when a follower is removed', async () => {
  const join = await createQueue('locks', '1:2')
  const [anna, ben] = [await join('anna'), await join('ben')]
  expect(await acquireAll(anna)).toEqual(['1-100 #1'])
  const plan = '{"version":1,"partitions":[{"topic":"locks","partition":0,"replicas":[1]}]}'
  await session.sh(
    `echo '${plan}' > plan.json; reassign-partitions --execute --reassignment-json-file plan.json`,
  )
  await session.until('topics --describe --topic locks', (text) => /Replicas: 1\t/.test(text))
  expect((await ben.fetch({ maxWaitMs: 200 })).acquired).toEqual([])
  expect(await anna.acknowledge([[1, 100, ack.accept]])).toBe('NONE')
})

test('broker remove keeps the list of archived records', async () => {
  const anna = await (await createQueue('notes', '2'))('anna')
  await acquireAll(anna)
  expect(
    await anna.acknowledge([
      [1, 3, ack.reject],
      [4, 100, ack.accept],
    ]),
  ).toBe('NONE')
  const listValues = async () =>
    (await session.sh('jackdaw share-groups archived notes')).stdout.match(/(?<="value":")\d+/g)
  expect(await listValues()).toEqual(['1', '2', '3'])
  expect(await session.sh('jackdaw broker remove 2')).toMatchObject({ code: 0 })
  expect(await listValues()).toEqual(['1', '2', '3'])
  await session.sh('jackdaw restart')
  expect(await listValues()).toEqual(['1', '2', '3'])
})
