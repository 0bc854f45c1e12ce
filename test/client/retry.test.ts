import { expect, test } from 'vitest'
import { Cluster } from '../../src/client/cluster.ts'
import { KafkaError } from '../../src/protocol/errors.ts'
import { SeededRandom } from '../sim/random.ts'
import { MemoryNet } from './support/memory-net.ts'
import { play, SimClock } from './support/time.ts'

test('a call sends no request if its connection opens after the timeout', async () => {
  const clock = new SimClock()
  const host = { net: new MemoryNet(), clock, random: new SeededRandom(1) }
  const cluster = new Cluster({ bootstrap: [], host, caller: 'kafka-script' })
  let connect = () => {}
  const connected = new Promise<void>((resolve) => {
    connect = resolve
  })
  const sent: string[] = []
  let late: Promise<void> | null = null
  const call = cluster.retrying({ callName: 'createTopics', timeoutMs: 1000 }, (attempt) => {
    late = connected.then(() => {
      attempt.begin()
      sent.push('CreateTopics')
    })
    return late
  })
  await expect(play(clock, call)).rejects.toMatchObject({
    message: 'Timed out waiting for a node assignment. Call: createTopics',
  })
  connect()
  await expect(late).rejects.toMatchObject({ error: 'REQUEST_TIMED_OUT' })
  expect(sent).toEqual([])
})

test('a timeout keeps the last error as its cause if it interrupts an attempt', async () => {
  const clock = new SimClock()
  const host = { net: new MemoryNet(), clock, random: new SeededRandom(1) }
  const cause = new KafkaError('NETWORK_EXCEPTION', 'no token')
  const outcomes = [() => Promise.reject(cause), () => new Promise(() => {})]
  const cluster = new Cluster({ bootstrap: [], host })
  const call = cluster.retrying({ callName: 'a', timeoutMs: 1000 }, () => outcomes.shift()!())
  await expect(play(clock, call)).rejects.toMatchObject({ error: 'REQUEST_TIMED_OUT', cause })
})
