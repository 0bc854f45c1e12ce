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
  failure: null as Error | null,
  /** Happens at the new leader's first or second request. */
  atRequest: [] as ((image: { topicsByName: Map<string, unknown> }, fields: object) => unknown)[],
  leaderships: [true, false],
  afterMs: 0,
}

const refuse = (_: unknown, fields: object) => Object.assign(fields, { errorCode: 6 })
const deleteTopic: (typeof usual.atRequest)[number] = (image, fields) => {
  image.topicsByName.clear()
  refuse(image, fields)
}

test.each<[string, Partial<typeof usual>, boolean]>([
  ['has committed it', {}, true],
  ['has it above its high watermark', { latest: { offset: 7n } }, false],
  ["doesn't know its high watermark", { latest: { errorCode: 78 } }, false],
  ['has other records at its offsets', { epochEnd: { endOffset: 7n } }, false],
  ['lacks its epoch', { epochEnd: { leaderEpoch: 2 } }, false],
  ["doesn't know that it leads", { epochEnd: { errorCode: 6 } }, false],
  ['is down', { failure: new KafkaError('NETWORK_EXCEPTION') }, false],
  ['steps down after its first response', { atRequest: [() => {}, refuse] }, false],
  ['needs a moment to lead', { atRequest: [refuse] }, true],
  ['loses the topic meanwhile', { atRequest: [deleteTopic] }, false],
  ["doesn't exist", { leader: -1 }, false],
  ['is this broker', { leader: 1 }, false],
  ['is a local broker', { listener: unixListener }, false],
  ['took over long ago', { afterMs: 3000 }, false],
  ['took over from another broker', { leaderships: [false] }, false],
])('the verdict on a batch whose new leader %s', async (_, row, isCommitted) => {
  expect(await judge(row)).toBe(isCommitted)
})

test.each([0, 1])("a bug at request %i isn't taken for a leader that is down", async (index) => {
  const fail = () => expect.unreachable('a bug')
  await expect(judge({ atRequest: index === 0 ? [fail] : [() => {}, fail] })).rejects.toThrow(
    'a bug',
  )
})

async function judge(row: Partial<typeof usual>): Promise<boolean> {
  const { leader, listener, epochEnd, latest, failure, atRequest, leaderships, afterMs } = {
    ...usual,
    ...row,
  }
  let requests = 0
  const clock = new SimClock()
  const image = {
    topicsByName: new Map([['t', { partitions: [{ leader, leaderEpoch: 4 }] }]]),
    brokers: new Map([1, 2].map((id) => [id, { id, endpoints: [{ name: listener }] }])),
  }
  const call = async (_: number, { name }: { name: string }) => {
    if (failure !== null) throw failure
    const fields =
      name === 'ListOffsets'
        ? { offset: 8n, ...latest }
        : { leaderEpoch: 3, endOffset: 8n, ...epochEnd }
    atRequest[requests++]?.(image, fields)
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
  return play(clock, handOver.isCommitted(at, { lastOffset: 7n, leaderEpoch: 3 }))
}
