// @module-tag slow-file
/** During a network partition, connections stay open and requests get no answer. */
import { expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { startJackdaw } from '../../support/jackdaw-cluster.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

test('the other brokers keep their partitions if the active controller is cut off', async () => {
  const kafka = await startJackdaw({ brokers: 3, config: { 'broker.session.timeout.ms': 6000 } })
  const session = newSession()
  onTestFinished(() => kafka.stop().finally(session.end))
  const run = async (line: string) =>
    expect(await session.sh(`JACKDAW_HOME=${kafka.home} jackdaw ${line}`)).toMatchObject({
      code: 0,
    })
  await run('topics --create --topic t --replica-assignment 1:2:3,2:3:1,3:1:2')
  const { brokers } = await kafka.status()
  const first = new Cluster({ bootstrap: [{ path: kafka.socket }] })
  const { controllerId } = await first.metadata([]).finally(() => first.close())
  const others = brokers.filter(({ id }) => id !== controllerId)
  const client = new Cluster({ bootstrap: parseBootstrap(others[0]!.address) })
  onTestFinished(() => client.close())
  const on = await client.any()
  const readPartitions = async () => (await client.metadata(['t'], { on })).topics[0]!.partitions
  const before = await until(async () => {
    const partitions = await readPartitions()
    expect(partitions).toHaveLength(3)
    return partitions
  })

  await run(`fail --cut-off ${controllerId}`)
  const after = await until(async () => {
    const partitions = await readPartitions()
    expect(partitions.map(({ leaderId }) => leaderId)).not.toContain(controllerId)
    return partitions
  })
  await run('fail --end')
  for (const { id } of others) {
    expect(after[id - 1]).toMatchObject({ leaderId: id, leaderEpoch: before[id - 1]!.leaderEpoch })
  }
})
