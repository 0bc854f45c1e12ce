/** A former leader acknowledges a batch only if its successor has committed it. */
import { expect, test } from 'vitest'
import { unixListener } from '../../src/broker/network/listener-addresses.ts'
import { HandOver } from '../../src/broker/replication/hand-over.ts'
import { KafkaError } from '../../src/protocol/errors.ts'
import { pass, play, SimClock } from '../client/support/time.ts'

const at = { topic: 't', partition: 0 }
const usual = {
  leader: 2,
  listener: 'PLAINTEXT',
  epochEnd: {},
  latest: {},
  isDown: false,
  leaderships: [true, false],
  afterMs: 0,
}

test.each<[string, Partial<typeof usual>, boolean]>([
  ['has committed it', {}, true],
  ['has it above its high watermark', { latest: { offset: 7n } }, false],
  ["doesn't know its high watermark", { latest: { errorCode: 78 } }, false],
  ['has other records at its offsets', { epochEnd: { endOffset: 7n } }, false],
  ['lacks its epoch', { epochEnd: { leaderEpoch: 2 } }, false],
  ["doesn't know that it leads", { epochEnd: { errorCode: 6 } }, false],
  ['is down', { isDown: true }, false],
  ["doesn't exist", { leader: -1 }, false],
  ['is this broker', { leader: 1 }, false],
  ['is a local broker', { listener: unixListener }, false],
  ['took over long ago', { afterMs: 3000 }, false],
  ['took over from another broker', { leaderships: [false] }, false],
])('the verdict on a batch whose new leader %s', async (_, row, isCommitted) => {
  const { leader, listener, epochEnd, latest, isDown, leaderships, afterMs } = { ...usual, ...row }
  const clock = new SimClock()
  const image = {
    topicsByName: new Map([['t', { partitions: [{ leader, leaderEpoch: 4 }] }]]),
    brokers: new Map([1, 2].map((id) => [id, { id, endpoints: [{ name: listener }] }])),
  }
  const call = async (_: number, { name }: { name: string }) => {
    if (isDown) throw new KafkaError('NETWORK_EXCEPTION')
    const fields =
      name === 'ListOffsets'
        ? { offset: 8n, ...latest }
        : { leaderEpoch: 3, endOffset: 8n, ...epochEnd }
    return { topics: [{ partitions: [{ errorCode: 0, ...fields }] }] }
  }
  const handOver = new HandOver({
    brokerId: 1,
    clock,
    image: () => image as never,
    connections: { call } as never,
  })
  for (const partition of [0, 1]) {
    for (const isLeading of leaderships) handOver.leadershipChanged({ ...at, partition }, isLeading)
  }
  await pass(clock, afterMs)
  expect(await play(clock, handOver.isCommitted(at, { lastOffset: 7n, leaderEpoch: 3 }))).toBe(
    isCommitted,
  )
})
