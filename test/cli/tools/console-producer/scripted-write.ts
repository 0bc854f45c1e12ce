/** Runs a producer's last step on a scripted cluster, with a simulated clock. */
import { InterruptibleInput } from '../../../../src/cli/run/interruptible-input.ts'
import { resolvePresentation } from '../../../../src/cli/run/invocation.ts'
import { Failures } from '../../../../src/cli/tools/console-producer/failures.ts'
import { Feed, type FeedOptions } from '../../../../src/cli/tools/console-producer/feed.ts'
import { FirstWait } from '../../../../src/cli/tools/console-producer/first-wait.ts'
import { WriteLedger } from '../../../../src/cli/tools/console-producer/ledger.ts'
import type { ProducerOptions } from '../../../../src/client/producer/settings.ts'
import { Producer } from '../../../../src/client/producer.ts'
import { replayChunks } from '../../../../src/host/look-ahead.ts'
import { RecordCursor } from '../../../../src/protocol/batch/cursor.ts'
import {
  packedCutter,
  packedParts,
  RecordPacker,
} from '../../../../src/record-input/packed-records.ts'
import { ScriptedCluster } from '../../../client/support/scripted-cluster.ts'
import { scriptedMachine } from '../../machine.ts'

export async function beginCluster() {
  const cluster = await ScriptedCluster.start(1)
  const [partition] = cluster.addTopic('t', [1])
  const listTimestamps = () =>
    partition!.batches.flatMap((batch) => {
      const times: number[] = []
      for (const cursor = new RecordCursor().open(batch); cursor.next(); )
        times.push(Number(cursor.timestamp()))
      return times
    })
  return { cluster, partition: partition!, listTimestamps }
}

interface Write {
  readonly count: number
  readonly rate?: number
  readonly isSync?: boolean
  /** The records' own time. */
  readonly timestamp?: number
  readonly settings?: ProducerOptions
}

export function write(cluster: ScriptedCluster, given: Write) {
  const { count, rate, isSync = false, timestamp = null, settings } = given
  const packer = new RecordPacker()
  for (let line = 1; line <= count; line++)
    packer.add({ key: null, value: Buffer.from(`${line}`), timestamp }, line)
  const { clock } = cluster
  const chunks = replayChunks([packer.take().source])
  const input = new InterruptibleInput(chunks, clock, { drainsPipe: false })
  const machine = { ...scriptedMachine(), clock, verb: 'produce' }
  const ledger: WriteLedger = new WriteLedger('t', () => producer.listUnconfirmed())
  const style = { clientId: 'me', suggest: () => '' }
  const failures = new Failures(machine, style, { isQuiet: isSync, ledger })
  const producer = new Producer(cluster.options(), {
    lingerMs: 0,
    onDelivered: (delivery) => ledger.noteDelivery(delivery),
    onFailure: (failure) => failures.take(failure),
    ...settings,
  })
  const options = {
    plan: { topic: 't', partition: undefined, isSync, isTyped: false, rate },
    invocation: { tool: 'produce', machine, presentation: resolvePresentation('produce', machine) },
    retention: { note() {}, async finish() {} },
    recordBytesMax: Number.POSITIVE_INFINITY,
    cutter: packedCutter,
    parts: packedParts,
    progress: null,
    keyLayout: null,
  }
  const wait = new FirstWait(producer, 't', options.invocation)
  const parts = { ...options, input, producer, wait, ledger, failures }
  const feed = new Feed(parts as unknown as FeedOptions, input)
  return { feed, input, ledger, err: machine.err, code: feed.run() }
}
