/** A checkpoint has no effect until a rollback, and can be deleted. */
import { Kafka, logLevel } from 'kafkajs'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { rollback } from '../../../src/cli/commands/checkpoint/checkpoint.ts'
import { context } from '../../../src/cli/run/context.ts'
import { scriptedMachine } from '../../cli/machine.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(async () => {
  session = newSession()
  await session.sh('seq 10 | console-producer --topic orders && jackdaw checkpoint')
})
afterEach(() => session.end())

test("without a rollback, a member's commit past the end of the log is stored", async () => {
  const { address } = (await session.status()).brokers[0]!
  const consumer = new Kafka({ brokers: [address!], logLevel: logLevel.NOTHING }).consumer({
    groupId: 'g',
    maxWaitTimeInMs: 50,
  })
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ autoCommit: false, eachMessage: async () => {} })
  // KafkaJS would otherwise fetch at the committed offset, and reset it.
  consumer.pause([{ topic: 'orders' }])
  await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '11' }])
  await consumer.disconnect()
  expect((await session.sh('consumer-groups --describe --group g')).stdout).toMatch(
    /orders +0 +11 /,
  )
})

test('a rollback to an old checkpoint states its age at a terminal, and does nothing without a yes', async () => {
  await session.sh('echo more | console-producer --topic orders')
  const machine = scriptedMachine({ env: session.env, terminal: true })
  const later = { ...machine, clock: { ...machine.clock, now: () => Date.now() + 2 * 86_400_000 } }
  await expect(rollback(context(later, {}), {})).rejects.toThrow('nothing was rolled back')
  expect(machine.err()).toContain('the checkpoint is 2d old')
  expect((await session.sh('get-offsets --topic orders')).stdout).toBe('orders:0:11\n')
})

test('a script is warned of the age too, and is not asked', async () => {
  const machine = scriptedMachine({ env: session.env })
  const later = { ...machine, clock: { ...machine.clock, now: () => Date.now() + 2 * 86_400_000 } }
  await rollback(context(later, {}), {})
  expect(machine.err()).toBe('jackdaw rollback: the checkpoint is 2d old\n')
})

test('checkpoint --delete removes the checkpoint from a running cluster', async () => {
  expect(await session.sh('jackdaw checkpoint --delete')).toMatchObject({ code: 0 })
  expect(await session.sh('jackdaw rollback')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no checkpoint'),
  })
})
