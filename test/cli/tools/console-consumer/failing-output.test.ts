import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Consumption } from '../../../../src/cli/tools/console-consumer/consume.ts'
import { Consumer } from '../../../../src/client/consumer.ts'
import { pause } from '../../../../src/host/clock.ts'
import { encodeBatch } from '../../../../src/protocol/batch/encode.ts'
import { begin, partitionCount } from '../../../client/support/group-of-readers.ts'
import { endOffset } from '../../../client/support/scripted-cluster.ts'
import { play } from '../../../client/support/time.ts'
import { scriptedMachine } from '../../machine.ts'

const scenarios = fc.record({
  batchSizes: fc.array(fc.integer({ min: 1, max: 12 }), { minLength: 1, maxLength: 12 }),
  // The longest lines make one fetch take several writes.
  lineBytes: fc.constantFrom(20, 3000, 50_000),
  acceptedShare: fc.double({ min: 0, max: 0.999, noNaN: true }),
  errorCode: fc.constantFrom('ENOSPC', 'EFBIG', 'EIO', 'EDQUOT', 'EPIPE'),
  groupProtocol: fc.constantFrom('classic' as const, 'consumer' as const),
})

const plainOptions = {
  timeoutMs: -1,
  bounds: null,
  accepts: null,
  schemas: null,
  skipsErrors: false,
  skipped: () => {},
  commitsFailedRecord: false,
  progress: null,
  ledger: { noteRecords: () => {} },
}

test('a consumer never commits a record that its output has not accepted', async () => {
  let committedRecords = 0n
  const property = fc.asyncProperty(scenarios, async (scenario) => {
    const { batchSizes, lineBytes, acceptedShare, errorCode, groupProtocol } = scenario
    const { cluster, groups } = await begin()
    for (const [index, size] of batchSizes.entries()) {
      const partition = cluster.topics.get('t')!.partitions[index % 3]!
      const records = Array.from({ length: size }, () => ({ key: null, value: Buffer.from('v') }))
      const fields = { baseOffset: endOffset(partition), partitionLeaderEpoch: 0 }
      partition.batches.push(encodeBatch(fields, records))
    }
    const total = batchSizes.reduce((sum, size) => sum + size)
    const bytesMax = Math.floor(total * lineBytes * acceptedShare)
    let output = ''
    const violations: string[] = []
    // The process may be killed at any moment, so this must hold throughout, not only at the end.
    const check = () => {
      const lines = output.split('\n').slice(0, -1)
      for (let partition = 0; partition < partitionCount; partition++) {
        const accepted = lines.filter((line) => line.startsWith(`${partition} `)).length
        const committed = groups.committed('g', 't').get(partition) ?? 0n
        if (committed > accepted) violations.push(`${partition}: ${committed} of ${accepted}`)
      }
    }
    const machine = { ...scriptedMachine(), clock: cluster.clock }
    machine.stdout.writeLater = async (bytes) => {
      await pause(cluster.clock, 20)
      check()
      const room = bytesMax - output.length
      output += Buffer.from(bytes.subarray(0, room)).toString()
      if (bytes.length > room) throw Object.assign(new Error(errorCode), { code: errorCode })
    }
    const consumer = new Consumer(cluster.options(), {
      groupId: 'g',
      groupProtocol,
      autoOffsetReset: 'earliest',
      autoCommitIntervalMs: 1,
    })
    consumer.subscribe({ topics: ['t'] })
    const consumption = new Consumption({
      consumer,
      formatter: {
        write: ({ partition }, out) => out.text(`${`${partition} `.padEnd(lineBytes - 1)}\n`),
      },
      messagesMax: total,
      ...plainOptions,
      machine,
    })
    const ending = await play(
      cluster.clock,
      consumption.run().catch((error) => error),
    )
    await play(cluster.clock, consumer.close())
    check()
    expect(ending).toMatchObject(errorCode === 'EPIPE' ? { kind: 'closed' } : { code: errorCode })
    expect(violations).toEqual([])
    for (const offset of groups.committed('g', 't').values()) committedRecords += offset
  })
  await fc.assert(property, { seed: 1, numRuns: 60 })
  expect(committedRecords).toBeGreaterThan(100)
})

test.each(['classic', 'consumer'] as const)(
  'a signal in the middle of a batch commits exactly what was printed (%s protocol)',
  async (groupProtocol) => {
    const { cluster, groups } = await begin()
    const records = Array.from({ length: 100 }, () => ({ key: null, value: Buffer.from('v') }))
    cluster.topics
      .get('t')!
      .partitions[0]!.batches.push(
        encodeBatch({ baseOffset: 0n, partitionLeaderEpoch: 0 }, records),
      )
    const lineBytes = 50_000
    let printed = 0
    const machine = { ...scriptedMachine(), clock: cluster.clock }
    machine.stdout.writeLater = async (bytes) => {
      await pause(cluster.clock, 20)
      printed += bytes.length / lineBytes
      consumption.stop()
    }
    const consumer = new Consumer(cluster.options(), {
      groupId: 'g',
      groupProtocol,
      autoOffsetReset: 'earliest',
    })
    consumer.subscribe({ topics: ['t'] })
    const consumption = new Consumption({
      ...plainOptions,
      consumer,
      formatter: { write: (_, out) => out.text('\n'.padStart(lineBytes)) },
      messagesMax: -1,
      machine,
    })
    expect(await play(cluster.clock, consumption.run())).toEqual({ kind: 'stopped' })
    await play(cluster.clock, consumer.close())
    expect(printed).toBeLessThan(records.length)
    expect(groups.committed('g', 't').get(0)).toBe(BigInt(printed))
  },
)
