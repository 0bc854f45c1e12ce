/**
 * How long `jackdaw graduate` takes to move a cluster to Apache Kafka, and what clients notice.
 *
 *   npm run bench -- graduation     MB=10000 BROKERS=3 CLIENTS=kafkajs,franz-go as the environment;
 *                                   ALONE=1: to nodes of Jackdaw
 */
import { readAll } from '../test/chaos/reading.ts'
import { type Client, clients, otherProgram } from '../test/support/client-programs.ts'
import { Gaps, Load, patienceMs, Scene } from '../test/support/graduation.ts'
import { type Running, start } from '../test/support/processes.ts'
import { kinds } from './support/contestants.ts'
import { print, row } from './support/table.ts'

const megabytes = Number(process.env.MB ?? 1000)
const brokers = Number(process.env.BROKERS ?? 1)
/** The clients of test/client-libraries with a `writer`. */
const libraries = process.env.CLIENTS?.split(',') ?? [
  'confluent-kafka',
  'java-client-4.3',
  'franz-go',
  'kafkajs',
]
const partitions = 6
const recordBytes = 1000
/** The time limit for the filling, and for the move. */
const limitMs = patienceMs + megabytes * 200

interface Writer {
  readonly name: string
  readonly running: Running
  readonly gaps: Gaps
}

const kind = kinds.at(-1)!
const scene = new Scene(kind)
const writers: Writer[] = []
try {
  const address = await scene.startCluster(`--brokers ${brokers}`, [])
  const create = (topic: string) =>
    scene.sh(
      `topics --create --topic ${topic} --partitions ${partitions} --replication-factor ${brokers}`,
    )
  await create('bulk')
  const records = `--num-records ${Math.ceil((megabytes * 1e6) / recordBytes)} --record-size ${recordBytes}`
  const filled = await scene.session.sh(
    `producer-perf-test --topic bulk ${records} --throughput -1`,
    limitMs,
  )
  if (filled.code !== 0) throw new Error(filled.stderr)
  await create('orders')
  const load = new Load(scene, `--bootstrap-server ${address}`, 'orders')
  for (const client of clients.filter(({ name }) => libraries.includes(name))) {
    await create(client.name)
    await startWriter(client, address)
  }
  await load.flows()

  const ids = Array.from({ length: brokers }, (_, index) => brokers + 1 + index)
  const moving = scene.start(`jackdaw graduate ${scene.describeNodes(ids)} --yes`)
  await scene.said(moving, 'waiting for node')
  await Promise.all(ids.map((id) => scene.startNode(id)))
  // The start of the new nodes takes the processors from the clients, but is no part of the move.
  await scene.said(moving, 'copying the partitions')
  const takeGaps = () => [load, ...writers].map(({ gaps }) => gaps.takeMs())
  takeGaps()
  const beganAt = performance.now()
  await moving.outputs((output) => output.includes('This cluster now runs on'), limitMs)
  const seconds = (performance.now() - beganAt) / 1000
  await load.flows()
  const [groupGapMs, ...gapsMs] = takeGaps()

  const bootstrap = scene.addressOf(ids[0]!)
  const figure = (job: string, value: number, digits = 0) => row(job, { jackdaw: value }, digits)
  figure(`move of ${megabytes} MB on ${brokers} brokers, s`, seconds, 1)
  figure('console-producer to a group: longest gap, ms', groupGapMs!)
  for (const [index, { name }] of writers.entries())
    figure(`${name}: longest gap, ms`, gapsMs[index]!)
  const outcomes = [await load.judge(`--bootstrap-server ${bootstrap}`)].map(
    ({ lost, doubled }) => ({ lost, doubled }),
  )
  for (const writer of writers) outcomes.push(await judge(writer, bootstrap))
  for (const what of ['lost', 'doubled'] as const) {
    figure(
      `records ${what}`,
      outcomes.reduce((sum, each) => sum + each[what], 0),
    )
  }
} finally {
  for (const { running } of writers) running.child.kill('SIGKILL')
  await scene.end()
}
print([`to nodes of ${kind === 'apache' ? 'Apache Kafka' : 'Jackdaw'} on this machine`])

async function startWriter(client: Client, bootstrap: string): Promise<void> {
  const { name } = client
  const prepared = client.prepare()
  if (!prepared.ok) return console.error(`without ${name}: ${prepared.reason}`)
  const { command, args, env = {} } = otherProgram(prepared.value, 'writer')
  const running = start({ command, env, args: [...args, bootstrap, name] }, { keepStdinOpen: true })
  const gaps = new Gaps(running, /^(?:acked \d+ -?\d+|failed) (\d+)/)
  writers.push({ name, running, gaps })
  await running.outputs((output) => output.includes('acked'), patienceMs)
}

/** A record that the client has given up counts as lost, unless it is there. */
async function judge({ name, running }: Writer, bootstrap: string) {
  running.child.stdin!.end()
  const { stdout } = await running.finished
  const values = (await readAll({ bootstrap }, name, partitions)).flat()
  const there = new Set(values)
  const written = [...stdout.toString().matchAll(/^(?:acked \d+ -?\d+|failed) (\d+)/gm)]
  const lost = written.filter(([, sequence]) => !there.has(sequence!)).length
  const doubled = values.length - there.size
  if (lost + doubled > 0) console.error(`${name}: ${lost} lost, ${doubled} doubled`)
  return { lost, doubled }
}
