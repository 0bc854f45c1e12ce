// @module-tag slow-file
/** `why` while the broker holds the fetches that tell records from aborted transactions. */
import { expect, onTestFinished, test } from 'vitest'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

test('an unconfirmed lag is only a cause where transactions are ruled out', async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  async function run(line: string, code: number): Promise<string> {
    const result = await session.sh(`set -e; ${line}`, 180_000)
    expect(result.code, `${line}\n${result.stdout}${result.stderr}`).toBe(code)
    return result.stdout
  }
  await run(
    `jackdaw topics create orders pay -p 1; seq 5 | jackdaw produce orders; jackdaw produce pay a
    jackdaw consume orders -g billing --from-beginning -n 1; jackdaw consume pay -g done --from-beginning -e
    jackdaw fail Fetch --delay 10m --times 1000`,
    0,
  )
  const { address, socket } = (await session.status()).brokers[0]!
  expect(await run(`jackdaw why -b ${address}`, 1)).toContain('4 records in orders are waiting')

  const cluster = new Cluster({ bootstrap: [{ path: socket }] })
  onTestFinished(() => cluster.close())
  const producer = new Producer(cluster, { transactionalId: 'app', addsPartitions: true })
  await producer.initTransactions()
  const target = await producer.topic('pay')
  await producer.addToTransaction({ topic: 'pay', partition: 0 })
  target.append(Date.now(), null, Buffer.from('b'), [], 0)
  await producer.flush()
  await producer.endTransaction({ committed: false })
  await producer.close()
  await until(async () => expect(await run('get-offsets --topic pay', 0)).toBe('pay:0:3\n'))

  const [local, overTcp] = await Promise.all([
    run('jackdaw why --json', 1),
    run(`jackdaw why -b ${address}`, 2),
  ])
  expect(JSON.parse(local)).toMatchObject({
    causes: [{ group: 'billing' }],
    missing: [{ part: 'records', topic: 'pay', partition: 0 }],
  })
  expect(overTcp).toMatch(/The diagnosis is incomplete.* waiting in orders 0, pay 0/)
})
