/**
 * Before the first records of a transaction are appended, its coordinator verifies the partition.
 * The order of requests is kept.
 */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { type Claim, Verification } from '../../src/broker/transactions/verification.ts'
import type { ErrorName } from '../../src/protocol/errors.ts'
import { SimClock } from '../sim/clock.ts'

const at = { topic: 't', partition: 0 }
const claim: Claim = { transactionalId: 'tx', producerId: 1n, producerEpoch: 0, adds: true }

class Scene {
  readonly clock = new SimClock()
  readonly requests: ReturnType<typeof deferred<ErrorName>>[] = []
  readonly used: string[] = []
  isOpen = false
  readonly verification = new Verification({
    clock: this.clock,
    verify: () => {
      const answer = deferred<ErrorName>()
      this.requests.push(answer)
      return answer.promise
    },
    retryBackoffMs: () => 20,
    retryBackoffMaxMs: () => 100,
  })

  verify(name: string, more: Partial<Claim> = {}): void {
    void this.verification.verified({ ...claim, ...more }, at, {
      isOpen: () => this.isOpen,
      use: (error) => {
        this.used.push(`${name} ${error}`)
        if (error === 'NONE') this.isOpen = true
      },
    })
  }

  async answer(error: ErrorName): Promise<void> {
    this.requests.at(-1)!.resolve(error)
    await settle()
  }
}

const settle = () => new Promise<void>((resolve) => setImmediate(resolve))

test('requests that arrive during a verification wait and share its outcome', async () => {
  const scene = new Scene()
  for (const name of ['first', 'second', 'third']) scene.verify(name)
  await settle()
  expect(scene.requests).toHaveLength(1)
  expect(scene.verification.isPending(at, 1n)).toBe(true)
  await scene.answer('NONE')
  expect(scene.used).toEqual(['first NONE', 'second NONE', 'third NONE'])
  expect(scene.requests).toHaveLength(1)
  expect(scene.verification.isPending(at, 1n)).toBe(false)
})

test('after a refused verification, the next request is verified itself', async () => {
  const scene = new Scene()
  for (const name of ['first', 'second']) scene.verify(name)
  await settle()
  await scene.answer('INVALID_PRODUCER_EPOCH')
  await scene.answer('NONE')
  expect(scene.used).toEqual(['first INVALID_PRODUCER_EPOCH', 'second NONE'])
})

test.each([
  { adds: true, markerEpoch: 4, found: 'INVALID_PRODUCER_EPOCH', what: 'marker that ends it' },
  { adds: false, markerEpoch: 4, found: 'INVALID_PRODUCER_EPOCH', what: 'timeout abort' },
  { adds: true, markerEpoch: 3, found: 'NONE', what: 'marker of the previous transaction' },
  { adds: false, markerEpoch: 3, found: 'INVALID_TXN_STATE', what: 'marker in the same epoch' },
])(
  'a request gets $found after a $what during its verification',
  async ({ adds, markerEpoch, found }) => {
    const scene = new Scene()
    scene.verify('request', { adds, producerEpoch: 3 })
    await settle()
    scene.verification.ended(at, { producerId: 1n, producerEpoch: markerEpoch })
    await scene.answer('NONE')
    expect(scene.used).toEqual([`request ${found}`])
  },
)

test('a request that waited for the end of the previous transaction succeeds', async () => {
  const scene = new Scene()
  scene.verify('next')
  await settle()
  await scene.answer('CONCURRENT_TRANSACTIONS')
  scene.verification.ended(at, { producerId: 1n, producerEpoch: 0 })
  scene.clock.advance(20)
  await settle()
  await scene.answer('NONE')
  expect(scene.used).toEqual(['next NONE'])
})

test('CONCURRENT_TRANSACTIONS is returned for a mere verification, and after a long wait', async () => {
  const scene = new Scene()
  scene.verify('verifies', { adds: false })
  await settle()
  await scene.answer('CONCURRENT_TRANSACTIONS')
  scene.verify('adds')
  await settle()
  scene.clock.advance(100)
  await scene.answer('CONCURRENT_TRANSACTIONS')
  expect(scene.used).toEqual(['verifies CONCURRENT_TRANSACTIONS', 'adds CONCURRENT_TRANSACTIONS'])
})
