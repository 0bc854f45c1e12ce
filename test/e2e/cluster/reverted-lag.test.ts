/** Compares each broker's lag with what KafkaJS reads, while brokers stop, come and go. */
import { readFileSync, writeFileSync } from 'node:fs'
import kafkajs from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

async function readOrders(address: string): Promise<string[]> {
  const kafka = new kafkajs.Kafka({ brokers: [address], logLevel: kafkajs.logLevel.NOTHING })
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })
  const values: string[] = []
  try {
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ message }) => void values.push(String(message.value)),
    })
    await until(() => expect(values).toContain('last'))
    return values
  } finally {
    await consumer.disconnect()
  }
}

test('a broker that missed a rollback, or inherits stale notes, counts every unread record', async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  async function run(line: string): Promise<string> {
    const { code, stdout, stderr } = await session.sh(`set -e; ${line}`, 180_000)
    expect(code, `${line}\n${stdout}${stderr}`).toBe(0)
    return stdout
  }
  async function compareLags(): Promise<void> {
    const { brokers } = await session.status()
    const { length } = await readOrders(brokers[0]!.address)
    for (const { socket } of brokers) {
      const ask = (line: string) => session.sh(`jackdaw ${line} -b ${socket}`)
      const lag = await ask('lag billing --max-lag 0')
      expect(lag.stdout, socket).toContain(`lag ${length},`)
      expect(lag.code).toBe(1)
      expect((await ask('why billing')).stdout).toContain(`${length} records in orders are waiting`)
    }
  }
  await run(`jackdaw start --brokers 3 --no-registry --override offsets.topic.num.partitions=1
    jackdaw topics create orders --replica-assignment 1:2
    seq 3 | jackdaw produce orders; jackdaw consume orders -g billing --from-beginning -e
    jackdaw checkpoint; seq 5 | jackdaw produce orders; jackdaw revert`)
  const findNotes = (id: number) => `${session.env.JACKDAW_HOME}/checkpoints/${id}.reverted`
  const oldNotes = readFileSync(findNotes(3), 'utf8').replace(/^epoch.*\n/gm, '')
  await run(`jackdaw stop 1; jackdaw rollback; jackdaw start
    (seq 5; echo last) | jackdaw produce orders`)
  await compareLags()
  await run('jackdaw broker remove 3; jackdaw broker add; jackdaw stop')
  // A command may ask any broker, so each gets the stale notes.
  for (const id of [1, 2, 3]) writeFileSync(findNotes(id), oldNotes)
  await run('jackdaw start')
  await compareLags()
})
