// @module-tag slow-file
/** An idempotent producer writes to a partition that doesn't know it, or no longer does. */
import { describe, expect, type TestContext, test } from 'vitest'
import { changeFaults, faultOf } from '../../../src/client/admin/faults.ts'
import { buildAndRunMs, clients, otherProgram } from '../../support/client-programs.ts'
import { end, start } from '../../support/processes.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

const names = [
  ...['confluent-kafka', 'java-client-4.3', 'java-client-3.9', 'franz-go', 'sarama'],
  ...['kafkajs', 'kafka-python', 'aiokafka'],
]
const startLine = 'jackdaw start --override auto.create.topics.enable=false'
const changes = [
  ['a rollback', 'jackdaw rollback'],
  ['a revert', 'jackdaw revert'],
  ['a recreated topic', 'jackdaw topics --delete --topic t && jackdaw topics create t -p 1'],
  [
    'a reset with another writer first',
    // The writer is paused, so that the other one is certain to get the first producer ID.
    `kill -STOP $writer && jackdaw reset --yes && ${startLine} && jackdaw topics create seed &&
      jackdaw produce seed v && jackdaw topics create t -p 1 && kill -CONT $writer`,
  ],
  ['a final error', 'jackdaw fail Produce INVALID_RECORD'],
] as const

const fatalChanges: Record<string, (typeof changes)[number][0][]> = {
  // It refuses to write to a topic whose ID has changed.
  'franz-go': ['a recreated topic', 'a reset with another writer first'],
  // It fails every later record with the same error, on Apache Kafka too.
  'kafka-python': ['a final error'],
  // It leaves a gap in its sequence, which a partition that knows it refuses.
  aiokafka: ['a final error'],
}

/** The delay lets the writer send further batches before it learns of the error. */
const failLine = 'jackdaw fail Produce NOT_ENOUGH_REPLICAS --topic t --delay 500ms'

/** Runs `setUp` on a cluster with the topic and a checkpoint, and then starts the writer. */
async function startWriter(
  context: TestContext,
  name: string,
  { setUp = 'true', settings = [] }: { setUp?: string; settings?: string[] } = {},
) {
  const client = clients.find((candidate) => candidate.name === name)!.prepare()
  if (!client.ok) return context.skip(client.reason)
  const session = newSession()
  context.onTestFinished(() => session.end())
  const sh = async (line: string): Promise<string> => {
    const result = await session.sh(line)
    expect(result).toMatchObject({ code: 0 })
    return result.stdout
  }
  await sh(`${startLine} && jackdaw topics create t -p 1 && jackdaw checkpoint && ${setUp}`)
  const { address, socket } = (await session.status()).brokers[0]!
  const writer = otherProgram(client.value, 'writer')
  const running = start(
    { ...writer, args: [...writer.args, address, 't', ...settings] },
    { keepStdinOpen: true },
  )
  context.onTestFinished(async () => void (await end(running, 'SIGKILL')))
  const listAcked = (): number[] =>
    [...String(running.stdout()).matchAll(/^acked \S+ \S+ (\d+)\n/gm)].map(([, value]) =>
      Number(value),
    )
  const awaitRecords = async (): Promise<void> => {
    const before = listAcked().length
    await until(() =>
      expect(listAcked().length, String(running.stderr())).toBeGreaterThan(before + 20),
    )
  }
  const readValues = async (): Promise<number[]> => {
    const lines = await sh('jackdaw consume t --from-beginning --to end --output plain')
    return (lines.match(/^\d+$/gm) ?? []).map(Number)
  }
  await awaitRecords()
  return { sh, socket, pid: running.child.pid, awaitRecords, readValues }
}

const countFrom = (first: number, length: number): number[] =>
  Array.from({ length }, (_, index) => first + index)

describe.each(names)('%s', (name) => {
  // librdkafka is the one that treats an unexpected sequence error as fatal.
  const options = { timeout: buildAndRunMs, tags: name === 'confluent-kafka' ? [] : ['slow'] }
  // It sends no second batch while five records are in flight.
  const settings = name === 'confluent-kafka' ? ['batch.num.messages=2'] : []

  const survived = changes.filter(([change]) => !fatalChanges[name]?.includes(change))

  test.for(survived)('keeps writing after %s', options, async ([, line], context) => {
    const { sh, pid, awaitRecords } = await startWriter(context, name)
    await sh(`writer=${pid}; ${line}`)
    await awaitRecords()
  })

  if (name !== 'kafka-python') {
    test('keeps writing after a final error for its first batch', options, async (context) => {
      const { readValues } = await startWriter(context, name, {
        setUp: 'jackdaw fail Produce INVALID_RECORD',
      })
      expect((await readValues())[0]).toBeGreaterThan(0)
    })
  }

  test.for([
    ['new', failLine],
    ['seeded', `jackdaw produce t seed && ${failLine}`],
  ] as const)(
    'loses nothing to an injected error in a %s partition',
    options,
    async ([, setUp], context) => {
      const values = await (await startWriter(context, name, { setUp, settings })).readValues()
      expect(values).toEqual(countFrom(0, Math.max(20, values.length)))
    },
  )

  test.for(['revert', 'rollback'])(
    'loses nothing to an injected error after a %s',
    options,
    async (reset, context) => {
      const { sh, socket, awaitRecords, readValues } = await startWriter(context, name, {
        settings,
      })
      // The hold makes sure that the error hits the first batch after the reset.
      await changeFaults(socket, { added: [faultOf('hold', { api: 'Produce', hold: true })] })
      await until(async () => expect((await changeFaults(socket, {})).get('hold')?.held).toBe(1))
      const next = (await readValues()).length
      await sh(`jackdaw ${reset}`)
      const error = faultOf('error', { api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' })
      const faults = await changeFaults(socket, { added: [error], removed: ['hold'] })
      expect(faults.get('error')?.hits).toBe(1)
      await awaitRecords()
      const values = await readValues()
      expect(values).toEqual(countFrom(next, Math.max(1, values.length)))
    },
  )
})
