/**
 * Appends and reads through the whole broker, against a warm Apache Kafka with the same client,
 * and against `cp` and `cat` on the same machine. Only the ratios within one run have a meaning.
 *
 *   npm run bench -- log     MB=128 ROUNDS=5 KIB=16,1024 as the environment; ALONE=1: without Apache Kafka
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { deleteTopics } from '../src/client/admin/topics.ts'
import { encodeBatch } from '../src/protocol/batch/encode.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { dataOf, type OneBroker } from '../test/support/one-broker.ts'
import { newTopic } from '../test/support/sample-records.ts'
import { kinds } from './support/contestants.ts'
import { ended, killAll, large, mib, started } from './support/log-jobs.ts'
import { waitForCalm } from './support/machine.ts'
import { secondsToRun } from './support/measure.ts'
import { RawClient } from './support/raw-client.ts'
import { each, print, row } from './support/table.ts'
import { withAdmin } from './support/three-brokers.ts'
import { type Cost, measureCost, warmSideBySide } from './support/warm-up.ts'

const mb = Number(process.env.MB ?? 128)
const rounds = Number(process.env.ROUNDS ?? 5)
const batchKibs = (process.env.KIB ?? '16,1024').split(',').map(Number)
/** One pass is too short for the resolution of CPU time. */
const readPasses = 4
const fetchMibs = [1, 8] as const

const folder = mkdtempSync(join(process.env.BENCH_FOLDER ?? tmpdir(), 'bench-log-'))
const notes: string[] = []
/** Jackdaw's last topic of each batch size. */
const keptTopics: string[] = []
try {
  await appendAndRead()
} finally {
  await killAll()
  rmSync(folder, { recursive: true, force: true })
}
print(['a ratio above 1: ours is better', ...notes])

async function appendAndRead(): Promise<void> {
  const brokers = new Map<Kind, OneBroker>()
  for (const kind of kinds) brokers.set(kind, await started(join(folder, kind), kind))
  for (const kib of batchKibs) await batchesOf(kib, brokers)
  for (const broker of brokers.values()) await ended(broker, 'stop')
  for (const topic of keptTopics) bytesAlone(`${topic}-0`)
  for (const kind of kinds) rmSync(join(folder, kind), { recursive: true, force: true })
}

async function batchesOf(kib: number, brokers: ReadonlyMap<Kind, OneBroker>): Promise<void> {
  const value = Buffer.alloc(kib * 1024 - 200, 'abcdefgh')
  const batch = encodeBatch({}, [{ key: null, value, timestamp: BigInt(Date.now()) }])
  const count = Math.ceil((mb * mib) / batch.length)
  const topics = new Map<Kind, string>()
  let runs = 0
  const appends = await warmSideBySide(rounds, async (kind) => {
    const broker = brokers.get(kind)!
    const previous = topics.get(kind)
    if (previous !== undefined) {
      await withAdmin({ bootstrap: broker.address }, (admin) => deleteTopics(admin, [previous]))
    }
    const topic = `batches-${kib}-${runs++}`
    topics.set(kind, topic)
    await newTopic(broker.connection, topic, {
      configs: { ...large.configs, 'file.delete.delay.ms': '0' },
    })
    await waitForCalm()
    return measureClient(broker, (client) => client.write(topic, batch, count))
  })
  addRows(`append of ${kib} KiB batches`, appends)
  keptTopics.push(topics.get('jackdaw')!)
  for (const mibs of fetchMibs) {
    const size = { batchBytes: batch.length, count, bytesMax: mibs * mib }
    const reads = await warmSideBySide(rounds, (kind) =>
      measureClient(brokers.get(kind)!, async (client) => {
        for (let pass = 0; pass < readPasses; pass++) await client.read(topics.get(kind)!, size)
      }),
    )
    addRows(`read of ${kib} KiB batches, ${mibs} MiB a fetch`, reads, readPasses)
  }
}

async function measureClient(
  broker: OneBroker,
  work: (client: RawClient) => Promise<void>,
): Promise<Cost> {
  const client = await RawClient.open(broker.address)
  const cost = await measureCost([broker.pid()!], () => work(client))
  client.close()
  return cost
}

function addRows(job: string, costs: Partial<Record<Kind, Cost[]>>, passes = 1): void {
  const mbPerSecond = each(costs, ({ seconds }) => (passes * mb) / seconds)
  const cpuMsPerMb = each(costs, ({ brokerCpuSeconds }) => (1000 * brokerCpuSeconds) / passes / mb)
  row(`${job}, MB/s`, mbPerSecond, 0, 'more')
  row('   broker CPU time, ms/MB', cpuMsPerMb, 2)
}

/** `cp` and `cat` with the same bytes. */
function bytesAlone(partition: string): void {
  const source = segmentsOf(join(dataOf(join(folder, 'jackdaw')), partition))
  const copied = secondsToRun(() =>
    spawnSync('cp', [...source, makeFolder('copy')], { stdio: 'inherit' }),
  )
  const shown = secondsToRun(() =>
    spawnSync('sh', ['-c', 'cat "$@" | cat >/dev/null', 'sh', ...source], { stdio: 'inherit' }),
  )
  rmSync(join(folder, 'copy'), { recursive: true, force: true })
  notes.push(
    `the same bytes of ${partition}: cp ${(mb / copied).toFixed(0)} MB/s, cat to a pipe ${(mb / shown).toFixed(0)} MB/s`,
  )
}

function segmentsOf(partition: string): string[] {
  return readdirSync(partition)
    .filter((name) => name.endsWith('.log'))
    .map((name) => join(partition, name))
    .filter((path) => statSync(path).size > 0)
}

function makeFolder(name: string): string {
  mkdirSync(join(folder, name), { recursive: true })
  return join(folder, name)
}
