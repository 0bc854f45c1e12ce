/** Produce requests that reach a new leader before the metadata do. */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { LeaderCatchUp } from '../../src/broker/replication/leader-catch-up.ts'

test('records wait for one catch-up, keep their order, and hold up no other partition', async () => {
  const leading = new Set([1])
  const { promise, resolve } = deferred<void>()
  let catchUps = 0
  const catchUp = () => {
    catchUps++
    return promise
  }
  const ensure = (_: string, partition: number) => ({ leading: leading.has(partition) })
  const gate = new LeaderCatchUp({ replicas: { ensure } as never, quorum: () => ({ catchUp }) })
  const appended: string[] = []
  const produce = (partition: number, value: string) =>
    gate.append({ topic: 't', partition }, () => appended.push(value))
  const waiting = [produce(0, 'first'), produce(0, 'second')]
  leading.add(0)
  waiting.push(produce(0, 'third'), produce(1, 'other'))
  expect(appended).toEqual(['other'])
  resolve()
  await Promise.all(waiting)
  produce(0, 'at once')
  expect([appended, catchUps]).toEqual([['other', 'first', 'second', 'third', 'at once'], 1])
})
