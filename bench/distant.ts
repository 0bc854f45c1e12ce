/**
 * What commands cost over a link with a round trip of 100 ms, beside kcat and Apache Kafka's tools,
 * and what they download from a large cluster. The brokers are ours.
 *
 *   npm run bench -- distant          ONLY=REGEX TOPICS=2000 ALONE=1 TRACE=1 as the environment
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { plainWord } from '../src/base/shell-word.ts'
import { alterGroupOffsets } from '../src/client/admin/group-offsets.ts'
import { createTopics } from '../src/client/admin/topics.ts'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { Cluster } from '../src/client/cluster.ts'
import { orThrow } from '../src/client/result.ts'
import { writeRecords } from '../src/client/write-records.ts'
import { startBrokerProxy } from '../test/support/broker-proxy.ts'
import { jackdawCommand, startJackdaw } from '../test/support/jackdaw-cluster.ts'
import { type Command, run } from '../test/support/processes.ts'
import { type Rival, rivals, theirs } from './support/contestants.ts'
import { type Figures, print, row } from './support/table.ts'

const only = new RegExp(process.env.ONLY ?? '')
const contestants = process.env.ALONE === '1' ? rivals.slice(0, 1) : rivals
const topicCount = Number(process.env.TOPICS ?? 2000)
const directory = mkdtempSync(join(tmpdir(), 'jackdaw-distant-'))
const plan = join(directory, 'topics.json')
const line = `${'x'.repeat(199)}\n`
const twentyMb = line.repeat(100_000)

/** A command line for each rival. `@` is the address, which is otherwise added as an option. */
type Job = Partial<Record<Rival, string>> & {
  readonly stdin?: string
  readonly name?: string
  readonly isAtTerminal?: boolean
}

const both = (words: string) => ({ jackdaw: words, apache: words })
const ourReads = (topic: string) => `consume ${topic} --from-beginning --to end`
const kcatReads = (topic: string) => `-C -t ${topic} -o beginning -e -q`

/** A terminal also gets each group's members and lag. */
const groupLists: readonly Job[] = [
  { jackdaw: 'groups --list', name: 'groups' },
  { jackdaw: 'groups --list', name: 'groups, at a terminal', isAtTerminal: true },
]

// biome-ignore format: one job per line
const distantJobs: readonly Job[] = [
  { ...both('topics --list'), kcat: '-L' },
  both('topics --describe --topic orders'),
  { ...both('console-producer --topic one'), kcat: '-P -t one', stdin: line },
  both('console-consumer --topic orders --from-beginning --max-messages 1'),
  { jackdaw: 'consume orders --from-beginning -n 1', kcat: '-C -t orders -o beginning -c 1 -q' },
  { jackdaw: 'consume orders --tail 10', kcat: '-C -t orders -o -10 -e -q' },
  { jackdaw: 'consume small --from 1d --to end', kcat: '-C -t small -o s@1 -e -q' },
  both('consumer-groups --describe --group billing'),
  { jackdaw: 'lag billing', apache: 'consumer-groups --describe --group billing' },
  { jackdaw: 'lag', apache: 'consumer-groups --describe --all-groups' },
  ...groupLists,
  { jackdaw: 'groups reset billing --to-earliest', name: 'groups reset' },
  { jackdaw: 'groups reset billing --to-earliest', name: 'groups reset, at a terminal', isAtTerminal: true },
  { jackdaw: 'find small 17' },
  { jackdaw: 'why idle0' },
  { jackdaw: 'top' },
  { jackdaw: 'export' },
  { jackdaw: `apply ${plan} --plan`, name: 'apply --plan' },
  { jackdaw: 'copy small --from-bootstrap-server @', name: 'copy, 300 records' },
  { jackdaw: 'redrive small --send-to one' },
  { jackdaw: 'doctor @' },
  { name: 'write 20 MB', jackdaw: 'produce big', kcat: '-P -t big -X enable.idempotence=true', apache: 'console-producer --topic big --request-required-acks -1', stdin: twentyMb },
  { name: 'read 20 MB, one partition', jackdaw: ourReads('full1'), kcat: kcatReads('full1') },
  { name: 'read 20 MB, six partitions', jackdaw: ourReads('full6'), kcat: kcatReads('full6') },
]

const largeJobs: readonly Job[] = [
  ...['lag g0', 'consume t0 --tail 1', 'topics --describe --topic t0', 'why g0', 'lag t0', 'lag'],
  ...['export', 'doctor @'],
]
  .map((jackdaw): Job => ({ jackdaw }))
  .concat({ jackdaw: `apply ${plan} --plan`, name: 'apply --plan' })

const target = await startJackdaw()
try {
  await withCluster(3, fillDistant, async (addresses) => {
    for (const job of distantJobs) await compare(job, addresses, 100)
  })
  print(['single runs; a ratio above 1: ours is better'])
  if (topicCount > 0) {
    await withCluster(1, fillLarge, async (addresses) => {
      for (const job of largeJobs) await compare(job, addresses, 0)
      for (const job of groupLists) await compare(job, addresses, 100)
    })
    print([`${topicCount} topics of 5 partitions, and ${topicCount / 2} groups`])
  }
} finally {
  await target.stop()
  rmSync(directory, { recursive: true })
}

async function withCluster(
  brokers: number,
  fill: (admin: Cluster) => Promise<void>,
  work: (addresses: string[]) => Promise<void>,
): Promise<void> {
  const jackdaw = await startJackdaw({ brokers })
  const admin = new Cluster({ bootstrap: parseBootstrap(jackdaw.bootstrap) })
  try {
    await fill(admin)
    await work(jackdaw.bootstrap.split(','))
  } finally {
    admin.close()
    await jackdaw.stop()
  }
}

async function fillDistant(admin: Cluster): Promise<void> {
  const sizes = {
    orders: [12, 5000],
    small: [3, 100],
    one: [1, 0],
    big: [1, 0],
    full1: [1, 100_000],
    full6: [6, 16_667],
  }
  for (const [name, [partitions, records]] of Object.entries(sizes)) {
    await addTopics(admin, [name], partitions!, records!)
  }
  await commit(admin, 'billing', 'orders', 12, 100n)
  for (let n = 0; n < 10; n++) await commit(admin, `idle${n}`, 'small', 3, 100n)
  writeFileSync(plan, JSON.stringify({ topics: { small: { partitions: 3 } } }))
}

async function fillLarge(admin: Cluster): Promise<void> {
  const names = Array.from({ length: topicCount }, (_, n) => `t${n}`)
  for (let from = 0; from < topicCount; from += 200) {
    await addTopics(admin, names.slice(from, from + 200), 5, 10)
  }
  for (let n = 0; n < topicCount; n++)
    await commit(admin, `g${n >> 1}`, `t${n}`, 5, n % 2 ? 10n : 5n)
  writeFileSync(plan, JSON.stringify({ topics: { t0: { partitions: 5 } } }))
}

async function addTopics(
  admin: Cluster,
  names: readonly string[],
  partitions: number,
  size: number,
) {
  const created = await createTopics(
    admin,
    names.map((name) => ({ name, partitions })),
  )
  for (const result of created.values()) orThrow(result)
  const records = Array.from({ length: partitions * size }, (_, n) => {
    return { partition: n % partitions, key: null, value: Buffer.from(String(n).padEnd(200)) }
  })
  await writeRecords(
    admin.settings,
    names.map((topic) => ({ topic, records })),
  )
}

async function commit(admin: Cluster, group: string, topic: string, count: number, offset: bigint) {
  const offsets = Array.from({ length: count }, (_, partition) => ({ topic, partition, offset }))
  orThrow(await alterGroupOffsets(admin, group, offsets))
}

function toCommand(rival: Rival, text: string, address: string): Command {
  const [first, ...rest] = text.split(' ').map((word) => (word === '@' ? address : word))
  if (rival === 'kcat') return { command: 'kcat', args: ['-b', address, first!, ...rest] }
  if (rival === 'apache') return theirs(`kafka-${first}`, address, rest)
  const option = rest.includes(address) ? [] : ['--bootstrap-server', address]
  return jackdawCommand('jackdaw', [first!, ...rest, ...option], target.env)!
}

/** Requires `script` of util-linux. */
function withTerminal({ command, args = [], ...rest }: Command): Command {
  const line = [command, ...args].map(plainWord).join(' ')
  return { ...rest, command: 'script', args: ['-qec', line, '/dev/null'] }
}

async function compare(job: Job, addresses: readonly string[], roundTripMs: number): Promise<void> {
  const name = job.name ?? job.jackdaw!.replace(' @', '')
  if (!only.test(name)) return
  const [trips, requests, kilobytes, seconds]: Figures[] = [{}, {}, {}, {}]
  for (const rival of contestants.filter((rival) => job[rival] !== undefined)) {
    const proxy = await startBrokerProxy(addresses, { roundTripMs })
    const began = performance.now()
    const piped = toCommand(rival, job[rival]!, proxy.addresses[0]!)
    const command = job.isAtTerminal ? withTerminal(piped) : piped
    const { code, stderr } = await run(command, { stdin: job.stdin ?? '', timeoutMs: 180_000 })
    proxy.close()
    // `why` exits with 1 if it has found a cause.
    if (code > (name.startsWith('why') ? 1 : 0)) throw new Error(`${name}: ${code}\n${stderr}`)
    seconds![rival] = (performance.now() - began) / 1000
    trips![rival] = proxy.traffic.roundTrips
    requests![rival] = proxy.traffic.requests.length
    kilobytes![rival] = proxy.traffic.downloadedBytes / 1000
    if (process.env.TRACE) console.error(rival, proxy.traffic.requests.join(' '))
  }
  if (roundTripMs > 0) row(`${name}: round trips`, trips!, 0)
  row(`${name}: s`, seconds!, 1)
  row(`${name}: requests`, requests!, 0)
  row(`${name}: kB downloaded`, kilobytes!, 0)
}
