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

const notController = () => Promise.reject(new KafkaError('NOT_CONTROLLER', 'Ask another.'))
const refused = () => Promise.reject(new KafkaError('NETWORK_EXCEPTION', 'connecting failed'))
const hang = () => new Promise(() => {})

// biome-ignore format: one row per line
test.each([
  ['every attempt is answered', [notController], {}, 'the time ran out after 2000 ms; the last attempt got NOT_CONTROLLER: Ask another'],
  ['the deadline interrupts a retry', [notController, hang], {}, 'the time ran out after 2000 ms; the last attempt got NOT_CONTROLLER: Ask another'],
  ['no retry is allowed', [notController], { retries: 0 }, 'the retries ran out after 1 attempt; the last attempt got NOT_CONTROLLER: Ask another'],
  ['the attempts fail differently', [notController, refused], { retries: 2 }, 'the retries ran out after 3 attempts; the last attempt failed: connecting failed'],
  ['no connection opens', [refused], {}, "the cluster didn't answer within 2000 ms; the last attempt failed: connecting failed"],
  ['the only attempt hangs', [hang], { retries: 0 }, "the cluster didn't answer within 2000 ms"],
  ['a script for Kafka has no retry', [notController], { retries: 0, caller: 'kafka-script' }, 'Timed out waiting for a node assignment. Call: a'],
] as const)('a call says why it gave up if %s', async (_, outcomes, settings, message) => {
  const clock = new SimClock()
  const host = { net: new MemoryNet(), clock, random: new SeededRandom(1) }
  const cluster = new Cluster({ bootstrap: [], host, caller: 'command', ...settings })
  let count = 0
  const attempt = () => outcomes[Math.min(count++, outcomes.length - 1)]!()
  const call = { callName: 'a', timeoutMs: 2000, retriable: ['controllerChange'] } as const
  await expect(play(clock, cluster.retrying(call, attempt))).rejects.toMatchObject({ message })
})
