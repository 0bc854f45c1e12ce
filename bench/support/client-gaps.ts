/**
 * What users of client libraries notice when the leader of a partition fails: the longest time
 * between two acknowledgements, while the `writer` of test/client-libraries writes a record every 10 ms.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { activeController, alterPartitionReassignments } from '../../src/client/admin/cluster.ts'
import { describeTopics } from '../../src/client/admin/describe-topics.ts'
import { electLeaders } from '../../src/client/admin/elect-leaders.ts'
import { createTopics } from '../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../src/client/bootstrap.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { flowing, inSync } from '../../test/chaos/chaos.ts'
import { readAll } from '../../test/chaos/reading.ts'
import { Gaps } from '../../test/chaos/writers.ts'
import { type Client, otherProgram } from '../../test/support/client-programs.ts'
import { type Running, start } from '../../test/support/processes.ts'
import { type Contestant, type Failure, fail, ids } from './three-brokers.ts'

interface Writer {
  readonly topic: string
  readonly running: Running
  readonly gaps: Gaps
}

/**
 * franz-go fetches metadata twice within its first 5 s, and then waits for 5 s before it fetches
 * them again. A failure in that time would measure this pause.
 */
const settledMs = 10_500
/** A client may lose its connection a second time when its next timer fires. */
const watchedMs = 2500

/**
 * The gaps of each client, one for each failure of the leader. All clients write at the same time,
 * each to its own topic. In every other round the leader is also the active controller.
 *
 * Every failure meets new clients. A client that has seen the last one still has a connection to
 * the broker that was restarted, and franz-go notices only with its next request that the
 * connection is dead.
 */
export async function clientGaps(
  clients: readonly Client[],
  cluster: Contestant,
  { how, times }: { how: Failure; times: number },
): Promise<Map<string, number[]>> {
  const admin = new Cluster({ bootstrap: parseBootstrap(cluster.bootstrap) })
  const found = new Map(clients.map(({ name }) => [name, [] as number[]]))
  try {
    for (let i = 0; i < times; i++) {
      const topicOf = ({ name }: Client) => `${name}-${how}-${i}`
      const topics = clients.map(topicOf)
      await createTopics(
        admin,
        topics.map((name) => ({ name, partitions: 1, replicationFactor: 3 })),
      )
      const leader = await chooseLeader(admin, topics, i % 2 === 0)
      const writers = await Promise.all(
        clients.map((client) => startWriter(client, cluster, topicOf(client))),
      )
      try {
        await pause(settledMs + Math.random() * 1000)
        for (const { gaps } of writers) gaps.take()
        const undo = await fail(cluster, leader, how)
        let gapsMs: number[]
        try {
          await pause(watchedMs)
          for (const { gaps } of writers) await flowing(gaps)
          gapsMs = writers.map(({ gaps }) => gaps.take())
        } finally {
          await undo()
        }
        for (const [at, { name }] of clients.entries()) found.get(name)!.push(gapsMs[at]!)
        const told = clients.map(({ name }, at) => `${name} ${Math.round(gapsMs[at]!)} ms`)
        console.error(`broker ${leader} ${how}: ${told.join(', ')}`)
        for (const writer of writers) await check(writer, cluster)
      } finally {
        for (const { running } of writers) running.child.kill('SIGKILL')
      }
    }
  } finally {
    admin.close()
  }
  return found
}

async function startWriter(
  client: Client,
  { bootstrap }: Contestant,
  topic: string,
): Promise<Writer> {
  const prepared = client.prepare()
  if (!prepared.ok) throw new Error(prepared.reason)
  const { command, args, env = {} } = otherProgram(prepared.value, 'writer')
  const running = start(
    { command, env, args: [...args, bootstrap, topic] },
    { keepStdinOpen: true },
  )
  const gaps = new Gaps()
  running.child.stdout!.on('data', (chunk: Buffer) => {
    if (chunk.includes('acked')) gaps.acknowledged(0)
  })
  await running.outputs((output) => output.includes('acked'), 60_000)
  return { topic, running, gaps }
}

/** Makes one broker the leader of all these topics: the active controller or another one. */
export async function chooseLeader(
  admin: Cluster,
  topics: readonly string[],
  isController: boolean,
): Promise<number> {
  for (;;) {
    await inSync(admin)
    const controller = await activeController(admin)
    // An election is going on.
    if (controller === null) continue
    const leader = ids.find((id) => (id === controller) === isController)!
    const replicas = [leader, ...ids.filter((id) => id !== leader)]
    const partitions = topics.map((topic) => ({ topic, partition: 0 }))
    await alterPartitionReassignments(
      admin,
      partitions.map((each) => ({ ...each, replicas })),
    )
    await electLeaders(admin, 'PREFERRED', partitions)
    const described = [...(await describeTopics(admin, topics)).values()]
    const isChosen = described.every(
      (each) => each.ok && each.value.partitions[0]!.leader === leader,
    )
    if (isChosen) return leader
  }
}

/** Throws if an acknowledged record is not at its offset, or if a record is duplicated. */
async function check({ running, topic }: Writer, cluster: Contestant): Promise<void> {
  running.child.stdin!.end()
  const { code, stdout, stderr } = await running.finished
  if (code !== 0) throw new Error(`the writer of ${topic} ended with ${code}: ${stderr}`)
  const values = (await readAll(cluster, topic, 1))[0]!
  const said = stdout.toString().split('\n')
  const lost = said.filter((line) => {
    const [, offset, sequence] = /^acked 0 (-?\d+) (\d+)$/.exec(line) ?? []
    return sequence !== undefined && !isThere(values, Number(offset), sequence)
  })
  const doubled = values.length - new Set(values).size
  const failed = said.filter((line) => line.startsWith('failed'))
  if (failed.length > 0) console.error(`${topic}: ${failed.length} records refused: ${failed[0]}`)
  if (lost.length + doubled > 0) {
    throw new Error(`${topic}: ${lost.length} records lost (${lost[0]}), ${doubled} doubled`)
  }
}

/** A client may not learn the offset of a record that it has sent twice. */
const isThere = (values: readonly string[], offset: number, sequence: string): boolean =>
  offset < 0 ? values.includes(sequence) : values[offset] === sequence
