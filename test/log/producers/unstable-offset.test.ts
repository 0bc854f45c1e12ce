import { expect, test } from 'vitest'
import { ProducerState } from '../../../src/log/producers/producer-state.ts'
import { SeededRandom } from '../../sim/random.ts'
import { batch, marker } from '../support.ts'

test('the first unstable offset is that of the oldest open or unreplicated transaction', () => {
  const random = new SeededRandom(1)
  const state = new ProducerState()
  /** Oldest first. */
  let unstable: { producerId: bigint; start: bigint; end?: bigint }[] = []
  for (let offset = 0n; offset < 300n; offset++) {
    const producerId = BigInt(Math.floor(random.number() * 4))
    const open = unstable.filter(({ end }) => end === undefined)
    const own = open.find((transaction) => transaction.producerId === producerId)
    const isMarker = random.number() < 0.5
    const producer = { producerId, producerEpoch: 0, baseSequence: 0, transactional: true }
    const bytes = Buffer.from(
      isMarker ? marker('ABORT', producer) : batch({ ...producer, records: ['k=v'] }),
    )
    bytes.writeBigInt64BE(offset)
    const ended = state.apply(bytes, 0)
    if (isMarker && own) {
      own.end = offset
      const oldest = open.find((transaction) => transaction !== own)
      expect(state.lastStableOffset(ended!), `at ${offset}`).toBe(oldest?.start ?? offset + 1n)
    } else {
      expect(ended).toBeNull()
    }
    if (!isMarker && !own) unstable.push({ producerId, start: offset })
    if (offset % 20n === 0n) {
      // A snapshot has only the open transactions, in the order of their producers.
      state.restore(state.snapshot(), offset + 1n)
      unstable = unstable.filter(({ end }) => end === undefined)
    } else if (offset % 3n === 0n) {
      state[offset % 2n === 0n ? 'onHighWatermarkUpdated' : 'onLogStartUpdated'](offset - 3n)
      unstable = unstable.filter(({ end }) => end === undefined || end >= offset - 3n)
    }
    expect(state.firstUnstableOffset, `at ${offset}`).toBe(unstable[0]?.start ?? null)
  }
})
